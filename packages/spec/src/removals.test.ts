/** A file that leaves out a service or a protection plans a removal, which the admin must confirm. */
import { planFleet } from "@bulkhead/core/plan";
import { sampleInventory } from "@bulkhead/core/plan/testing/sample";
import { expect, it } from "vitest";
import { parseFleet } from "./index.ts";

const deployed = `version: 1
wlbs:
  web:
    protected: true
    vips: [10.77.0.100/24]
    hosts:
      web-1: { id: 1, dedicatedIp: 10.77.0.1/24 }
      web-2: { id: 2, dedicatedIp: 10.77.0.2/24 }
    workers:
      jobs: { unit: jobs.service, failback: true }
    rules:
      http:
        ports: 80
        protocol: tcp
        weights: { web-1: 50, web-2: 20 }
        sources: [10.1.0.0/16, 10.2.0.0/16]
        probe: { http: { path: /up } }
        hooks: [{ command: /bin/one }, { command: /bin/two }]
        outsideCheck: { http: { path: /shop } }
mscs:
  data:
    nodes: [db-1, db-2]
    witness: witness-1
    fencing: { agent: fence_ipmilan, nodes: { db-1: { ip: 10.77.8.1 }, db-2: { ip: 10.77.8.2 } }, watchdog: true }
    groups:
      sql:
        preferredOwners: [db-1]
        backup: { machine: witness-1, encryptionKey: "\${secret:key}", keepDays: 30 }
        resources:
          ip: { type: ipAddress, address: 10.77.0.50/24 }
          db:
            type: replicatedPostgresql
            strict: true
            waitForFencing: false
            tlsCaFile: /etc/ca.pem
            settings: { work_mem: 8MB }
            clients: [host all all 10.77.0.0/24 scram-sha-256, host all all 10.78.0.0/24 md5]
`;

function plan(yaml: string, parent: Parameters<typeof planFleet>[0]["parent"]) {
  const parsed = parseFleet(yaml);
  if (!parsed.ok) expect.fail(JSON.stringify(parsed.problems));
  const inventory = {
    ...sampleInventory(),
    secrets: ["key@1", "other@1"].map((id) => ({ cluster: "data", id })),
  };
  const report = planFleet({ intent: parsed.intent, inventory, parent });
  return { ...report, plan: report.plan ?? expect.fail(JSON.stringify(report.refusals)) };
}

const parent = { hash: "h", plan: plan(deployed, null).plan };

function removals(from: string | RegExp, to: string) {
  const edited = deployed.replace(from, to);
  expect(edited).not.toBe(deployed);
  return plan(edited, parent).endings ?? [];
}

it.each([
  [/ +backup:.*\n/, "", ['"backup" from data/sql']],
  ["secret:key", "secret:other", ["the backup key of data/sql"]],
  ["keepDays: 30", "keepDays: 30, stanza: other", ["the earlier backups of data/sql"]],
  ["keepDays: 30", "keepDays: 30, directory: /srv/other", ["the earlier backups of data/sql"]],
  [/ +clients:.*\n/, "", ['"clients" from data/sql/db']],
  ["10.78.0.0/24", "10.79.0.0/24", ['a part of "clients" from data/sql/db']],
  [/ +tlsCaFile:.*\n/, "", ['"tlsCaFile" from data/sql/db']],
  [/ +strict:.*\n/, "", ['"strict" from data/sql/db']],
  [
    "strict: true",
    "synchronous: false",
    ['"synchronous" from data/sql/db', '"strict" from data/sql/db', "the protection of pair data"],
  ],
  [", watchdog: true", "", ['"fencing.watchdog" from data']],
  [/ +fencing:.*\n/, "", ['"fencing" from data']],
  [/ +workers:\n.*\n/, "", ['"workers.jobs" from web']],
  ["jobs: { unit: jobs.service", "mail: { unit: mail.service", ['"workers.jobs" from web']],
  [/ +probe:.*\n/, "", ['"probe" from web/http']],
  [/ http:\n((?:.*\n){4}) +probe:.*\n/, " www:\n$1", ['"probe" from web/www']],
  [/ +sources:.*\n/, "", ['"sources" from web/http']],
  [", { command: /bin/two }", "", ['a part of "hooks" from web/http']],
  [/ +outsideCheck:.*\n/, "", ['"outsideCheck.http" from web/http']],
  [/outsideCheck:.*/, "outsideCheck: false", ['"outsideCheck" from web/http']],
  [/ +protected:.*\n/, "", ['"protected" from web']],
])("replacing %s with %j removes %j", (from, to, expected) => {
  expect(removals(from, to).map(({ what }) => what)).toEqual(expected);
});

it.each([
  [/ +weights:.*\n/, ""],
  [/ +preferredOwners:.*\n/, ""],
  [/ +settings:.*\n/, ""],
  [", failback: true", ""],
  [", keepDays: 30", ", keepDays: 60"],
  ["jobs: {", "queue: {"],
  ["      http:", "      www:"],
  ["{ http: { path: /up } }", "{ tcp: {} }"],
  [/probe: (.*)/, "probes: [$1, { tcp: {} }]"],
  ["/bin/two", "/bin/three"],
  ["10.2.0.0/16", "10.2.0.0/16, 10.3.0.0/16"],
  ["host all all 10.78", "host  all  all  10.78"],
])("replacing %s with %j removes nothing", (from, to) => {
  expect(removals(from, to)).toEqual([]);
});

it("a pair that needs no witness can lose it, as a removal", () => {
  const plain = deployed
    .replace(/ +fencing:.*\n/, "")
    .replace(/ +backup:.*\n/, "")
    .replace(/ +db:\n[^]*/, "");
  const { endings } = plan(plain.replace(/ +witness:.*\n/, ""), { hash: "h", plan: plan(plain, null).plan });
  expect(endings?.map(({ what }) => what)).toEqual(['"witness" from data']);
});

it("says what is missing, and its effect", () => {
  expect([...removals(/ +backup:.*\n/, ""), ...removals(", 10.2.0.0/16", "")]).toMatchObject([
    {
      cluster: "data",
      text: 'in this file, data/sql has no "backup": Bulkhead no longer takes or checks backups, and keeps the stored ones',
    },
    {
      cluster: "web",
      text: 'in this file, web/http lacks "10.2.0.0/16" under "sources": this changes who may connect',
    },
  ]);
});
