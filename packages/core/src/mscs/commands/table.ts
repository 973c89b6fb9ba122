/**
 * The single definition of every command to a pair. The wire format, both CLIs, the deadline, the event text and the
 * console's menus are derived from it. Every agent loads it, so the commands' own checks are in `*-commands.ts`.
 */
import { serviceId } from "../../fleet/index.ts";
import type { FailoverCause } from "../history/failovers.ts";

/** As a pair's view names it. */
export const replicatedPostgresqlAgent = "ocf:bulkhead:replicated-postgresql";

export type MscsObjectKind = "group" | "resource" | "node" | "pair";

export type CommandIcon =
  | "bolt"
  | "copy"
  | "eraser"
  | "exit"
  | "pause"
  | "play"
  | "power"
  | "rotate"
  | "stop"
  | "swap"
  | "undo"
  | "up"
  | "wrench";

interface CommandSpec {
  kinds: readonly MscsObjectKind[];
  /** The subcommand in both CLIs, as in `bulkhead mscs move-back PAIR:GROUP`. */
  command: string;
  help: string;
  /** A title that includes the target's name, such as "Take data/sql offline". */
  title(name: string): string;
  /** The first mode is the default. */
  modes?: readonly string[];
  /** The confirmation required for a command that stops a service or leaves the pair unprotected. */
  confirm?: string;
  /** It can leave a group without a node. */
  stopsServing?: true;
  /** The cause recorded for a failover that this command triggers. */
  cause?: FailoverCause;
  /** The infinitive and the past tense, for timelines. `%` marks the target; without it, the target comes last. */
  event: readonly [todo: string, done: string];
  /** A mode that is listed in `modes` has an entry of its own, with that label. */
  menu: { label: string; icon: CommandIcon; modes?: Readonly<Record<string, string>> };
  /** What other tools call it, for search and suggestions. */
  synonyms?: readonly string[];
  /** Menus offer it only for resources with this resource agent. */
  agent?: string;
  /** The console asks the user to type the node's name. */
  isTyped?: true;
  /** The help of `--to`, if the user may choose the node. */
  toHelp?: string;
  /** By default, a command needs quorum, monitoring and Pacemaker. Waiving one also waives those before it. */
  worksWithout?: "quorum" | "monitoring" | "pacemaker";
  /** `allS` is the sum of the timeouts of all the pair's resources. The default counts only the target's group. */
  deadlineS?(allS: number, mode: string | null): number;
}

/** Time to stop, reset and restart Pacemaker and Corosync, and to rejoin the pair. */
const rejoinS = 300;

