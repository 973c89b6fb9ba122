/** Helpers that query the fleet snapshot and restore the lab to a healthy state between tests. */
import { bulkhead, inNode, lab, mutate, query, tiers, until } from "./system.ts";

export interface HostSnapshot {
  node: string;
  hostId: number;
  online: boolean;
  status: {
    state: string;
    epoch: string | null;
    /** Why the host has not converged. */
    cause: string | null;
    ownedCount: number;
    drainingCount: number;
    rejectedBeats: Record<string, number>;
    drain: { openConnections: number; estimateS: number | null } | null;
    rules: { name: string; state: string; health: string; healthText: string | null; ownedCount: number }[];
    workers?: { phase: string; failure?: { cause: string; text: string } }[];
    traffic: {
      acceptedPackets: number;
      drainedPackets: number;
      foreignPackets: number;
      strayPackets: number;
      unleasedPackets: number;
      rules: { acceptedPackets: number; foreignPackets: number }[];
    };
  } | null;
}

export interface ServiceSnapshot {
  id: string;
  /** The name of the port rule or group. */
  name: string;
  state: string;
  reason: string | null;
  affectsClients?: boolean;
  isPlanned?: boolean;
  rootCause?: string;
}

export interface Snapshot {
  services: (ServiceSnapshot & { affectsClients: boolean; cause: string; fix: string | null })[];
  problems: {
    code: string;
    key: string;
    severity: string;
    nodes: string[];
    place: { kind: string };
    message: string;
    fix: string | null;
  }[];
  nodes: {
    name: string;
    online: boolean;
    machineId: string;
    generation: { applied: number };
  }[];
  wlbs: {
    name: string;
    mode: string;
    state: string;
    why: string | null;
    epoch: string | null;
    history: { text: string }[];
    keyRotation: { step: string } | null;
    hosts: HostSnapshot[];
  }[];
  mscs: {
    name: string;
    protection: {
      isProtected: boolean;
      why: string[];
      failedTests?: string[];
      groups?: { name: string; isProtected: boolean }[];
    };
    view: {
      hasQuorum: boolean;
      dc: string | null;
      nodes: { name: string; state: string }[];
      groups: {
        name: string;
        state: string;
        owner: string | null;
        resources: {
          name: string;
          state: string;
          owner: string | null;
          failCount: number;
          trial?: string;
          lastFailure: string | null;
        }[];
      }[];
    } | null;
  }[];
}

const bucketCount = 4096;
export const snapshot = () => query<Snapshot>("fleet.snapshot");

export async function hosts(): Promise<HostSnapshot[]> {
  return (await snapshot()).wlbs[0]?.hosts ?? [];
}

/** Waits until the controller has noticed that the node is gone. */
export async function waitUntilOffline(node: string): Promise<void> {
  await until(`${node} to go down`, async () => {
    const seen = (await snapshot()).nodes.find(({ name }) => name === node);
    return seen?.online === false ? true : null;
  });
}

/** The lab's pair, or null if it is not deployed. */
export async function pair() {
  return (await snapshot()).mscs.find(({ name }) => name === "data") ?? null;
}

/** The live state of the lab's pair, or null if no node reports it. */
export async function pairView() {
  return (await pair())?.view ?? null;
}

/** The owner of a group, or null if the group is not online. */
export async function groupOwner(name: string): Promise<string | null> {
  const group = (await pairView())?.groups.find((item) => item.name === name);
  return group?.state === "online" ? group.owner : null;
}

/** Whether the `queue` group has a broker. It has none on a machine without Mosquitto. */
export async function hasBroker(): Promise<boolean> {
  const queue = (await pairView())?.groups.find(({ name }) => name === "queue");
  return queue?.resources.some(({ name }) => name === "broker") ?? false;
}

/** The owner of the `sql` group, or null if it is not online. */
export const owner = (): Promise<string | null> => groupOwner("sql");

/**
 * Resolves if the named hosts report the same epoch, share the first rule, and together own every bucket of every rule exactly once.
 * Otherwise rejects with the hosts' current states. A host's total bucket count proves too little: web-1 owns the single-host rule
 * even while it gets no web traffic.
 */
export async function servedBy(names: string[]): Promise<true> {
  const all = await hosts();
  const serving = all.filter(
    ({ node, online, status }) => names.includes(node) && online && status?.state === "converged",
  );
  const rules = serving[0]?.status?.rules ?? [];
  const isOneEpoch = new Set(serving.map(({ status }) => status?.epoch)).size === 1;
  const isCovered = rules.every(({ name }) => bucketCount === owned(serving, name));
  const isShared = serving.every(({ status }) => (status?.rules[0]?.ownedCount ?? 0) > 0);
  if (serving.length === names.length && isOneEpoch && isCovered && isShared) return true;
  throw new Error(all.map(describeHost).join("; "));
}

/** A short description of a host, for timeout messages. */
function describeHost({ node, online, status }: HostSnapshot): string {
  if (!status) return `${node} ${online ? "online, no status" : "offline"}`;
  const { state, epoch, ownedCount, cause } = status;
  return `${node} ${online ? "online" : "offline"}, ${state}, epoch ${epoch}, ${ownedCount} owned${cause ? ` (${cause})` : ""}`;
}

/** The total number of a rule's buckets that these hosts own. */
function owned(serving: HostSnapshot[], rule: string): number {
  const views = serving.flatMap(({ status }) => status?.rules.filter(({ name }) => name === rule) ?? []);
  return views.reduce((sum, { ownedCount }) => sum + ownedCount, 0);
}

export const webHosts = ["web-1", "web-2", "web-3"];

/**
 * Runs a measurement that is only exact while no buckets move. On a busy machine, a host can briefly drop out and cause a
 * redistribution; that measurement is discarded and repeated.
 */
