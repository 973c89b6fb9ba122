/** A plan lists everything that it takes away from clients, and nothing that keeps running. */
import { describe, expect, it } from "vitest";
import { planFleet } from "../index.ts";
import { pairOf } from "../testing/mscs-change.ts";
import { sampleIntent, sampleInventory, sampleRuleIntent } from "../testing/sample.ts";
import type { Intent, MscsIntent, PlanReport, WlbsIntent } from "../types.ts";

type Change = (web: WlbsIntent, data: MscsIntent, intent: Intent) => unknown;

const none: Change = () => undefined;

function intentWith(change: Change): Intent {
  const intent = sampleIntent();
  change(intent.wlbs.web ?? expect.fail("web"), pairOf(intent), intent);
  return intent;
}

/** Plans a change to the deployed sample fleet. */
function reportOf(change: Change, deployed: Change = none): PlanReport {
  const first = planFleet({ intent: intentWith(deployed), inventory: sampleInventory(), parent: null });
  const plan = first.plan ?? expect.fail(JSON.stringify(first.refusals));
  return planFleet({
    intent: intentWith(change),
    inventory: sampleInventory(),
    parent: { hash: "h", plan },
  });
}

const endings = (change: Change, deployed: Change = none) => {
  const report = reportOf(change, deployed);
  if (report.plan === null) expect.fail(JSON.stringify(report.refusals));
  return report.endings?.map(({ text }) => text);
};

describe("a plan that removes something", () => {
  it("names a pair that is not in the file, and where its groups stop", () => {
    const report = reportOf((_, __, intent) => delete intent.mscs.data);
    expect(report.endings).toEqual([
      {
        object: { kind: "mscs-cluster", name: "data" },
        cluster: "data",
        what: "pair data",
        text: "pair data is not in this file: its group data/sql stops on db-1 and db-2",
      },
    ]);
  });

  it("notes that an adopted pair keeps running", () => {
    const adopted: Change = (_, data) => (data.engine = "adopted");
    expect(endings((_, __, intent) => delete intent.mscs.data, adopted)).toEqual([
      "pair data is not in this file: Bulkhead stops managing it, and its services keep running on db-1 and db-2",
    ]);
  });

  it("names a cluster without listing each of its parts", () => {
    expect(endings((_, __, intent) => delete intent.wlbs.web)).toEqual([
      "WLBS cluster web is not in this file: web-1, web-2 and web-3 stop serving 10.77.0.100",
    ]);
  });

  it("names the cluster that takes over the virtual IP", () => {
    const renamed: Change = (web, _, intent) => {
      delete intent.wlbs.web;
      intent.wlbs.www = web;
    };
    expect(endings(renamed)).toEqual(["WLBS cluster web is not in this file: www takes over 10.77.0.100"]);
  });

  it.each<[string, Change, string[]]>([
    [
      "a host",
      (web) => delete web.hosts["web-3"],
      ["host web-3 leaves WLBS cluster web: its connections are closed"],
    ],
    [
      "a virtual IP",
      (web) => (web.vips = ["10.77.0.101/24"]),
      [
        "virtual IP 10.77.0.100 leaves WLBS cluster web: it becomes unreachable",
        expect.stringContaining("the current heartbeat group of web is replaced"),
      ],
    ],
    [
      "a port rule",
      (web) => (web.rules = {}),
      ["port rule web/http no longer applies: TCP 80 goes only to the default host"],
    ],
    [
      "a port",
      (web) => (web.rules.http = sampleRuleIntent({ protocol: "tcp", startPort: 81, endPort: 81 })),
      ["port rule web/http no longer applies: TCP 80 goes only to the default host"],
    ],
    [
      "a port that is blocked",
      (web) => (web.rules.http = sampleRuleIntent({ mode: "disabled" })),
      ["port rule web/http no longer applies: TCP 80 is blocked"],
    ],
    [
      "a group",
      (_, data) => (data.groups = {}),
      ["group data/sql is not in this file: disk, ip and db stop"],
    ],
    [
      "a resource",
      (_, data) => {
        const sql = data.groups.sql ?? expect.fail("sql");
        sql.resources = sql.resources.filter(({ name }) => name !== "db");
      },
      ["resource db of data/sql is not in this file and stops"],
    ],
  ])("names %s", (_, change, expected) => {
    expect(endings(change)).toEqual(expected);
  });
});

it.each<[string, Change]>([
  ["nothing changes", none],
  ["a rule is renamed", (web) => (web.rules = { www: { ...sampleRuleIntent({ protocol: "tcp" }) } })],
  [
    "two rules take over the ports of one",
    (web) => {
      web.rules = {
        low: sampleRuleIntent({ startPort: 0, endPort: 80 }),
        high: sampleRuleIntent({ startPort: 81, endPort: 90 }),
      };
    },
  ],
  ["something is added", (web) => web.vips.push("10.77.0.101/24")],
])("nothing is removed when %s", (_, change) => {
  expect(endings(change)).toEqual([]);
});

describe("protected: true", () => {
  const guarded: Change = (web, data) => Object.assign(web, { protected: true }) && (data.protected = true);

  it("refuses a plan that removes the cluster or pair, even if it also removes the flag", () => {
    const { plan, refusals } = reportOf((_, __, intent) => {
      intent.wlbs = {};
      intent.mscs = {};
    }, guarded);
    expect(plan).toBeNull();
    expect(refusals.map(({ rule, message }) => `${rule}: ${message}`)).toEqual([
      "B-protected: WLBS cluster web is protected, but it is missing from this file",
      "B-protected: Pair data is protected, but it is missing from this file",
    ]);
  });

  it("can be cleared in a separate deployment, which changes no node", () => {
    expect(reportOf(none, guarded).plan?.changes).toEqual([]);
  });
});
