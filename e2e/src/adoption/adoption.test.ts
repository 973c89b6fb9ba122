/** A running, hand-written cluster is adopted without a restart. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { baselineNodes, setUpBaseline } from "../bench/baseline-pair.ts";
import { applyEdited, snapshot } from "../fleet.ts";
import { bulkhead, data, inNode, mutate, query, until } from "../system.ts";

const [first] = baselineNodes;
const patiently = { timeout: 240_000, interval: 1000 };

async function sh(node: string, script: string, input = ""): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-ec", script], input);
  if (code !== 0) throw new Error(`${node}: ${script}: ${stderr || stdout}`);
  return stdout.trim();
}

const initScript = `#!/bin/sh
case "$1" in
  start) touch /run/greeter ;;
  stop) rm -f /run/greeter ;;
  status) [ -e /run/greeter ] || exit 3 ;;
esac
`;

const monitor = (id: string, options: string) => `<op id="${id}" name="monitor" timeout="60s" ${options}/>`;
const resources = [
  `<clone id="ledger-clone"><meta_attributes id="ledger-meta"><nvpair id="ledger-promotable" name="promotable" value="true"/></meta_attributes>
    <primitive id="ledger" class="ocf" provider="pacemaker" type="Stateful"><operations>
      ${monitor("ledger-primary", 'interval="10s" role="Promoted"')}${monitor("ledger-replica", 'interval="11s" role="Unpromoted"')}
    </operations></primitive></clone>`,
  `<clone id="cache-clone"><primitive id="cache" class="ocf" provider="pacemaker" type="Dummy"/></clone>`,
  `<primitive id="greeter" class="lsb" type="greeter"><operations>${monitor("greeter-check", 'interval="10s" on-fail="standby"')}</operations></primitive>`,
  `<primitive id="app.mailer" class="ocf" provider="pacemaker" type="Dummy">
    <instance_attributes id="mailer-params"><nvpair id="mailer-passwd" name="passwd" value="hunter2"/></instance_attributes></primitive>`,
];
const constraints = [
  `<rsc_colocation id="greeter-on-ledger" rsc="greeter" with-rsc="ledger-clone" with-rsc-role="Promoted" score="INFINITY"/>`,
  `<rsc_order id="greeter-after-ledger" first="ledger-clone" first-action="promote" then="greeter" then-action="start"/>`,
  `<rsc_order id="mailer-after-cache" first="cache-clone" then="app.mailer" kind="Optional"/>`,
];

/** Every start, stop, promotion, demotion and reload that either node has run. */
async function actions(): Promise<string[]> {
  const pattern =
    "Requesting local execution of (start|stop|promote|demote|reload[-a-z]*) operation for [^ ]+";
  const logs = baselineNodes.map((node) =>
    sh(node, `grep -Eo '${pattern}' /var/log/pacemaker/pacemaker.log`),
  );
  return (await Promise.all(logs)).flatMap((log) => log.split("\n"));
}

const settle = () => sh(first, "crm_resource --wait --timeout 200");
const groups = async () => (await snapshot()).mscs.find(({ name }) => name === "hand")?.view?.groups ?? [];
const ownerOf = async (group: string) => (await groups()).find(({ name }) => name === group)?.owner;

async function enroll(name: string): Promise<void> {
  const { token } = await mutate<{ token: string }>("nodes.createToken", { name, ttlMinutes: 15 });
  await sh(name, "umask 077; cat > /run/bulkhead-token", token);
  await sh(name, "curl -fsSL http://10.77.9.1:7700/install.sh | BULKHEAD_TOKEN_FILE=/run/bulkhead-token sh");
}

describe("a hand-written cluster", { timeout: 600_000 }, () => {
  let before: string[] = [];
  let fleetFile = "";

  beforeAll(async () => {
    await setUpBaseline();
    for (const node of baselineNodes)
      await sh(node, "cat > /etc/init.d/greeter; chmod +x /etc/init.d/greeter", initScript);
    for (const [scope, items] of Object.entries({ resources, constraints }))
      for (const item of items) await sh(first, `cibadmin --create --scope ${scope} --xml-pipe`, item);
    const isStarted = async () => (/greeter\s.*Started/.test(await sh(first, "crm_mon -1")) ? true : null);
    await until("the resources to start", isStarted, patiently.timeout);
    await Promise.all(baselineNodes.map(enroll));
    await settle();
    before = await actions();
  }, 900_000);

  it("has the same report from a node as from its saved CIB", async () => {
    await until(
      "the pair to be found",
      async () => ((await bulkhead("mscs", "foreign")).stdout.includes("db-3, db-4") ? true : null),
      240_000,
    );
    const report = await query<Record<string, unknown> & { fleetFile: string }>("mscs.adoption", {
      node: first,
    });
    ({ fleetFile } = report);
    expect(report).toMatchObject({ obstacles: [], counts: { resources: 7, adopted: 7, fenceDevices: 2 } });
    expect(JSON.stringify(report)).not.toContain("hunter2");
    const file = join(data, "hand.xml");
    writeFileSync(file, await sh(first, "cibadmin --query"));
    const saved = JSON.parse((await bulkhead("import", "cib", file, "--json")).stdout) as typeof report;
    expect(saved).toMatchObject({
      ...report,
      fleetFile: expect.stringContaining(fleetFile.slice(fleetFile.indexOf("    fencing:"))),
    });
  });

  it("is adopted without a restart or drift", async () => {
    const withPair = (yaml: string) =>
      /^mscs:\n/m.test(yaml) ? yaml.replace(/^mscs:\n/m, () => fleetFile) : `version: 1\n${fleetFile}`;
    expect(await applyEdited(withPair)).toMatchObject({
      why: null,
    });
    // The agents replace the disk's resource agent during a hold.
    const isUpgraded = async () => {
      const cib = await sh(first, "cibadmin --query");
      return cib.includes('name="bulkhead-revision"') && !cib.includes("bulkhead-run-upgrade");
    };
    await expect.poll(isUpgraded, patiently).toBe(true);
    await settle();
    await expect
      .poll(
        async () => Object.fromEntries((await groups()).map(({ name, state }) => [name, state])),
        patiently,
      )
      .toEqual({
        hand: "online",
        "greeter-group": "online",
        "cache-group": "online",
        "app-mailer": "online",
      });
    expect(await actions()).toEqual(before);
    expect(before.length).toBeGreaterThan(10);
    expect(await sh(first, "cibadmin --query")).toMatch(/on-fail="standby"[^]*hunter2[^]*mailer-after-cache/);
    expect(await bulkhead("mscs", "drift", "hand")).toMatchObject({ code: 0 });
  });

  it.each(["greeter-group", "app-mailer", "hand"])("moves %s, which then stays", async (group) => {
    const to = (await ownerOf(group)) === "db-3" ? "db-4" : "db-3";
    const { code, stdout, stderr } = await bulkhead("mscs", "move", `hand:${group}`, "--to", to);
    expect(code, stdout + stderr).toBe(0);
    await settle();
    await expect.poll(() => ownerOf(group), patiently).toBe(to);
    expect(await bulkhead("mscs", "drift", "hand")).toMatchObject({ code: 0 });
  });
});
