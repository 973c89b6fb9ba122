/** The single definition of all WLBS host commands. The wire format, the API, both CLIs and the console's menus are derived from it. */

interface Command {
  /** The command's target. `policy` is the policy on the host's disk, and `rule` selects port rules by address and port. */
  about: "host" | "policy" | "rule" | "address" | "packet";
  /** The help text for `bulkhead wlbs VERB CLUSTER[:HOST]` and `bulkhead-agent wlbs VERB`. */
  help: string;
  /** For a command, the words before its target, as in "Stop web-2". For a query, its menu entry. */
  title: string;
  /** Afterward, the host takes no new clients of the selected rules. */
  stopsServing?: true;
  /** The effect on clients if the command runs on all hosts at once, which requires confirmation. */
  leavesNobody?: string;
}

/** Commands that change state. */
const actions = {
  start: { about: "host", help: "join the cluster and serve clients; cancels a drain", title: "Start" },
  drainstop: {
    about: "host",
    help: "stop accepting new connections, and stop once the last one closes",
    title: "Drain and stop",
    stopsServing: true,
    leavesNobody: "Open connections can finish, but no host accepts new ones until you start one.",
  },
  stop: {
    about: "host",
    help: "leave the cluster immediately, dropping open connections",
    title: "Stop",
    stopsServing: true,
    leavesNobody: "All connections to the virtual IPs are dropped, and no host answers until you start one.",
  },
  suspend: {
    about: "host",
    help: "stop, and then accept only query and resume",
    title: "Suspend",
    stopsServing: true,
    leavesNobody:
      "All connections to the virtual IPs are dropped, and no host answers until you resume and start one.",
  },
  resume: { about: "host", help: "accept commands again; does not start the host", title: "Resume" },
  reload: {
    about: "policy",
    help: "verify the signed policy on the host's disk and apply it again",
    title: "Reload policy of",
  },
  enable: { about: "rule", help: "accept new connections on port rules again", title: "Enable" },
  drain: {
    about: "rule",
    help: "stop accepting new connections on port rules; open ones continue",
    title: "Drain",
    stopsServing: true,
  },
  disable: {
    about: "rule",
    help: "block port rules immediately, dropping their connections",
    title: "Disable",
    stopsServing: true,
  },
} as const satisfies Record<string, Command>;

const queries = {
  query: { about: "host", help: "state of a cluster and its members", title: "State and members" },
  display: {
    about: "host",
    help: "parameters, port rules, state, problems and recent convergences",
    title: "All details",
  },
  params: {
    about: "host",
    help: "the parameters that the host is using, which may differ from the fleet file",
    title: "Current parameters",
  },
  counters: {
    about: "host",
    help: "packets and bytes counted by the kernel, by port rule and virtual IP",
    title: "Kernel counters",
  },
  queryport: {
    about: "rule",
    help: "state, probe, connections and packets of port rules",
    title: "State of all port rules",
  },
  ip2mac: {
    about: "address",
    help: "cluster MACs of an address in every delivery mode",
    title: "Cluster MACs of an address",
  },
  filter: { about: "packet", help: "which host would accept this packet, and why", title: "Client lookup" },
} as const satisfies Record<string, Command>;

const commands = { ...actions, ...queries };

type Commands = typeof commands;
type VerbAbout<Verb extends WlbsVerb, What extends Command["about"]> = {
  [Each in Verb]: Commands[Each]["about"] extends What ? Each : never;
}[Verb];

export type WlbsVerb = keyof Commands;
export type WlbsActionVerb = keyof typeof actions;
export type HostVerb = VerbAbout<WlbsActionVerb, "host">;
export type RuleVerb = VerbAbout<WlbsActionVerb, "rule">;
/** Queries that hosts answer with multi-line text. `ip2mac` and `filter` have their own response formats. */
export type WlbsQueryVerb = VerbAbout<keyof typeof queries, "host" | "rule">;

export const wlbsVerbs = Object.keys(commands) as WlbsVerb[];
export const wlbsActionVerbs = Object.keys(actions) as WlbsActionVerb[];
export const hostVerbs = wlbsActionVerbs.filter((verb): verb is HostVerb => commands[verb].about === "host");
export const ruleVerbs = wlbsActionVerbs.filter((verb): verb is RuleVerb => commands[verb].about === "rule");
export const wlbsQueryVerbs = wlbsVerbs.filter(
  (verb): verb is WlbsQueryVerb => verb in queries && ["host", "rule"].includes(commands[verb].about),
);

export function wlbsCommand(verb: WlbsVerb): Command {
  return commands[verb];
}
