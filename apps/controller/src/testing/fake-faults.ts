/** The fake agents' reports, when healthy and under each fault. */
import type { ClusterView, FailoverRecord, GroupView } from "@bulkhead/core/mscs";
import { sampleGroupView, sampleResourceView } from "@bulkhead/core/mscs/testing/sample";
import { BUCKET_COUNT, settingsId } from "@bulkhead/core/wlbs";
import type { StatusReport } from "@bulkhead/protocol";
import type { FakeAgent } from "./fake-agent.ts";
import { memberView, mscsStatus, ruleView, wlbsStatus } from "./statuses.ts";

interface Fault {
  /** The hosts on which nginx is stopped. */
  refusing?: string[];
  stopped?: string;
  poweredOff?: string;
  fullDisk?: string;
  pair?: Partial<ClusterView>;
  failover?: FailoverRecord;
  /** Whether the hosts also report a convergence, which fills the History tab. */
  hasHistory?: boolean;
}

const hosts = ["web-1", "web-2", "web-3"];

function group(
  name: "sql" | "queue",
  owner: string | null,
  state: "online" | "pending" | "unknown" = "online",
): GroupView {
  const resources = ["disk", "ip", name === "sql" ? "db" : "broker"].map((resource) =>
    sampleResourceView({ name: resource, owner, state }),
  );
  return sampleGroupView({ name, owner, state, resources });
}

const [sql, queue] = [group("sql", "db-1"), group("queue", "db-2")];
const failedBroker = sampleResourceView({
  name: "broker",
  state: "failed",
  owner: null,
  failCount: 8,
  lastFailure: "it exited with status 1",
});
const withFirstNode = (state: "down" | "unclean"): ClusterView["nodes"] => [
  { name: "db-1", state, pause: null },
  { name: "db-2", state: "up", pause: null },
];

const startedAt = Date.now() - 600_000;
const past = { startedAt, endedAt: startedAt + 3_000 };
const failover: FailoverRecord = {
  ...past,
  id: "sql-1",
  group: "sql",
  cause: "node-lost",
  detail: "db-2 was lost and fenced by db-1",
  from: "db-2",
  to: "db-1",
  outcome: "online",
  steps: [{ at: past.endedAt, node: "db-1", text: "db started" }],
};

const faults: Record<string, Fault> = {
  "all-servers-stopped": { refusing: hosts },
  "with-history": { refusing: hosts, hasHistory: true, failover },
  "one-server-stopped": { refusing: ["web-2"] },
  "default-server-stopped": { refusing: ["web-1"] },
  "last-host": { refusing: ["web-2", "web-3"] },
  "host-lost": { poweredOff: "web-3" },
  "host-stopped": { stopped: "web-2" },
  "failed-over": {
    poweredOff: "db-1",
    pair: { nodes: withFirstNode("down"), groups: [group("sql", "db-2"), queue] },
  },
  "failing-over": {
    poweredOff: "db-1",
    pair: { nodes: withFirstNode("down"), groups: [group("sql", "db-2", "pending"), queue] },
    failover: {
      ...failover,
      id: "sql-2",
      detail: "db-1 was lost",
      from: "db-1",
      to: null,
      outcome: "running",
      endedAt: null,
      steps: [],
    },
  },
  "not-fenced": {
    poweredOff: "db-1",
    pair: { nodes: withFirstNode("unclean"), groups: [group("sql", null, "unknown"), queue] },
  },
  "group-failed": {
    pair: { groups: [sql, { ...queue, state: "failed", owner: null, resources: [failedBroker] }] },
  },
  "witness-lost": {
    poweredOff: "witness-1",
    pair: { witnessVotes: false, witness: { votes: false, isTls: true, why: null } },
  },
  "disk-full": { fullDisk: "db-2" },
  "maintenance-mode": { pair: { isMaintenance: true } },
};

