/** A hand-written cluster, from its saved CIB to the fleet file, the plan and the agent's writes. */

import { readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { enrolledNames, type MscsPolicy } from "@bulkhead/core/mscs";
import {
  adoptCib,
  adoptSavedCib,
  inspectCib,
  modelFor,
  parseXml,
  renderXml,
  withLatestRevision,
  withOffline,
  type XmlElement,
} from "@bulkhead/pacemaker";
import { missingPrograms } from "@bulkhead/runtime/machine";
import { formatPair, parseFleet } from "@bulkhead/spec";
import { describe, expect, it } from "vitest";
import { addedActions, planned, running, written } from "../../testing/cib-check.ts";
import { readInput } from "./read-input.ts";

const hasScheduler = (await missingPrograms(["crm_simulate"])).length === 0;
const text = readFileSync(new URL("testdata/shop.cib.xml", import.meta.url), "utf8");
const cib = parseXml(text, "cib");
const report = adoptSavedCib(text);
const fileOf = ({ policy }: { policy: MscsPolicy | null }) => `version: 1\n${policy && formatPair(policy)}`;
const fleetFile = fileOf(report);

function policyOf(file: string): MscsPolicy {
  const { policy, refusals } = planned(file);
  if (policy === null) throw new Error(JSON.stringify(refusals));
  return policy;
}

const policy = policyOf(fleetFile);
const adopted = written(cib, policy);
const driftIn = (live: XmlElement, own = policy) => inspectCib(live, modelFor(live, own)).drift;
const edited = (live: XmlElement, from: string | RegExp, to: string) =>
  parseXml(renderXml(live).replace(from, to), "cib");
const textsOf = (items: typeof report.kept) =>
  Object.fromEntries(items.map(({ object, text }) => [object, text]));

describe("the report and the fleet file", () => {
  it("turn chains, clones and single resources into groups", () => {
    const outline = policy.groups.map(
      ({ name, resources }) => `${name}: ${resources.map((item) => item.name).join(" ")}`,
    );
    expect(outline).toEqual([
      "shop: p_store shop_fs shop_db shop_ip",
      "base: media cache",
      "web-group: web.ip _httpd",
      "mailer-group: mailer",
      "ping-group: ping",
    ]);
    expect(policy.groups).toMatchObject([
      {
        resources: [
          { runs: "replicated", cloneId: "ms_store", looksAliveS: 29, cloneOptions: { notify: "true" } },
          { type: "filesystem", dependsOn: ["p_store"], pendingTimeoutS: 45 },
          { restart: { threshold: 2, periodS: 7200 }, parameters: { additional_parameters: "--ssl " } },
          { type: "ipAddress", restart: { threshold: 1000 }, retryAfterS: null },
        ],
      },
      {
        resources: [
          { type: "ocf", runs: "both", holdsSharedDisk: false },
          { unit: "memcached", dependsOn: ["media"] },
        ],
      },
      {
        dependsOn: ["base"],
        preferredOwners: ["beta"],
        resources: [{}, { unit: "apache2", manager: "lsb" }],
      },
      { startsAfter: ["web-group"], resources: [{ possibleOwners: ["alpha"] }] },
      {},
    ]);
    expect(policy.fencing).toMatchObject({
      agent: "fence_legacy",
      fallbacks: [{ agent: "fence_sbd" }],
      nodes: { beta: { ipaddr: "192.0.2.12" } },
    });
    expect(report.counts).toEqual({ resources: 11, adopted: 10, fenceDevices: 3 });
  });

  it("name everything that changes or stays outside the file", () => {
    const { changes, kept } = report;
    expect({ changes: textsOf(changes), kept: textsOf(kept) }).toMatchInlineSnapshot(`
      {
        "changes": {
          "group base": "The group in clone base-clone becomes one clone each for media, cache, in that order. The last keeps the ID, and what the group needed now applies to the first.",
          "group mailer-group": "A new Pacemaker group holds mailer. Pacemaker no longer moves it to balance the nodes (resource-stickiness 1).",
          "group shop": "A new Pacemaker group holds shop_fs, shop_db, shop_ip. Pacemaker no longer moves it to balance the nodes (resource-stickiness 1).",
          "group web-group": "It is renamed from web, which a fleet file cannot use.",
          "pair shop": "A group that fails over more than 10 times in 6 h stays offline. Pacemaker has no such limit.",
          "primitive _httpd": "It gets a check every 5 s.",
          "primitive p_store": "The element master ms_store becomes a promotable clone, which is the same in today's syntax.",
          "primitive shop_fs": "Its agent becomes ocf:bulkhead:filesystem, which checks that a stop has released the disk. It gets a thorough check every 60 s.",
          "rsc_colocation shop-together": "It is removed, because the group of its resources has the same effect.",
          "rsc_order shop-order": "It is removed, because the group of its resources has the same effect.",
        },
        "kept": {
          "clone spread": "Left unchanged: its instances differ from each other (globally-unique).",
          "rsc_location web-connected": "Still in effect, but not in the fleet file: it has a rule on the node attribute pingd.",
          "rsc_order base-after-ping": "Still in effect, but not in the fleet file: media.clone waits for ping-clone only if both are starting.",
          "settings of p_store": "Still in effect, but not in the fleet file: the operation promote.",
          "settings of shop_db": "Still in effect, but not in the fleet file: the parameter test_passwd, on-fail of monitor, start-delay of monitor.",
          "settings of shop_fs": "Still in effect, but not in the fleet file: the stop timeout of 300 s.",
        },
      }
    `);
  });

  it("count a watchdog as fencing, and devices that are disabled as none", () => {
    const fencingWith = (name: string, value: string) =>
      policyOf(
        fileOf(
          adoptSavedCib(text.replace('name="cluster-name" value="shop"', `name="${name}" value="${value}"`)),
        ),
      ).fencing;
    expect(fencingWith("stonith-watchdog-timeout", "10s")).toMatchObject({ watchdog: true });
    expect(fencingWith("stonith-enabled", "no")).toBeNull();
  });

  it("contain no secret", () => {
    expect(JSON.stringify(report) + fleetFile).not.toMatch(/fence-secret|db-secret/);
  });

  it("use the enrolled node names, whatever Pacemaker calls the nodes", () => {
    const nodes = ["alpha", "beta"].map((name, index) => ({
      name: `${name}.example.com`,
      nodeId: 7 + index,
      addresses: [`10.88.0.1${index}`],
    }));
    const enrolledAs = enrolledNames(nodes, [
      { name: "Beta", hostname: "db", addresses: [{ address: "10.88.0.11" }] },
      { name: "alpha", hostname: "alpha.example.com", addresses: [] },
      { name: "web-1", hostname: "web-1", addresses: [{ address: "10.88.0.1" }] },
    ]);
    const full = edited(cib, /"(alpha|beta)"/g, '"$1.example.com"');
    const networks = [{ name: "link-0", subnet: "198.51.100.0/24", role: "both", link: 0 } as const];
    const found = adoptCib(full, {
      cluster: "shop.example",
      nodes,
      networks,
      witness: null,
      tokenMs: 3000,
      enrolledAs,
    });
    expect(policyOf(fileOf(found))).toMatchObject({
      cluster: "shop-example",
      nodes: [{ node: "alpha" }, { node: "Beta" }],
      fencing: { nodes: { alpha: {}, Beta: {} } },
      groups: expect.arrayContaining([expect.objectContaining({ preferredOwners: ["Beta"] })]),
    });
  });

  it.each([
    ["three nodes", text.replace("</nodes>", '<node id="3" uname="gamma"/></nodes>'), "3 nodes"],
    ["no supported resource", text.replace(/class="(ocf|lsb|systemd)"/g, 'class="upstart"'), "no resources"],
  ])("refuse a cluster with %s", (_, other, says) => {
    expect(adoptSavedCib(other)).toMatchObject({ obstacles: [expect.stringContaining(says)], policy: null });
  });

  it("leave a whole group alone if one member is not supported", () => {
    const { kept } = adoptSavedCib(text.replace('class="lsb" type="apache2"', 'template="site"'));
    expect(Object.values(textsOf(kept))).toContain("Left unchanged: _httpd is based on a template.");
    expect(kept.map(({ object }) => object)).toContain("group web");
  });

  it("allow Pacemaker's IDs as names only in an adopted pair", () => {
    const made = fleetFile.replace(/ +engine: adopted\n +keepSettings: true\n/, "");
    expect(JSON.stringify(parseFleet(made))).toContain("web.ip is not a valid name");
  });
});

describe("the agent's write", () => {
  it.skipIf(!hasScheduler)("restarts, moves and demotes nothing", async () => {
    const live = await running(cib);
    expect(renderXml(live)).toMatch(/operation="promote"/);
    expect(await addedActions(live, policy)).toEqual([]);
  });

  it("keeps secrets, operations, commands and constraints, also in the latest revision", () => {
    const raised = withLatestRevision(adopted, policy);
    expect(renderXml(raised)).toContain('provider="bulkhead" type="filesystem"');
    for (const live of [adopted, raised, written(raised, policy)]) {
      const xml = renderXml(live);
      const lines = text.split("\n").filter((line) => /<(nvpair|op|expression|fencing-level) /.test(line));
      expect(lines.filter((line) => !xml.includes(line.trim()))).toEqual([]);
      expect(xml).toContain('id="base-after-ping" first="ping-clone" then="media.clone"');
      expect(xml).toContain('id="web-connected" rsc="web-group"');
      expect(driftIn(live)).toEqual([]);
    }
    expect(written(adopted, policy)).toEqual(adopted);
    expect(driftIn(withOffline(adopted, "shop", true))).toEqual([]);
  });

  it("applies later changes of the fleet file, and deletes the constraints that they replace", () => {
    const next = policyOf(
      fleetFile
        .replace("looksAliveS: 29", "looksAliveS: 31")
        .replace("threshold: 2\n", "threshold: 5\n")
        .replace("ops@example.org", "duty@example.org")
        .replace(/(preferredOwners:\s+- )beta/, "$1alpha")
        .replace(/ +startsAfter:\s+- web-group\n/, ""),
    );
    const live = written(adopted, next);
    const xml = renderXml(live);
    for (const part of [
      'interval="32s" role="Master"',
      '"migration-threshold" value="6"',
      "duty@",
      "web-group-prefers-alpha",
      "db-secret",
    ])
      expect(xml).toContain(part);
    expect(xml).not.toMatch(/web-prefers-beta|mailer-after-web/);
    expect(driftIn(live, next)).toEqual([]);
  });

  it("leaves no constraint on a resource that the fleet file removes", () => {
    const set =
      '<resource_set id="set" sequential="false"><resource_ref id="mailer"/><resource_ref id="worker"/></resource_set>';
    const live = edited(
      adopted,
      "</constraints>",
      `<rsc_order id="own" kind="Serialize">${set}</rsc_order></constraints>`,
    );
    const groups = policy.groups.filter(({ name }) => name !== "mailer-group");
    const xml = renderXml(written(live, { ...policy, groups }));
    expect(xml).not.toContain('"mailer"');
    expect(xml).toContain('<resource_ref id="worker"/>');
  });

  it.each([
    ["group shop was changed", 'value="/srv/shop/db"', 'value="/srv/db"'],
    ["clone ms_store was changed", 'name="notify" value="true"', 'name="notify" value="false"'],
    ["rsc_order shop_fs.after.ms_store is missing", /<rsc_order id="fs-after-store".*/, ""],
  ])("shows as drift that %s, and reverts it", (line, from, to) => {
    const live = edited(adopted, from, to);
    expect(driftIn(live)).toEqual([line]);
    expect(driftIn(written(live, policy))).toEqual([]);
  });
});

describe("a saved file", () => {
  const configuration = text.slice(text.indexOf("<configuration>"), text.indexOf("<status/>"));
  const utf16 = Buffer.from(`\ufeff${text}`, "utf16le");

  async function read(content: string | Buffer, maxBytes = 100_000) {
    const directory = await mkdtemp(join(tmpdir(), "bulkhead-import-"));
    try {
      await writeFile(join(directory, "cib.xml"), content);
      return adoptSavedCib(await readInput(join(directory, "cib.xml"), maxBytes));
    } finally {
      await rm(directory, { recursive: true });
    }
  }

  it.each([
    ["a byte order mark and CRLF", `\ufeff${text.replaceAll("\n", "\r\n")}`],
    ["UTF-16", utf16],
    ["big-endian UTF-16", Buffer.from(utf16).swap16()],
    ["only the configuration", configuration],
    ["a prompt around it", `alpha:~ # cibadmin -Q\n${text}alpha:~ # `],
  ])("gives the same result with %s", async (_, content) => {
    expect(await read(content)).toEqual(report);
  });

  it.each([
    ["primitive ip IPaddr2 params passwd=x", /crm shell text.*cibadmin --query/],
    ["Cluster Name: shop\nResources:", /pcs text.*pcs cluster cib/],
    ["<resources><primitive/></resources>", /only a part/],
    ["<crm_mon version='2'/>", /status, not its configuration/],
    [text.slice(0, 900), /incomplete/],
    [text.replace("</nodes>", "</node>"), /line 11 is not valid XML/],
    [text + text, /more than one CIB/],
    [" \n", /is empty/],
    [utf16.subarray(2), /Save it as UTF-8/],
    [text.repeat(20), /larger than 0.1 MB/],
  ])("says why it is not usable (%#)", async (content, says) => {
    await expect(read(content)).rejects.toThrow(says);
  });
});
