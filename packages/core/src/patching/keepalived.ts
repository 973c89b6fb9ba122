/** Until a cluster has taken over, keepalived serves its clients, from hosts that are stopped or in no cluster. */
import { formatList, type RefusalText } from "../fleet/index.ts";
import type { Machine, PatchFleet } from "./fleet.ts";

type Vip = Machine["keepalived"][number];

/** Null if keepalived on another machine can serve each of this machine's virtual IPs. */
export function keepalivedObstacle(fleet: PatchFleet, machine: Machine): RefusalText | null {
  for (const vip of machine.keepalived) {
    const reasons = vip.partners.map((name) => whyUnavailable(fleet, name, { machine, vip }));
    // A backup whose partners are all unavailable is master, even if it has not reported that yet.
    if (reasons.includes(null) || (!vip.isHeld && reasons.length === 0)) continue;
    return {
      message: `${machine.name} is the last machine on which keepalived can serve ${vip.address}`,
      reason: reasons.join(" ") || "No other enrolled machine runs keepalived for that address.",
      cure: "Start or repair keepalived on another enrolled machine first.",
    };
  }
  return null;
}

/** Null if the partner can serve the address. */
function whyUnavailable(
  fleet: PatchFleet,
  name: string,
  { machine, vip }: { machine: Machine; vip: Vip },
): string | null {
  const [partner, job] = [fleet.machine(name), fleet.taken.get(name)];
  if (job !== undefined) return `${name} is part of ${job}.`;
  if (!partner?.isReporting) return `${name} is not reporting.`;
  if (!partner.keepalived.some(({ address }) => address === vip.address))
    return `keepalived is not running on ${name}.`;
  return Object.entries(partner.defects).find(([key]) => !Object.hasOwn(machine.defects, key))?.[1] ?? null;
}

/** For the plan. Null if the machine runs no keepalived. */
export function keepalivedEffect(fleet: PatchFleet, machine: Machine): string | null {
  if (machine.keepalived.length === 0) return null;
  const held = machine.keepalived.filter(({ isHeld }) => isHeld).map(({ address }) => address);
  if (held.length === 0) return "It is a keepalived backup, and cannot take over while it is down.";
  const result = keepalivedObstacle(fleet, machine)
    ? "its clients fail"
    : "open connections close and a backup takes over";
  return `It is the keepalived master of ${formatList(held)}, and is not drained. When it goes down, ${result}.`;
}