function hostStatus(node: string, fault: Fault): StatusReport {
  const { refusing = [], stopped, poweredOff, hasHistory } = fault;
  const idOf = (host: string): number => hosts.indexOf(host) + 1;
  const members = hosts.filter((host) => host !== stopped && host !== poweredOff);
  const healthy = members.filter((host) => !refusing.includes(host));
  const serving = healthy.length > 0 ? healthy : members;
  const bucketsOf = (host: string): number =>
    serving.includes(host) ? Math.floor((BUCKET_COUNT + serving.indexOf(host)) / serving.length) : 0;
  const isRefusing = refusing.includes(node);
  const listener = isRefusing ? "none" : "listening";
  return wlbsStatus({
    hostId: idOf(node),
    isDefaultHost: node === "web-1",
    state: node === stopped ? "stopped" : "converged",
    members: members.map((host) => memberView(idOf(host))),
    tables: [serving.map((host) => `${idOf(host)}x${bucketsOf(host)}`).join(), `1x${BUCKET_COUNT}`],
    history: hasHistory
      ? [
          {
            ...past,
            epoch: "3.1",
            cause: "new-member",
            text: "web-3 joined",
            initiator: 3,
            members: [1, 2, 3],
          },
        ]
      : [],
    rules: [
      ruleView({
        listener,
        ownedCount: bucketsOf(node),
        health: isRefusing ? "failing" : "healthy",
        healthText: isRefusing ? "connection refused" : null,
      }),
      ruleView({ name: "admin", listener, table: 1, ownedCount: node === "web-1" ? BUCKET_COUNT : 0 }),
    ],
  });
}

/** Makes a host fail its probe for as long as it runs a policy with the probe path /nope. */
export function failOnWrongProbe(agent: FakeAgent): void {
  const send = agent.send.bind(agent);
  let wasWrong = false;
  agent.send = (frame) => {
    send(frame);
    if (frame.type !== "bundleResult") return;
    const isWrong = JSON.stringify(agent.bundles.at(-1)?.policy).includes('"/nope"');
    if (isWrong !== wasWrong) agent.status = hostStatus(agent.name, { refusing: isWrong ? hosts : [] });
    wasWrong = isWrong;
  };
}

/** Makes the hosts obey a rolling restart of their application. */
export function obeyRestarts(agents: readonly FakeAgent[]): void {
  const team = agents.filter(({ name }) => hosts.includes(name));
  const report = (fault: Fault): void => {
    for (const host of team) host.status = hostStatus(host.name, fault);
  };
  for (const agent of team) {
    const { answer } = agent;
    const restarts = new Set<string | undefined>();
    agent.answer = (command) => {
      const { verb, args } = command;
      if (verb === "wlbs.drainstop" || verb === "wlbs.stop") report({ stopped: agent.name });
      if (verb === "wlbs.start") report({});
      if (verb === "patch.release") {
        const policy = agent.bundles.at(-1)?.policy;
        const id = policy?.service === "wlbs" && settingsId(policy.wlbs.application);
        if (id) agent.machine.settingsId = id;
        agent.reportInventory();
        restarts.add(args["id"]);
      }
      if (verb !== "patch.status") return answer(command);
      const state = restarts.has(args["id"]) ? "done" : "absent";
      const data = { bootId: "1", state, failure: null, reboot: { state: "required" }, output: "" };
      return { code: "ok", message: "", data };
    };
  }
}

/** Replaces the previous fault. Any other name, such as "none", makes the fleet healthy. */
export async function reportFault(agents: readonly FakeAgent[], name: string): Promise<void> {
  const fault = faults[name] ?? {};
  await agents.find((agent) => agent.name === fault.poweredOff)?.disconnect();
  for (const agent of agents.filter((one) => one.name !== fault.poweredOff)) {
    if (hosts.includes(agent.name)) agent.status = hostStatus(agent.name, fault);
    if (agent.name.startsWith("db-"))
      agent.status = mscsStatus(agent.name, { dc: "db-2", groups: [sql, queue], ...fault.pair });
    if (fault.failover && agent.status?.service === "mscs") agent.status.mscs.failovers = [fault.failover];
    agent.machine.lowDisks =
      agent.name === fault.fullDisk ? [{ path: "/", lacks: "space", usedPercent: 100, isFull: true }] : [];
    if (agent.isWelcome) agent.reportInventory();
    else agent.connect();
  }
}
