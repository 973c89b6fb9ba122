/** The fence devices of a pair as a list, and their IDs in the CIB. */
import { getOwn, type IntentOf } from "../../fleet/index.ts";
import type { Fencing } from "../types.ts";
import type { fenceDeviceFields } from "./fields.ts";

export type FenceDevice = IntentOf<typeof fenceDeviceFields>;

/** Pacemaker's name for self-fencing, which it treats as a device. */
export const watchdogId = "watchdog";

/** In the order in which they are tried. The watchdog is not included. */
export function fenceDevicesOf(fencing: Fencing | null): FenceDevice[] {
  if (fencing === null || fencing.agent === null) return [];
  const { agent, parameters, nodes, fallbacks = [] } = fencing;
  return [{ agent, parameters, nodes }, ...fallbacks];
}

export function fenceParameters(device: FenceDevice, node: string): Record<string, string> {
  return { ...device.parameters, ...getOwn(device.nodes, node) };
}

/** Changes the per-node parameters of every device. */
export function mapFenceNodes(
  fencing: Fencing,
  change: (nodes: FenceDevice["nodes"]) => FenceDevice["nodes"],
): Fencing {
  const fallbacks = fencing.fallbacks?.map((device) => ({ ...device, nodes: change(device.nodes) }));
  return { ...fencing, nodes: change(fencing.nodes), ...(fallbacks && { fallbacks }) };
}

/** `fence-NODE` for the first device, then `fence2-NODE` and so on. */
export function fenceDeviceId(node: string, index: number): string {
  return `fence${index === 0 ? "" : index + 1}-${node}`;
}

/** The IDs of everything that can fence the node, in the order in which Pacemaker tries them. */
export function fenceOrder(fencing: Fencing | null, node: string): string[] {
  const devices = fenceDevicesOf(fencing).map((_, index) => fenceDeviceId(node, index));
  return fencing?.watchdog ? [...devices, watchdogId] : devices;
}

/** For example "fence_ipmilan, then watchdog". */
export function fencingSummary(fencing: Fencing): string {
  const agents = fenceDevicesOf(fencing).map(({ agent }) => agent);
  return [...agents, ...(fencing.watchdog ? [watchdogId] : [])].join(", then ");
}