const commandSpecs = {
  move: {
    kinds: ["group"],
    command: "move",
    help: "move a group to the other node, or to a specific node",
    title: (name) => `Move ${name}`,
    cause: "move",
    event: ["move", "moved"],
    menu: { label: "Move", icon: "swap" },
    synonyms: ["failover", "switchover"],
    toHelp: "the target node",
  },
  moveBack: {
    kinds: ["group"],
    command: "move-back",
    help: "move a group to its first preferred owner",
    title: (name) => `Move ${name} back`,
    cause: "move",
    event: ["move % back", "moved % back"],
    menu: { label: "Move back", icon: "undo" },
    synonyms: ["move", "failback"],
  },
  online: {
    kinds: ["group", "resource"],
    command: "online",
    help: "bring a group or a resource online, with everything it depends on",
    title: (name) => `Bring ${name} online`,
    cause: "online-ordered",
    event: ["bring % online", "brought % online"],
    menu: { label: "Bring online", icon: "play" },
    synonyms: ["start"],
  },
  offline: {
    kinds: ["group", "resource"],
    command: "offline",
    help: "take a group or a resource offline, until it is brought online again",
    title: (name) => `Take ${name} offline`,
    stopsServing: true,
    confirm: "confirm that its clients are disconnected",
    cause: "offline-ordered",
    event: ["take % offline", "took % offline"],
    menu: { label: "Take offline", icon: "stop" },
    synonyms: ["stop"],
  },
  restart: {
    kinds: ["group", "resource"],
    command: "restart",
    help: "restart a group or a resource on its node",
    title: (name) => `Restart ${name}`,
    event: ["restart", "restarted"],
    menu: { label: "Restart", icon: "rotate" },
  },
  fail: {
    kinds: ["resource"],
    command: "fail",
    help: "simulate a failure of a resource; it counts like a real one",
    title: (name) => `Simulate a failure of ${name}`,
    cause: "resource-failed",
    event: ["simulate a failure of", "simulated a failure of"],
    menu: { label: "Simulate failure", icon: "bolt" },
  },
  clear: {
    kinds: ["resource", "group", "pair"],
    command: "clear",
    help: "clear the failures of a resource, a group or a whole pair",
    title: (name) => `Clear the failures of ${name}`,
    cause: "online-ordered",
    event: ["clear the failures of", "cleared the failures of"],
    menu: { label: "Clear failures", icon: "eraser" },
    synonyms: ["cleanup"],
    deadlineS: () => 60,
  },
  promote: {
    kinds: ["resource"],
    command: "promote",
    help: "force a replica of PostgreSQL that may be behind to become the primary; commits may be lost",
    title: (name) => `Promote a replica of ${name} by force`,
    confirm: "confirm that the commits which the node lacks are lost",
    cause: "online-ordered",
    event: ["promote a replica of % by force", "promoted a replica of % by force"],
    menu: { label: "Promote by force", icon: "up" },
    agent: replicatedPostgresqlAgent,
    isTyped: true,
    toHelp: "the node to promote, if both have data",
  },
  recopy: {
    kinds: ["resource"],
    command: "recopy",
    help: "copy a replica of PostgreSQL from the primary again; its previous data is kept",
    title: (name) => `Copy the replica of ${name} again`,
    confirm: "confirm that the pair is not protected until the copy is complete",
    event: ["copy the replica of % again", "copied the replica of % again"],
    menu: { label: "Copy replica again", icon: "copy" },
    agent: replicatedPostgresqlAgent,
    deadlineS: () => Number.POSITIVE_INFINITY,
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
    event: ["pause", "paused"],
    menu: { label: "Pause", icon: "pause", modes: { keep: "Pause, keep groups", drain: "Pause and drain" } },
    synonyms: ["drain", "standby"],
    deadlineS: (allS, mode) => (mode === "keep" ? 60 : 30 + allS),
  },
  resume: {
    kinds: ["node"],
    command: "resume",
    help: "resume a paused node; groups that prefer it move back now (immediate), according to their failback policy (policy), or not at all (none)",
    title: (name) => `Resume ${name}`,
    modes: ["none", "immediate", "policy"],
    cause: "failback",
    event: ["resume", "resumed"],
    menu: { label: "Resume", icon: "play" },
    synonyms: ["unpause", "undrain", "unstandby", "uncordon"],
    deadlineS: (allS, mode) => 60 + (mode === "immediate" ? allS : 0),
  },
  evict: {
    kinds: ["node"],
    command: "evict",
    help: "move a node's groups off it and remove it from the pair",
    title: (name) => `Evict ${name}`,
    stopsServing: true,
    confirm: "confirm that the pair is not protected afterwards",
    cause: "move",
    event: ["evict", "evicted"],
    menu: { label: "Evict from pair", icon: "exit" },
    isTyped: true,
    worksWithout: "pacemaker",
    deadlineS: (allS) => rejoinS + allS,
  },
  rebuild: {
    kinds: ["node"],
    command: "rebuild",
    help: "set up Pacemaker and Corosync on a node again, so that it rejoins the pair",
    title: (name) => `Rebuild ${name}`,
    stopsServing: true,
    confirm: "confirm that the pair is not protected until the node has rejoined",
    event: ["rebuild", "rebuilt"],
    menu: { label: "Rebuild", icon: "rotate" },
    isTyped: true,
    worksWithout: "pacemaker",
    deadlineS: (allS) => rejoinS + allS,
  },
  confirmOff: {
    kinds: ["node"],
    command: "confirm-off",
    help: "confirm that a lost node is powered off: the other node takes over without fencing, and forces quorum if it has none",
    title: (name) => `Confirm that ${name} is off`,
    confirm: "confirm that you have physically checked that it is off",
    event: ["confirm that % is off", "confirmed that % is off"],
    menu: { label: "Confirm powered off", icon: "power" },
    isTyped: true,
    worksWithout: "quorum",
    deadlineS: (allS) => 60 + allS,
  },
  maintenance: {
    kinds: ["pair"],
    command: "maintenance",
    help: "stop (on) or resume (off) monitoring, for work on Pacemaker or Corosync",
    title: (name) => `Maintenance of ${name}`,
    modes: ["on", "off"],
    event: ["change the maintenance mode of", "changed the maintenance mode of"],
    menu: {
      label: "Maintenance mode",
      icon: "wrench",
      modes: { on: "Enter maintenance mode", off: "Exit maintenance mode" },
    },
    worksWithout: "monitoring",
    deadlineS: (allS, mode) => 60 + (mode === "off" ? allS : 0),
  },
  revert: {
    kinds: ["pair"],
    command: "revert",
    help: "undo manual changes (see: bulkhead mscs drift)",
    title: (name) => `Revert ${name}`,
    event: ["revert the manual changes to", "reverted the manual changes to"],
    menu: { label: "Revert to fleet file", icon: "undo" },
    worksWithout: "monitoring",
    deadlineS: (allS) => 60 + allS,
  },
} as const satisfies Record<string, CommandSpec>;

export type MscsVerb = keyof typeof commandSpecs;

export const mscsVerbs = Object.keys(commandSpecs) as [MscsVerb, ...MscsVerb[]];

export function pairCommandSpec(verb: MscsVerb): CommandSpec {
  return commandSpecs[verb];
}

export function pairCommandLabel(verb: MscsVerb, mode: string | null): string {
  const { label, modes } = pairCommandSpec(verb).menu;
  return modes?.[mode ?? ""] ?? label;
}

/** The name of a command's target in messages. For a group, it is the ID of its service. */
export function targetName(pair: string, { kind, name }: { kind: MscsObjectKind; name: string }): string {
  return kind === "group" ? serviceId(pair, name) : name;
}

export type VerbFor<Kind extends MscsObjectKind> = {
  [Verb in MscsVerb]: Kind extends (typeof commandSpecs)[Verb]["kinds"][number] ? Verb : never;
}[MscsVerb];

export function verbsFor<Kind extends MscsObjectKind>(kind: Kind): VerbFor<Kind>[] {
  return mscsVerbs.filter((verb): verb is VerbFor<Kind> => pairCommandSpec(verb).kinds.includes(kind));
}

/** Whether the command can move or restart a group, so that its clients are paused first. */
export function closesConnections(verb: MscsVerb): boolean {
  return ["move", "moveBack", "restart", "pause", "resume"].includes(verb);
}