export async function withStableEpoch<T>(look: () => Promise<T>): Promise<T> {
  const epochs = async () => (await hosts()).map(({ status }) => status?.epoch).join();
  const settled = () => until("all three hosts to serve", () => servedBy(webHosts));
  for (let left = 5; ; left -= 1) {
    await settled();
    const before = await epochs();
    const seen = await look();
    await settled();
    if ((await epochs()) === before) return seen;
    if (left === 0) throw new Error("The cluster keeps reconverging.");
  }
}

/** Clears all faults and anything that a failed test left behind, then waits until every tier is healthy. */
export async function restoreLab(): Promise<void> {
  await healAll();
  await startAll();
  await until("all three hosts to serve", () => servedBy(webHosts));
  if (tiers.includes("back")) await waitForHealthyPair();
}

/** The commands that return a front host to service, by its current state. */
const restartCommands: Record<string, string[]> = {
  stopped: ["start"],
  draining: ["start"],
  suspended: ["resume", "start"],
};

async function startAll(): Promise<void> {
  for (const { node, status } of await hosts())
    for (const verb of restartCommands[status?.state ?? ""] ?? [])
      await bulkhead("wlbs", verb, `web:${node}`);
}

/** The node keeps its memory, and answers no packet, like a paused virtual machine. */
export async function pauseNode(node: string): Promise<void> {
  await lab({ verb: "cut", node, link: "all" });
  await lab({ verb: "freeze", node });
}

/** Clears all faults on all nodes. */
export async function healAll(): Promise<void> {
  const { nodes } = (await lab({ verb: "status" })) as unknown as { nodes: { name: string }[] };
  for (const { name } of nodes) await lab({ verb: "heal", node: name });
}

/** Waits until both nodes of the pair are up, all groups are online, and the pair would survive a node failure. */
export async function waitForHealthyPair(timeoutMs = 180_000): Promise<void> {
  await until("the pair to be up and protected, with all groups online", expectHealthyPair, timeoutMs);
}

/** Rejects with the pair's state unless it is healthy. */
export async function expectHealthyPair(): Promise<true> {
  const { view = null, protection } = (await pair()) ?? {};
  if (view === null) throw new Error("No node reports the pair.");
  const isUp = view.hasQuorum && view.nodes.every(({ state }) => state === "up");
  const isServing = view.groups.length > 0 && view.groups.every(({ state }) => state === "online");
  if (isUp && isServing && protection?.isProtected) return true;
  const states = [...view.nodes, ...view.groups].map(({ name, state }) => `${name} is ${state}`);
  throw new Error([...states, ...(protection?.why ?? [])].join("; "));
}

/** Waits until a new fleet has settled, so that any later notification is about the test. */
export async function waitUntilQuiet(): Promise<void> {
  const isQuiet = async () => {
    const incidents = await query<{ title: string; endedAt: number | null }[]>("incidents.list", {});
    const reasons = [
      ...(await snapshot()).services.flatMap(({ id, state, reason }) =>
        state === "up" ? [] : `${id} is ${state}: ${reason}`,
      ),
      ...incidents.flatMap(({ title, endedAt }) => (endedAt === null ? title : [])),
    ];
    if (reasons.length > 0) throw new Error(reasons.join("; "));
    return true;
  };
  await until("all services to be up, without an open incident", isQuiet, 180_000);
}

/** Starts or stops the client node's background traffic. */
export async function steadyTraffic(verb: "start" | "stop"): Promise<void> {
  await inNode("client", ["systemctl", verb, "traffic"]);
}

export interface DeploymentResult {
  state: string;
  /** Why the deployment did not succeed; null if it did. */
  why: string | null;
}

/** Edits and applies the current fleet file, and waits until every node has accepted it or one has rejected it. */
export async function applyEdited(edit: (yaml: string) => string): Promise<DeploymentResult> {
  const { yaml } = await query<{ yaml: string }>("intent.current");
  const plan = await until("the cluster to be stable enough for a plan", async () => {
    const made = await mutate<{
      id: string;
      hash: string;
      report: { plan: unknown; refusals: { rule: string }[] };
    }>("plans.create", { yaml: edit(yaml) });
    return made.report.plan === null && made.report.refusals.every(({ rule }) => rule === "R32")
      ? null
      : made;
  });
  if (plan.report.plan === null)
    throw new Error(`The plan was rejected: ${JSON.stringify(plan.report.refusals)}`);
  const { id } = await mutate<{ id: string }>("deployments.start", {
    planId: plan.id,
    hash: plan.hash,
    confirm: true,
  });
  return until(
    "the deployment to finish",
    async () => {
      const view = await query<DeploymentResult>("deployments.get", { id });
      if (view.state === "running") throw new Error(view.why ?? "It is running.");
      return view;
    },
    120_000,
  );
}

/** An edit that deletes the fencing of every pair. */
export const withoutFencing = (yaml: string): string =>
  yaml.replaceAll(/^( *)fencing:.*\n(?:\1 .*\n)*/gm, "");

/** Like `applyEdited`, but rejects unless the deployment succeeds. */
export async function deploy(edit: (yaml: string) => string): Promise<void> {
  const { state, why } = await applyEdited(edit);
  if (state !== "done") throw new Error(`The deployment has ${state}: ${why}`);
}

/** Sets a preset or a token timeout in the lab's fleet file. */
export const withTiming = (yaml: string, timing: string | number): string =>
  yaml
    .replace(/^ +(timing|tokenMs): .*\n/m, "")
    .replace(/^( +)witness: .*$/m, `$&\n$1${typeof timing === "number" ? "tokenMs" : "timing"}: ${timing}`);
