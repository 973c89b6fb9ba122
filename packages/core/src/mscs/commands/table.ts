/**
 * The single definition of every command to a pair: its targets, name and help. The wire format, both CLIs
 * and the console are derived from it.
 */
import type { FailoverCause } from "../history/failovers.ts";

export type MscsObjectKind = "group" | "resource" | "node" | "pair";

interface CommandSpec {
  kinds: readonly MscsObjectKind[];
  /** The subcommand in both CLIs, as in `bulkhead mscs move-back PAIR:GROUP`. */
  command: string;
  help: string;
  /** A title that includes the target's name, such as "Take sql offline". */
  title(name: string): string;
  /** The first mode is the default. */
  modes?: readonly string[];
  /** The confirmation required for a command that stops a service or leaves the pair unprotected. */
  confirm?: string;
  /** It can leave a group without a node. */
  stopsServing?: true;
  /** The cause recorded for a failover that this command triggers. */
  cause?: FailoverCause;
}

const commandSpecs = {
  move: {
    kinds: ["group"],
    command: "move",
    help: "move a group to the other node, or to a specific node",
    title: (name) => `Move ${name}`,
    cause: "move",
  },
  moveBack: {
    kinds: ["group"],
    command: "move-back",
    help: "move a group to its first preferred owner",
    title: (name) => `Move ${name} back`,
    cause: "move",
  },
  online: {
    kinds: ["group", "resource"],
    command: "online",
    help: "bring a group or a resource online, with everything it depends on",
    title: (name) => `Bring ${name} online`,
    cause: "online-ordered",
  },
  offline: {
    kinds: ["group", "resource"],
    command: "offline",
    help: "take a group or a resource offline, until it is brought online again",
    title: (name) => `Take ${name} offline`,
    stopsServing: true,
    confirm: "confirm that its clients are disconnected",
    cause: "offline-ordered",
  },
  restart: {
    kinds: ["group", "resource"],
    command: "restart",
    help: "restart a group or a resource on its node",
    title: (name) => `Restart ${name}`,
  },
  fail: {
    kinds: ["resource"],
    command: "fail",
    help: "simulate a failure of a resource; it counts like a real one",
    title: (name) => `Simulate a failure of ${name}`,
    cause: "resource-failed",
  },
  clear: {
    kinds: ["resource", "group", "pair"],
    command: "clear",
    help: "clear the failures of a resource, a group or a whole pair",
    title: (name) => `Clear the failures of ${name}`,
    cause: "online-ordered",
  },
  promote: {
    kinds: ["resource"],
    command: "promote",
    help: "force a replica of PostgreSQL that may be behind to become the primary; commits may be lost",
    title: (name) => `Promote a replica of ${name} by force`,
    confirm: "confirm that the commits which the node lacks are lost",
    cause: "online-ordered",
  },
  recopy: {
    kinds: ["resource"],
    command: "recopy",
    help: "copy a replica of PostgreSQL from the primary again; its previous data is kept",
    title: (name) => `Copy the replica of ${name} again`,
    confirm: "confirm that the pair is not protected until the copy is complete",
  },
  pause: {
    kinds: ["node"],
    command: "pause",
    help: "pause a node: it accepts no new groups, and its current groups stay (keep) or move off first (drain)",
    title: (name) => `Pause ${name}`,
    stopsServing: true,
    modes: ["keep", "drain"],
    confirm: "drain even if the groups have nowhere to go and stop",
    cause: "pause",
  },
  resume: {
    kinds: ["node"],
    command: "resume",
    help: "resume a paused node; groups that prefer it move back now (immediate), according to their failback policy (policy), or not at all (none)",
    title: (name) => `Resume ${name}`,
    modes: ["none", "immediate", "policy"],
    cause: "failback",
  },
  evict: {
    kinds: ["node"],
    command: "evict",
    help: "move a node's groups off it and remove it from the pair",
    title: (name) => `Evict ${name}`,
    stopsServing: true,
    confirm: "confirm that the pair is not protected afterwards",
    cause: "move",
  },
  rebuild: {
    kinds: ["node"],
    command: "rebuild",
    help: "set up Pacemaker and Corosync on a node again, so that it rejoins the pair",
    title: (name) => `Rebuild ${name}`,
    stopsServing: true,
    confirm: "confirm that the pair is not protected until the node has rejoined",
  },
  confirmOff: {
    kinds: ["node"],
    command: "confirm-off",
    help: "confirm that a lost node is powered off: the other node takes over without fencing, and forces quorum if it has none",
    title: (name) => `Confirm that ${name} is off`,
    confirm: "confirm that you have physically checked that it is off",
  },
  maintenance: {
    kinds: ["pair"],
    command: "maintenance",
    help: "stop (on) or resume (off) monitoring, for work on Pacemaker or Corosync",
    title: (name) => `Maintenance of ${name}`,
    modes: ["on", "off"],
  },
  revert: {
    kinds: ["pair"],
    command: "revert",
    help: "undo manual changes (see: bulkhead mscs drift)",
    title: (name) => `Revert ${name}`,
  },
} as const satisfies Record<string, CommandSpec>;

export type MscsVerb = keyof typeof commandSpecs;

export const mscsVerbs = Object.keys(commandSpecs) as [MscsVerb, ...MscsVerb[]];

export function pairCommandSpec(verb: MscsVerb): CommandSpec {
  return commandSpecs[verb];
}
