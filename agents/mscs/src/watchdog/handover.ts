/** Hands fencing over between the watchdog and fence devices, so that one of them works at all times. */

import {
  type ClusterView,
  fenceDevicesOf,
  fenceOrder,
  type MscsPolicy,
  pairTimeLimits,
} from "@bulkhead/core/mscs";
import {
  inspectCib,
  modelFor,
  type PacemakerRunner,
  retiredDevices,
  withModel,
  type XmlElement,
} from "@bulkhead/pacemaker";
import { type WaitContext, waitUntil } from "@bulkhead/runtime";

/** Writes a policy to the CIB. */
export type WritePolicy = (policy: MscsPolicy) => Promise<unknown>;

/**
 * Call this before sbd stops. It adds the policy's devices with the watchdog as their fallback, and rejects if they are
 * to replace the watchdog but don't work.
 */
export async function handOverToDevices(
  tools: WaitContext & { runner: PacemakerRunner },
  policy: MscsPolicy,
  write: WritePolicy,
): Promise<void> {
  const { fencing, tokenMs } = policy;
  if (fencing === null || fenceDevicesOf(fencing).length === 0) return;
  await write({ ...policy, fencing: { ...fencing, watchdog: true } });
  if (fencing.watchdog) return;
  let faults: string[] = [];
  const canFence = async (): Promise<boolean> => {
    const restarting = await tools.runner.actions.changing();
    faults = deviceFaults(policy, await tools.runner.read(), restarting);
    return faults.length === 0;
  };
  if (await waitUntil(tools, pairTimeLimits(tokenMs).deviceHandover, canFence)) return;
  throw new Error(
    `Watchdog fencing stays on, because the fence devices cannot replace it (${faults.join("; ")}). Correct the devices or their parameters, then apply again`,
  );
}

/** A device that is `restarting` with new parameters still shows the result of its old ones. */
function deviceFaults({ fencing, nodes }: MscsPolicy, view: ClusterView, restarting: string[]): string[] {
  if (view.engineBlind !== null) return [view.engineBlind];
  return nodes.flatMap(({ node }) => {
    // Only a node's active peer checks its devices. Pacemaker also fences with an unchecked device.
    if (view.isMaintenance || !view.nodes.some(({ name, state }) => name !== node && state === "up"))
      return [];
    const devices = fenceOrder(fencing, node).map((id) => ({
      id,
      seen: view.fencing.find(({ device }) => device === id && !restarting.includes(id)),
    }));
    if (devices.some(({ seen }) => seen?.working === true)) return [];
    return devices.map(({ id, seen }) => `${id}: ${seen?.why ?? "No check has passed yet"}`);
  });
}

/** Removes the devices that the watchdog has replaced. Does nothing if the CIB has another policy. */
export function withoutRetiredDevices(live: XmlElement, policy: MscsPolicy): XmlElement {
  const model = modelFor(live, policy);
  if (retiredDevices(live, model).length === 0 || !inspectCib(live, model).isSamePolicy) return live;
  return withModel(live, model, model);
}
