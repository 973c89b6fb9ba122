/** `uses` and `outsideCheck`, from the fleet file to the plan. */

import { type Intent, type Plan, planFleet } from "@bulkhead/core/plan";
import { sampleInventory } from "@bulkhead/core/plan/testing/sample";
import { poolersOf } from "@bulkhead/core/pools";
import { expect, test } from "vitest";
import { formatFleet, locateRefusals, parseFleet } from "./index.ts";

/** The rule's settings are on line 8, and the group's on line 17. */
const fleet = (rule = "", group = "", port = 5432): string => `version: 1
wlbs:
  web:
    vips: [10.77.0.100/24]
    hosts: { web-1: { id: 1, dedicatedIp: 10.77.0.1/24 }, web-2: { id: 2, dedicatedIp: 10.77.0.2/24 } }
    rules:
      http:
        ${rule}
        ports: 80
mscs:
  data:
    nodes: [db-1, db-2]
    networks: { service: { subnet: 10.77.0.0/24 } }
    fencing: { agent: fence_ipmilan, nodes: { db-1: { ip: 10.77.0.201 }, db-2: { ip: 10.77.0.202 } } }
    groups:
      sql:
        ${group}
        resources:
          disk: { type: filesystem, device: /dev/sdb1, mount: /srv/sql, fs: ext4 }
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db: { type: postgresql, dataDir: /srv/sql/data, port: ${port}, dependsOn: [disk, ip] }
    witness: witness-1
`;

function read(text: string): Intent {
  const result = parseFleet(text);
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.intent;
}

const plan = (text: string, parent: Plan | null = null) =>
  planFleet({
    intent: read(text),
    inventory: sampleInventory(),
    parent: parent && { hash: "h", plan: parent },
  });

/** Each as "LINE: MESSAGE. CURE". */
function problems(text: string): string[] {
  const result = parseFleet(text);
  if (!result.ok) return result.problems.map(({ line, message, cure }) => `${line}: ${message}. ${cure}`);
  return locateRefusals(text, plan(text).refusals)
    .filter(({ severity }) => severity === "error")
    .map(({ line, message, cure }) => `${line}: ${message}. ${cure}`);
}

test("the settings survive an export, and change no node's policy", () => {
  const text = fleet(
    "uses: Data/SQL\n        outsideCheck: { https: { path: /, serverName: shop.test }, port: 80 }",
    "outsideCheck: { postgresql: { user: shop, passwordFile: shop } }",
  );
  expect(read(formatFleet(read(text)))).toEqual(read(text));
  const before = plan(fleet()).plan;
  expect(plan(text, before)).toMatchObject({
    plan: { policies: before?.policies, changes: [] },
    summary: "No node changes, but uses, pgbouncer or outsideCheck does",
  });
});

test("the settings may be typed loosely", () => {
  expect(read(fleet('outsideCheck: { observers: db-1, timeoutMs: "2500" }', "outsideCheck: False"))).toEqual(
    read(fleet("outsideCheck: { observers: [db-1], timeoutMs: 2500 }", "outsideCheck: false")),
  );
});

test("the defaults leave no trace in the intent, so the hashes of older plans still match", () => {
  expect(JSON.stringify(read(fleet("uses: []", "outsideCheck: true")))).not.toMatch(/uses|outsideCheck/);
});

test.each([
  ["uses: [data/sq]", "", /^8: web\/http uses data\/sq, which is not in the fleet file.*data\/sql/],
  ["uses: [sql]", "", /^8: .*CLUSTER\/NAME/],
  ["uses: [constructor/name]", "", /^8: .*not in the fleet file/],
  ["uses: [web/http]", "", /^8: web\/http uses itself/],
  ["uses: [data/sql]", "uses: [web/http]", /^17: .*web\/http → data\/sql → web\/http/],
  ["outsideCheck: { observers: [db-3] }", "", /^8: Observer db-3 of web\/http is not enrolled/],
  ["outsideCheck: { observers: [web-2] }", "", /^8: web-2 cannot check web\/http from outside/],
  ["", "outsideCheck: { observers: [witness-1] }", /^17: witness-1 cannot check data\/sql from outside/],
  ["outsideCheck: { observers: [] }", "", /^8: .*remove observers/],
  ["outsideCheck: { port: 22 }", "", /^8: .*port 22, which is not a port of that rule/],
  ["outsideCheck: { http: { path: / }, postgresql: { user: a } }", "", /^8: .*only one request/],
  ["", "outsideCheck: { postgresql: { user: a, passwordFile: ../agent.env } }", /^17: .*without its path/],
  ["outsideCheck: { observer: db-1 }", "", /^8: .*observers/],
  ["outsideCheck: { timeoutMs: 2s }", "", /^8: .*timeoutMs.*2000/],
  ["outsideCheck: { http: { status: 200 } }", "", /^8: .*path is missing/],
  ["pgbouncer: { finishS: 40 }", "", /^8: .*maxPauseS/],
  ["pgbouncer: { longTransactions: abort }", "", /^8: .*give-up/],
  ["", "backup: { stanza: a, command: /bin/b }", /^17: .*only one source/],
  ["", "backup: { stanza: --config }", /^17: .*name of a stanza/],
  ["outsideCheck: sometimes", "", /^8: .*true, false, or settings/],
])("%s%s is refused at its line", (rule, group, problem) => {
  expect(problems(fleet(rule, group))).toEqual([expect.stringMatching(problem)]);
});

test("a spare observer gets a policy with the addresses of both tiers", () => {
  const next = plan(fleet("outsideCheck: { observers: [WEB-3] }"), plan(fleet()).plan).plan;
  expect(next?.changes).toMatchObject([{ node: "web-3", lines: [expect.stringContaining("from outside")] }]);
  expect(next?.policies["web-3"]).toMatchObject({
    service: "none",
    wall: {
      vips: [{ address: "10.77.0.100" }],
      mscsAddresses: expect.arrayContaining([expect.objectContaining({ address: "10.77.0.50" })]),
    },
  });
});

test("a plan that changes a used service names its users", () => {
  const before = plan(fleet("uses: [data/sql]")).plan;
  const messages = (port: number) =>
    plan(fleet("uses: [data/sql]", "", port), before).refusals.flatMap(({ rule, message }) =>
      rule === "B-uses" ? [message] : [],
    );
  expect([messages(5432), messages(5433)]).toEqual([[], ["This plan changes data/sql, which web/http uses"]]);
});

test.each(["true", "{}", "{ sockets: /run/a, longTransactions: proceed }"])(
  "pgbouncer: %s survives an export, and names each host",
  (value) => {
    const text = fleet(`uses: [Data/SQL]\n        pgbouncer: ${value}`);
    expect(read(formatFleet(read(text)))).toEqual(read(text));
    const next = plan(text, plan(fleet()).plan).plan;
    expect(next?.changes).toEqual([]);
    expect(poolersOf(next!, (id) => id === "data/sql")).toMatchObject(
      ["web-1", "web-2"].map((node) => ({ node, addresses: ["10.77.0.50"], settings: { maxPauseS: 30 } })),
    );
    expect(poolersOf(next!, (id) => id === "data/other")).toEqual([]);
  },
);
