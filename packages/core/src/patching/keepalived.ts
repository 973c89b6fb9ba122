/** Until a cluster has taken over, keepalived serves its clients, from hosts that are stopped or in no cluster. */
import { defineMessages, formatList, type Message, type RefusalText, render } from "../fleet/index.ts";
import { defect, type Machine, type PatchFleet } from "./fleet.ts";

const say = defineMessages({
  "last-keepalived": (node: string, address: string, reasons: Message[]): RefusalText => ({
    message: `${node} is the last machine on which keepalived can serve ${address}`,
    reason: reasons.map(render).join(" ") || "No other enrolled machine runs keepalived for that address.",
    fix: "Start or repair keepalived on another enrolled machine first.",
  }),
  "partner-taken": (node: string, job: string) => `${node} is part of ${job}.`,
  "partner-silent": (node: string) => `${node} is not reporting.`,
  backup: () => "It is a keepalived backup, and cannot take over while it is down.",
  master: (addresses: string[], isLast: boolean) =>
    `It is the keepalived master of ${formatList(addresses)}, and is not drained. When it goes down, ${isLast ? "its clients fail" : "open connections close and a backup takes over"}.`,
});

/** Null if keepalived on another machine can serve each of this machine's virtual IPs. */
export function keepalivedObstacle(fleet: PatchFleet, machine: Machine): Message<RefusalText> | null {
  const whyUnavailable = (name: string, address: string): Message | undefined => {
    const [partner, job] = [fleet.machine(name), fleet.taken.get(name)];
    if (job !== undefined) return say("partner-taken", name, job);
    if (!partner?.isReporting) return say("partner-silent", name);
    if (!partner.keepalived.some((vip) => vip.address === address)) return defect("keepalived-stopped", name);
    return Object.entries(partner.defects).find(([key]) => !Object.hasOwn(machine.defects, key))?.[1];
  };
  for (const { address, isHeld, partners } of machine.keepalived) {
    const reasons = partners.flatMap((name) => whyUnavailable(name, address) ?? []);
    // A backup whose partners are all unavailable is master, even if it has not reported that yet.
    if (reasons.length === partners.length && (isHeld || reasons.length > 0))
      return say("last-keepalived", machine.name, address, reasons);
  }
  return null;
}

/** For the plan. Null if the machine runs no keepalived. */
export function keepalivedEffect(fleet: PatchFleet, machine: Machine): Message | null {
  if (machine.keepalived.length === 0) return null;
  const held = machine.keepalived.filter(({ isHeld }) => isHeld).map(({ address }) => address);
  return held.length === 0 ? say("backup") : say("master", held, keepalivedObstacle(fleet, machine) !== null);
}
