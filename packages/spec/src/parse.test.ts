import { describe, expect, it } from "vitest";
import { formatFleet, parseFleet } from "./index.ts";

const sample = `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    heartbeat: fast
    hosts:
      web-1: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, interface: eth0, dedicatedIp: "::ffff:10.77.0.2/120", initialState: stopped }
    rules:
      http: { ports: 80, protocol: tcp, affinity: none }
      app: { ports: 8080-8090 }
mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1
    fencing: { agent: fence_lab, nodes: { db-1: { port: 7 } } }
    groups:
      sql:
        preferredOwners: [db-1]
        resources:
          disk: { type: filesystem, device: /dev/sdb1, mount: /srv/sql }
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db: { type: postgresql, dataDir: /srv/sql/data, dependsOn: [disk, ip] }
`;

function problemsOf(text: string) {
  const result = parseFleet(text);
  return result.problems;
}

describe("parseFleet", () => {
  it("fills in the documented defaults", () => {
    const result = parseFleet(sample);
    if (!result.ok) throw new Error(JSON.stringify(result.problems));
    const { wlbs, mscs } = result.intent;
    expect(wlbs.web?.heartbeat).toEqual({ periodMs: 100, tolerance: 3 });
    expect(wlbs.web?.rules.app).toEqual({
      startPort: 8080,
      endPort: 8090,
      vip: null,
      protocol: "both",
      mode: "multiple",
      affinity: "single",
      affinityTimeoutMin: 0,
      weights: null,
      priorities: null,
      probe: null,
    });
    expect(mscs.data?.fencing?.nodes).toEqual({ "db-1": { port: "7" } });
    expect(mscs.data?.groups.sql?.resources[0]).toMatchObject({
      type: "filesystem",
      fs: "ext4",
      restart: { threshold: 3, periodS: 900 },
    });
  });

  it("survives a round trip", () => {
    const first = parseFleet(sample);
    if (!first.ok) throw new Error("sample");
    expect(parseFleet(formatFleet(first.intent))).toEqual(first);
  });

  it("reports the line, column and field of an invalid value", () => {
    const [problem] = problemsOf(sample.replace("id: 2", "id: 33"));
    expect(problem).toMatchObject({ line: 8, column: 20, path: "wlbs.web.hosts.web-2.id" });
  });

  it("points at an unknown key itself", () => {
    const [problem] = problemsOf(sample.replace("affinity: none", "afinity: none"));
    expect(problem).toMatchObject({ line: 10, message: "unknown field afinity" });
    expect(problem?.column).toBe((sample.split("\n")[9] ?? "").indexOf("affinity") + 1);
  });

  it("reports all problems at once", () => {
    expect(problemsOf(sample.replace("id: 2", "id: 0").replace("10.77.0.50/24", "10.77.0.50"))).toHaveLength(
      2,
    );
  });

  it.each([
    ["", "the file is empty"],
    ["version: 2", "only fleet files with version: 1 are supported"],
    ["version: 1\nversion: 1", "version appears twice"],
    ["version: 1\nwlbs: [", "a [ before this point is not closed"],
    [
      "version: 1\nmscs: {d: {nodes: [a], witness: w, fencing: {agent: 'rm -rf'}, groups: {}}}",
      "agent cannot be rm -rf",
    ],
  ])("%j is refused", (text, message) => {
    expect(problemsOf(text)[0]?.message).toBe(message);
  });

  it("expands aliases and merges, and reports errors in them where they are used", () => {
    const host = "{ id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }";
    const merged = sample
      .replace(host, `&web ${host}`)
      .replace(/web-2: .*/, "web-2: { <<: *web, id: 2, dedicatedIp: 10.77.0.2/24 }");
    expect(parseFleet(merged)).toEqual(
      parseFleet(sample.replace('"::ffff:10.77.0.2/120", initialState: stopped', "10.77.0.2/24")),
    );
    expect(problemsOf("version: &a 1\nwlbs: {w: *a}")[0]).toMatchObject({ line: 2, column: 11 });
    expect(problemsOf("version: &a [*a]")[0]?.message).toBe("anchor &a is not defined before this point");
  });
});

describe("names", () => {
  const wlbs = (name: string, host: string) =>
    `version: 1\nwlbs:\n  ${name}:\n    vips: [10.77.0.100/24]\n    hosts:\n      ${host}: { id: 1, interface: eth0, dedicatedIp: 10.77.0.1/24 }\n`;

  it.each([
    [wlbs("web", "web_2"), "6:7 web_2 is not a valid name: it contains an underscore", "Use web-2."],
    [wlbs("Web Farm", "web-2"), "3:3 Web Farm is not a valid name: it contains a space", "Use Web-Farm."],
    [`${sample}          3d: { type: timeService }\n`, "24:11 3d is not a valid name", "Use n3d."],
    [
      sample.replace("[db-1, db-2]", "[db-1, 10.0.0.12]"),
      "14:19 10.0.0.12 is not a valid name",
      "such as web-1.",
    ],
  ])("that are invalid are rejected with their position", (text, message, cure) => {
    const [problem] = problemsOf(text);
    expect(`${problem?.line}:${problem?.column} ${problem?.message}`).toContain(message);
    expect(problem?.cure).toContain(cure);
  });

  it.each(["3par-1", "DB-3", "db-3.example.com", "12", "1e3", "007", "true"])(
    "of a node can be %s, as a key and in a list",
    (name) => {
      const host = parseFleet(wlbs("web", name));
      expect(host.ok && Object.keys(host.intent.wlbs.web?.hosts ?? {})).toEqual([name]);
      const pair = parseFleet(sample.replaceAll("db-1", name));
      expect(pair.ok && pair.intent.mscs.data).toMatchObject({
        nodes: [name, "db-2"],
        fencing: { nodes: { [name]: { port: "7" } } },
        groups: { sql: { preferredOwners: [name] } },
      });
    },
  );

  it("survive a round trip even if YAML parses them as numbers", () => {
    const first = parseFleet(sample.replaceAll("db-1", "1e3"));
    if (!first.ok) throw new Error(JSON.stringify(first.problems));
    expect(parseFleet(formatFleet(first.intent))).toEqual(first);
  });
});

it("keeps parameters as they were typed", () => {
  const result = parseFleet(sample.replace("port: 7", "plug: 1.10, slot: 007, on: true"));
  expect(result.ok && result.intent.mscs.data?.fencing?.nodes["db-1"]).toEqual({
    plug: "1.10",
    slot: "007",
    on: "true",
  });
});
