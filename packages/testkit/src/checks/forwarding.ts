/**
 * Checks for direct mode, where only the front host receives the clients' packets and must pass them on. Each returns null if it
 * does, or if there is no front host.
 */
import type { DataPlane, PlaneTable } from "@bulkhead/core/wlbs";
import { bucketOfFlow, type Flow, type SimKernel } from "../sim-kernel.ts";

const OWNED = 1;
const DRAINING = 2;

interface Member {
  node: string;
  kernel: SimKernel;
}

function frontOf(members: readonly Member[]): SimKernel | undefined {
  return members.find(({ kernel }) => kernel.plane?.isFront)?.kernel;
}

function tableOf(plane: DataPlane, name: string): PlaneTable | undefined {
  const index = plane.rules.find((rule) => rule.name === name)?.table ?? null;
  return index === null ? undefined : plane.tables[index];
}

/** Every bucket must be forwarded to its owner. */
export function whyBucketUnreachable(members: readonly Member[]): string | null {
  const front = frontOf(members)?.plane;
  for (const { node, kernel } of members) {
    const { plane } = kernel;
    if (!front || !plane || plane === front) continue;
    if (!front.peers.some(({ hostId }) => hostId === plane.hostId))
      return `the front host does not know the MAC of ${node}`;
    for (const { name } of plane.rules) {
      const owners = tableOf(front, name)?.owners;
      const isLost = (mark: number, bucket: number) => mark === OWNED && owners?.[bucket] !== plane.hostId;
      const bucket = tableOf(plane, name)?.marks.findIndex(isLost) ?? -1;
      if (bucket >= 0) return `the front host does not forward bucket ${bucket} of ${name} to ${node}`;
    }
  }
  return null;
}

/** The first packet of a flow that `host` accepts must reach it. */
export function whyClientUnreachable(members: readonly Member[], host: Member, flow: Flow): string | null {
  const front = frontOf(members);
  return !front || routeOf(front, host.kernel, flow).isForwarded
    ? null
    : `the front host does not forward a new client on port ${flow.port} to ${host.node}`;
}

/** The later packets of every open connection must reach its host. */
export function whyConnectionUnreachable(members: readonly Member[]): string | null {
  const front = frontOf(members);
  if (!front) return null;
  for (const { node, kernel } of members)
    for (const flow of kernel.flows.values()) {
      const { isForwarded, isCopied } = routeOf(front, kernel, flow);
      if (!isForwarded && !isCopied)
        return `the front host does not forward an open connection on port ${flow.port} to ${node}`;
    }
  return null;
}

/** Whether `target` gets all packets of the flow, or a copy of those after the SYN. */
function routeOf(
  front: SimKernel,
  target: SimKernel,
  flow: Flow,
): Record<"isForwarded" | "isCopied", boolean> {
  const rule = front.ruleOf(flow);
  const isForwarded = front === target || front.isElsewhere(flow);
  if (!rule || !front.plane) return { isForwarded, isCopied: true };
  const hostId = target.plane?.hostId;
  const table = tableOf(front.plane, rule.name);
  const bucket = bucketOfFlow(rule.affinity, flow, front.plane.hashSeed);
  const isDrainer = table?.drainers.some((one) => one.hostId === hostId && one.buckets.includes(bucket));
  return {
    isForwarded: isForwarded || table?.owners?.[bucket] === hostId,
    isCopied: isDrainer || table?.marks[bucket] === DRAINING,
  };
}
