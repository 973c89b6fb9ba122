/** The fence devices of a pair: each is defined once per node, and run by the other node. */

import { limitedAttempts } from "../fencing/attempts.ts";
import {
  type FenceDevice,
  fenceDeviceId,
  fenceDevicesOf,
  fenceOrder,
  fenceParameters,
  watchdogId,
} from "../fencing/devices.ts";
import { watchdogOf } from "../fencing/watchdog.ts";
import { limitSeconds } from "../time-limits.ts";
import type { MscsPolicy } from "../types.ts";
import { type CibFenceLevel, type CibLocation, type CibPrimitive } from "./cib-model.ts";
import { configuredHostArgument } from "./fence-agents.ts";

/** Longer than a slow management board takes to cut the power. */
const headStart = "15s";
/** Pacemaker's limit. */
const levelCount = 9;
const delayParameters = ["pcmk_delay_base", "pcmk_delay_max", "delay"];

/**
 * Without a witness, both sides of a split pair try to fence, and with slow devices both succeed. Fencing of
 * the returned node is therefore delayed, so that it wins the race. Returns null if the pair needs no delay
 * or its fleet file sets one.
 */
export function favoredNode({ engine, witness, fencing, nodes }: MscsPolicy): string | null {
  if (engine === "adopted" || witness !== null || fencing === null) return null;
  const sets = fenceDevicesOf(fencing).flatMap((device) => [
    device.parameters,
    ...Object.values(device.nodes),
  ]);
  return sets.some((set) => delayParameters.some((name) => name in set)) ? null : nodes[0].node;
}

export function fenceDevices(policy: MscsPolicy): CibPrimitive[] {
  return eachDevice(policy).map(({ id, node, device }) => {
    const timeoutS = limitSeconds("deviceCheck", policy.tokenMs);
    const attributes = deviceAttributes(device, node);
    const hostArgument = configuredHostArgument(attributes);
    return {
      id,
      agent: { class: "stonith", provider: null, type: device.agent },
      attributes: {
        // Despite its name, this counts attempts rather than retries.
        pcmk_monitor_retries: "1",
        ...(hostArgument === null ? {} : { pcmk_host_argument: hostArgument }),
        ...(node === favoredNode(policy) ? { pcmk_delay_base: headStart } : {}),
        ...attributes,
      },
      meta: {},
      // Pacemaker would restart a failed device without a pause, and a wrong password would lock the board. A
      // failure threshold would disable the device for fencing too. With failures ignored it stays usable, logs in
      // once a minute, and recovers with its next check.
      operations: [
        { name: "start", intervalS: 0, timeoutS, onFail: "ignore" },
        { name: "monitor", intervalS: 60, timeoutS, onFail: "ignore" },
      ],
    };
  });
}

export function deviceAttributes(device: FenceDevice, node: string): Record<string, string> {
  return { pcmk_host_list: node, pcmk_host_check: "static-list", ...fenceParameters(device, node) };
}

/** Prevents a node from running its own fence devices. */
export function selfFencingBans(policy: MscsPolicy): CibLocation[] {
  return eachDevice(policy).map(({ id, node }) => ({
    id: `${id}-not-on-${node}`,
    resource: id,
    node,
    score: "-INFINITY",
  }));
}

/** Empty if there is only one way to fence a node. */
export function fenceLevels(policy: MscsPolicy, orderOf = paddedOrder): CibFenceLevel[] {
  return policy.nodes.flatMap(({ node }) => {
    const order = orderOf(policy, node);
    return (order.length < 2 ? [] : order).map((device, at) => ({
      id: `fence.level-${at + 1}.${node}`,
      target: node,
      index: at + 1,
      device,
    }));
  });
}

/**
 * Before 2.1.7, Pacemaker gives up after 1.2 times the devices' timeouts, which short attempts would not stretch over the wait for
 * the watchdog. It counts a device once per level but runs it only once, so the free levels repeat one. The watchdog must be last.
 */
function paddedOrder(policy: MscsPolicy, node: string): string[] {
  const order = fenceOrder(policy.fencing, node);
  const short = order[limitedAttempts(policy.fencing, node).indexOf(true)];
  if (short === undefined || !order.includes(watchdogId)) return order;
  return order.toSpliced(-1, 0, ...Array.from({ length: levelCount - order.length }, () => short));
}

/**
 * The time that each device gets, unless the admin has limited it. Before 2.1.7, Pacemaker gives up after 1.2 times the devices' timeouts, so
 * the wait for the watchdog must fit into the extra fifth.
 */
export function fenceTimeoutS(policy: MscsPolicy): number {
  return Math.max(60, 6 * (watchdogOf(policy)?.waitS ?? 0));
}

export function eachDevice({
  fencing,
  nodes,
}: MscsPolicy): { id: string; node: string; device: FenceDevice }[] {
  return fenceDevicesOf(fencing).flatMap((device, index) =>
    nodes.map(({ node }) => ({ id: fenceDeviceId(node, index), node, device })),
  );
}
