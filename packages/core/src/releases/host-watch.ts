/** A host that has returned with a new version is watched while the next one drains. */
import { type Message, paragraph } from "../fleet/index.ts";
import { servesObservers } from "../patching/bring-back.ts";
import type { PatchFleet } from "../patching/fleet.ts";
import { say } from "../patching/messages.ts";
import { obstacleTo } from "../patching/obstacles.ts";
import type { Progress } from "../patching/progress.ts";
import type { Turn } from "../patching/turn.ts";
import { sayRelease } from "./messages.ts";
import { releaseOrder } from "./plan.ts";

export interface ChangedHost {
  node: string;
  /** IDs of the services that worked there before. */
  worked: readonly string[];
}

/** The first host has run the version for the longest time, and the latest one has hardly been watched. */
export function hostsToWatch(changed: readonly ChangedHost[]): ChangedHost[] {
  return changed.filter((_, index) => index === 0 || index === changed.length - 1);
}

/** The first of these hosts that no longer serves what it did. */
export function findBrokenHost(
  { services }: PatchFleet,
  hosts: readonly ChangedHost[],
): { node: string; text: Message } | undefined {
  return hosts.flatMap(({ node, worked }) =>
    services.flatMap(({ id, nodes }) => {
      const own = nodes.find((one) => one.node === node && one.health === "fails");
      if (!own || !worked.includes(id)) return [];
      return { node, text: paragraph(sayRelease("stopped-working", node), say("cannot-serve", id, own)) };
    }),
  )[0];
}

/** True once the host has served an observer, if the clients could do without both it and the next of the `waiting` hosts. */
export function canHandOverWatch(turn: Turn, progress: Progress, waiting: readonly string[]): boolean {
  const { fleet, machine } = turn.input;
  const [next] = releaseOrder(
    fleet,
    waiting.flatMap((name) => fleet.machine(name) ?? []),
  );
  if (next?.standing !== "serving" || !servesObservers(turn, progress)) return false;
  const taken = new Map(fleet.taken).set(machine.name, "this release");
  return obstacleTo({ ...fleet, taken }, next, "machine") === null;
}
