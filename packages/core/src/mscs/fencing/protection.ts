/** Determines whether each node of a pair can be fenced. */
import type { ProtectionGap } from "../live/protection.ts";
import { gapKeys } from "../live/protection-keys.ts";
import type { ClusterView } from "../live/view.ts";
import { needsUnfencing, powerFencingFix, unfencingText } from "../pacemaker/fence-agents.ts";
import type { MscsPolicy } from "../types.ts";
import { fenceDevicesOf, fenceOrder, watchdogId } from "./devices.ts";
import { needsFencing } from "./needs.ts";

type DeviceView = ClusterView["fencing"][number];

const fault = (key: string, text: string): ProtectionGap[] => [{ level: "fault", text, key }];

/** If no group waits for fencing, the pair needs none, and a broken device only fails to reset a lost node. */
export function fencingGaps(policy: MscsPolicy, view: ClusterView | null): ProtectionGap[] {
  if (needsFencing(policy.groups)) return gapsIfNeeded(policy, view);
  return policy.fencing === null
    ? []
    : gapsIfNeeded(policy, view).map(({ text }) => ({ level: "warning", text }));
}

function gapsIfNeeded(policy: MscsPolicy, view: ClusterView | null): ProtectionGap[] {
  const { fencing, engine, nodes } = policy;
  if (fencing === null)
    return fault(
      gapKeys.noFencing,
      "There is no fencing: if the nodes lose contact with each other, both may run the same group. Set up fencing for the pair",
    );
  const devices = fenceDevicesOf(fencing);
  const unusable = devices.find(({ agent }) => needsUnfencing(agent));
  if (engine === "made" && unusable !== undefined)
    return fault(
      "unfencing",
      `Fencing cannot isolate a node: ${unfencingText(unusable.agent)}. ${powerFencingFix}`,
    );
  if (view === null) return [];
  if (!view.fencingEnabled)
    return fault(
      gapKeys.fencingDisabled,
      "Fencing is disabled in Pacemaker (stonith-enabled). Revert this change",
    );
  const seen = view.fencing.filter(({ device }) => device !== watchdogId);
  if (seen.length < (engine === "made" ? nodes.length * devices.length : Math.min(devices.length, 1)))
    return fault(
      "fence-device missing",
      "A node cannot be fenced: Pacemaker has no fence device for it. Revert this change",
    );
  return [
    ...(fencing.watchdog && seen.length === view.fencing.length ? inactiveWatchdogGaps(policy) : []),
    ...seen.flatMap((device) => deviceGaps(device, substituteFor(policy, view, device))),
  ];
}

function inactiveWatchdogGaps({ engine }: MscsPolicy): ProtectionGap[] {
  return fault(
    "watchdog inactive",
    engine === "made"
      ? 'Watchdog fencing is not active: it begins when sbd runs on both nodes. If both are up and this persists, see "journalctl -u sbd" on them'
      : "Watchdog fencing is not active: stonith-watchdog-timeout is not set in Pacemaker",
  );
}

/** A working device that fences the same node. */
function substituteFor({ fencing, nodes }: MscsPolicy, view: ClusterView, { device }: DeviceView) {
  const order = nodes.map(({ node }) => fenceOrder(fencing, node)).find((ids) => ids.includes(device));
  return order?.find((id) => view.fencing.some((other) => other.device === id && other.working === true));
}

function deviceGaps({ device, working, why }: DeviceView, substitute: string | undefined): ProtectionGap[] {
  if (working === true) return [];
  const text =
    working === null
      ? `Fence device ${device} is not verified: ${why ?? "it has not been checked yet"}`
      : `Fence device ${device} is not working: ${why ?? "its check failed"}. Repair it; if the problem is still shown a minute later, clear the pair's failures`;
  if (substitute !== undefined)
    return [{ level: "warning", text: `${text}. Until then, its node is fenced by ${substitute}` }];
  return working === null
    ? [{ level: "unknown", key: `fence-device ${device}`, text }]
    : fault(gapKeys.fenceDeviceFails(device), text);
}
