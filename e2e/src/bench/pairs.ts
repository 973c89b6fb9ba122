/** A common interface for the Bulkhead pair and the baseline pair, so that both get the same treatment. */
import { groupOwner, healAll, pairView, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inClient, inNode, lab, until } from "../system.ts";
import {
  baselineAddress,
  baselineNodes,
  baselineOwner,
  clearBaselineFailures,
  isBaselineHealthy,
  moveBaselineGroup,
} from "./baseline-pair.ts";

export interface BenchPair {
  name: string;
  /** The type of the service that clients use, and its addresses, separated by commas. */
  service: { kind: "sql" | "write" | "mqtt"; address: string };
  nodes: readonly [string, string];
  /** Clears all faults, then waits until both nodes are up and the group is online. */
  restore(): Promise<void>;
  owner(): Promise<string | null>;
  coordinator(): Promise<string | null>;
  move(to: string): Promise<void>;
}

/**
 * Also clears recorded failures, as an admin would. The failover count keeps growing, but no benchmark reaches the threshold of the
 * lab's groups.
 */
async function restoreOurPair(): Promise<void> {
  await healAll();
  await waitForHealthyPair();
  const resources = (await pairView())?.groups.flatMap((group) => group.resources) ?? [];
  if (resources.every(({ failCount }) => failCount === 0)) return;
  const { code, stdout, stderr } = await bulkhead("mscs", "clear", "data");
  if (code !== 0) throw new Error(`Cannot clear the pair's failures: ${stderr || stdout}`);
  await waitForHealthyPair();
}

function ourPair(group: "sql" | "queue", service: BenchPair["service"]): BenchPair {
  return {
    name: "Bulkhead",
    service,
    nodes: ["db-1", "db-2"],
    restore: restoreOurPair,
    owner: () => groupOwner(group),
    coordinator: async () => (await pairView())?.dc ?? null,
    async move(to) {
      const { code, stderr, stdout } = await bulkhead("mscs", "move", `data:${group}`, "--to", to);
      if (code !== 0) throw new Error(`The move failed: ${stderr || stdout}`);
    },
  };
}

export const ourSql = ourPair("sql", { kind: "sql", address: "10.77.0.50" });
export const ourReplicated = ourPair("sql", { kind: "write", address: "10.77.0.50" });
export const ourQueue = ourPair("queue", { kind: "mqtt", address: "10.77.0.51" });

export const baselinePair: BenchPair = {
  name: "manual (pcs)",
  service: { kind: "sql", address: baselineAddress },
  nodes: baselineNodes,
  async restore() {
    await healAll();
    await until("the baseline pair to be healthy", isBaselineHealthy, 180_000);
    await clearBaselineFailures();
    await until("the baseline pair to be healthy", isBaselineHealthy, 180_000);
  },
  owner: baselineOwner,
  async coordinator() {
    const { stdout } = await inNode(baselineNodes[0], ["crmadmin", "--dc_lookup"]);
    return baselineNodes.find((node) => stdout.includes(node)) ?? null;
  },
  move: moveBaselineGroup,
};

/** Interval between client requests, in ms. This is the resolution of the measured outages. */
const probeIntervalMs = 25;

/** A fault or command to apply to a pair, and a check that the pair has recovered from it. */
export interface Disruption {
  act(pair: BenchPair, owner: string, peer: string): Promise<unknown>;
  /** Called before `act`. The returned function reports whether the service is running on the expected node. */
  watch(pair: BenchPair, owner: string, peer: string): Promise<() => Promise<boolean>>;
}

const recoveryTimeoutMs = 180_000;

/**
 * The longest gap between successful responses, in ms, from the disruption until the pair is healthy again. Probing continues until
 * the service is on the expected node, because a pair that has not detected the fault yet also looks healthy.
 */
export async function outageMs(pair: BenchPair, disruption: Disruption): Promise<number> {
  const owner = await until(`the group of ${pair.name} to have an owner`, pair.owner);
  const peer = pair.nodes.find((node) => node !== owner) ?? owner;
  const stop = "/tmp/stop-prober";
  await inNode("client", ["rm", "-f", stop, `${stop}.running`]);
  const { kind, address } = pair.service;
  const probing = inClient<number[]>("prober.mjs", kind, address, stop, String(probeIntervalMs));
  probing.catch(() => undefined);
  await until("the service to respond", async () =>
    (await inNode("client", ["test", "-e", `${stop}.running`])).code === 0 ? true : null,
  );
  const isOver = await disruption.watch(pair, owner, peer);
  const at = Date.now();
  await disruption.act(pair, owner, peer);
  await until(
    "the service to run on the expected node",
    async () => ((await isOver()) ? true : null),
    recoveryTimeoutMs,
  );
  await pair.restore();
  await inNode("client", ["touch", stop]);
  return longestGapMs(await probing, at);
}

/** Throws if no response arrived after `from`, because the outage then has no end. */
function longestGapMs(answeredAt: readonly number[], from: number): number {
  const sorted = answeredAt.toSorted((a, b) => a - b);
  const gaps = sorted.flatMap((at, index) => {
    const before = sorted[index - 1];
    return before !== undefined && at > from ? [at - before] : [];
  });
  if (gaps.length === 0) throw new Error("The service did not recover.");
  return Math.max(...gaps);
}

const isOnPeer: Disruption["watch"] = (pair, _, peer) =>
  Promise.resolve(async () => (await pair.owner()) === peer);

/**
 * The process ID of the named server if it is listening on the node, otherwise "". A PostgreSQL backend briefly outlives its
 * postmaster, but does not listen.
 */
async function listening(node: string, name: string, port: number): Promise<string> {
  const hex = port.toString(16).toUpperCase().padStart(4, "0");
  const script = `cat /proc/net/tcp /proc/net/tcp6 | grep -q ':${hex} .* 0A ' && pgrep -o -x ${name}`;
  return (await inNode(node, ["sh", "-c", script])).stdout.trim();
}

export const powerLoss: Disruption = {
  act: (_, owner) => lab({ verb: "kill", node: owner }),
  watch: isOnPeer,
};

export const plannedMove: Disruption = { act: (pair, _, peer) => pair.move(peer), watch: isOnPeer };

/** Recovery is complete when a new process with this name is listening on the node. */
export const killed = (name: string, port: number): Disruption => ({
  act: (_, owner) => lab({ verb: "kill-process", node: owner, name }),
  async watch(_, owner) {
    const before = await listening(owner, name, port);
    return async () => !["", before].includes(await listening(owner, name, port));
  },
});
