/** Views and commands for groups with clones, with Pacemaker's own scheduler and crm_mon working on a file. */

import { readFile, writeFile } from "node:fs/promises";
import { type ClusterView, drainProgress, toClusterView } from "@bulkhead/core/mscs";
import { execute, executeOk, missingPrograms } from "@bulkhead/runtime/machine";
import { describe, expect, it } from "vitest";
import {
  withBans,
  withHalt,
  withOffline,
  withoutBans,
  withoutHalt,
  withoutPins,
  withPin,
} from "../cib/edit.ts";
import { readCibFacts } from "../cib/facts.ts";
import { withCib } from "../testing/cib-file.ts";
import { withNodesUp } from "../testing/simulate.ts";
import { parseXml, renderXml, type XmlElement } from "../xml.ts";
import { readCrmMon } from "./crm-mon.ts";

const hasTools = (await missingPrograms(["crm_simulate", "crm_mon"])).length === 0;

const nvpairs = (kind: string, id: string, values: Record<string, string>) =>
  `<${kind} id="${id}">${Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join("")}</${kind}>`;
const primitive = (id: string, type = "Dummy") =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="${type}"/>`;
const clone = (id: string, meta: Record<string, string>, content: string) =>
  `<clone id="${id}">${nvpairs("meta_attributes", `${id}-meta`, meta)}${content}</clone>`;

/** `sql` has a replicated, a cloned and a plain resource. `web-clone` was written by another tool. */
function pairCib(replica: Record<string, string>): string {
  const resources = [
    clone("sql.db-clone", { promotable: "true", "bulkhead-group": "sql" }, primitive("sql.db", "Stateful")),
    clone("sql.pool-clone", { "bulkhead-group": "sql" }, primitive("sql.pool")),
    `<group id="sql">${primitive("sql.ip")}</group>`,
    clone("web-clone", {}, `<group id="web">${primitive("nginx")}${primitive("php")}</group>`),
  ];
  const cib = `<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0"><configuration>
    <crm_config>${nvpairs("cluster_property_set", "options", { "stonith-enabled": "false" })}</crm_config>
    <nodes/><resources>${resources.join("")}</resources>
    <constraints><rsc_colocation id="with" rsc="sql" with-rsc="sql.db-clone" with-rsc-role="Promoted" score="INFINITY"/></constraints>
    </configuration><status/></cib>`;
  const node = (name: string, values: Record<string, string>) =>
    `uname="${name}">${nvpairs("instance_attributes", name, values)}</node>`;
  return withNodesUp(cib, ["db-1", "db-2"])
    .replace('uname="db-1"/>', node("db-1", { "master-sql.db": "1000" }))
    .replace('uname="db-2"/>', node("db-2", replica));
}

type Step = (change?: (cib: XmlElement) => XmlElement) => Promise<ClusterView>;

/** Each step edits the CIB, runs the scheduler, and returns the view. */
function withPair(replica: Record<string, string>, use: (step: Step) => Promise<void>): Promise<void> {
  return withCib(pairCib(replica), (file) =>
    use(async (change = (cib) => cib) => {
      const cib = change(parseXml(await readFile(file, "utf8"), "cib"));
      await writeFile(file, renderXml(cib));
      await executeOk(execute, ["crm_simulate", "-x", file, "-S", "-O", file]);
      const text = await executeOk(execute, [
        "env",
        `CIB_file=${file}`,
        "crm_mon",
        "-1rfoA",
        "--output-as=xml",
      ]);
      const { cloneGroups, halted } = readCibFacts(cib);
      const extras = { cluster: "data", witnessVotes: null, cibEpoch: null, halted };
      return toClusterView(readCrmMon(text, cloneGroups), extras);
    }),
  );
}

const pin = { by: "db-1", group: "sql", to: "db-2", untilMs: Date.UTC(2099, 0) };
const summary = ({ groups: [sql] }: ClusterView) => [
  `${sql?.state} on ${sql?.owner}`,
  ...(sql?.resources ?? []).map(
    ({ name, owner, instances }) =>
      `${name}: ${instances?.map(({ role }) => role ?? "-").join(" ") ?? owner}`,
  ),
];
const onFirst = ["online on db-1", "db: primary replica", "pool: copy copy", "ip: db-1"];
const onSecond = ["online on db-2", "db: replica primary", "pool: copy copy", "ip: db-2"];

describe.skipIf(!hasTools)("a group with clones", () => {
  it("lists its clones, with what their agent reports, and a foreign clone as a group of its own", async () => {
    const reported = {
      "master-sql.db": "100",
      "bulkhead-replication-sql.db": "asynchronous",
      "bulkhead-lag-sql.db": "4000000",
      "bulkhead-lag-seconds-sql.db": "soon",
      "bulkhead-risk-sql.db": "It lags. A lot.",
      "bulkhead-fix-risk-sql.db": "Check its disk.",
      "bulkhead-fix-outage-sql.db": "A fix without a cause is ignored.",
    };
    await withPair(reported, async (step) => {
      const view = await step();
      expect(summary(view)).toEqual(onFirst);
      expect(view.groups[0]?.resources[0]?.instances?.[1]).toEqual({
        node: "db-2",
        state: "online",
        role: "replica",
        canBePromoted: true,
        replication: "asynchronous",
        lagBytes: 4_000_000,
        risk: "It lags. A lot.",
        riskFix: "Check its disk.",
      });
      expect(view.groups[1]).toMatchObject({
        name: "web-clone",
        state: "online",
        owner: null,
        resources: [
          { name: "nginx", runs: "both" },
          { name: "php", runs: "both" },
        ],
      });
    });
  });

  it("moves its primary with a pin, but not to a paused node, where the replica keeps running", async () => {
    await withPair({ "master-sql.db": "100" }, async (step) => {
      await step();
      const paused = await step((cib) => withPin(withBans(cib, "db-2", ["sql", "web-clone"]), pin));
      expect(summary(paused)).toEqual(onFirst);
      expect(paused.groups.map(({ bans }) => bans)).toEqual([undefined, undefined]);
      expect(summary(await step((cib) => withoutBans(cib, "db-2")))).toEqual(onSecond);
      await step((cib) => {
        expect(readCibFacts(cib).pinned).toContain("sql");
        expect(readCibFacts(withoutPins(cib, "db-1", "sql")).pinned).toEqual([]);
        return cib;
      });
    });
  });

  it.each([{}, { "master-sql.db": "-1" }, { "master-sql.db": "-INFINITY" }])(
    "never promotes a replica with the score %j because of a pin",
    async (replica) => {
      await withPair(replica, async (step) => {
        await step();
        const view = await step((cib) => withPin(cib, pin));
        expect(summary(view)).toEqual(onFirst);
        expect(view.groups[0]?.resources[0]?.instances?.[1]?.canBePromoted).toBe(false);
      });
    },
  );

  it("stops on both nodes when it is taken offline or halted", async () => {
    const stopped = ["offline on null", "db: - -", "pool: - -", "ip: null"];
    await withPair({ "master-sql.db": "100" }, async (step) => {
      await step();
      const offline = await step((cib) => withOffline(cib, "sql", true));
      expect([summary(offline), offline.groups[0]?.isOrderedOffline]).toEqual([stopped, true]);
      expect(summary(await step((cib) => withOffline(cib, "sql", false)))).toEqual(onFirst);
      const halted = await step((cib) => withHalt(cib, "sql", 1));
      expect([summary(halted), halted.groups[0]?.failovers?.isHalted]).toEqual([stopped, true]);
      expect(summary(await step((cib) => withoutHalt(cib, "sql")))).toEqual(onFirst);
    });
  });
});

it.each([
  ["Master", "Slave", "online"],
  ["Promoted", "Unpromoted", "online"],
  ['Unpromoted" pending="Promoting', "Unpromoted", "pending"],
  ["Demoting", "Unpromoted", "pending"],
  ["Promoted", 'Stopped" pending="Starting', "online"],
  ["Promoted", "Promoted", "failed"],
])("takes the primary from the roles %s and %s", (first, second, state) => {
  const instance = (role: string, node: string, index: number) =>
    `<resource id="db:${index}" resource_agent="ocf:x:y" role="${role}" active="true"><node name="${node}"/></resource>`;
  const text = `<pacemaker-result><summary><current_dc present="true" name="a" with_quorum="true"/></summary>
    <nodes><node name="a" online="true"/><node name="b" online="true"/></nodes><resources>
    <clone id="ms" multi_state="true">${instance(first, "a", 0)}${instance(second, "b", 1)}</clone></resources></pacemaker-result>`;
  const { groups } = toClusterView(readCrmMon(text), { cluster: "c", witnessVotes: null, cibEpoch: null });
  expect(groups).toMatchObject([{ name: "ms", state, owner: "a", resources: [{ name: "db" }] }]);
});

it.each([
  ["demote", "Demoting", "primary"],
  ["stop", "Stopping", "replica"],
])(
  "keeps an instance on its node during its %s, although crm_mon lists it without one",
  (task, shown, role) => {
    const text = `<pacemaker-result><summary><current_dc present="true" name="a" with_quorum="true"/></summary>
    <nodes><node name="a" online="true"/></nodes><resources><clone id="ms" multi_state="true">
    <resource id="db" resource_agent="ocf:x:y" role="${shown}" active="false"/></clone></resources>
    <node_history><node name="a"><resource_history id="db"><operation_history call="-1" task="${task}" rc="193"/>
    </resource_history></node></node_history></pacemaker-result>`;
    const view = toClusterView(readCrmMon(text), { cluster: "c", witnessVotes: null, cibEpoch: null });
    expect(view.groups[0]?.resources).toMatchObject([
      { state: "pending", instances: [{ state: "pending", role }] },
    ]);
    expect(drainProgress(view, "a").state).toBe("waiting");
  },
);
