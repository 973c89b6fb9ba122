/** Groups the commands by task in the help and the reference, with the daily ones first. */
import type { Command } from "commander";

type Groups = Record<string, string>;

/** A command that is not listed here goes to the last group. */
const groupsByParent = new Map<string, Groups>(
  Object.entries<Groups>({
    bulkhead: {
      "Daily work": "status show problems incidents logs restart move release database maintain silence",
      "Change the fleet": "init plan apply export deployments history restore secrets import schema",
      "Machines and jobs": "nodes patch jobs",
      "Readiness and reports": "doctor drill availability audit support-bundle",
      "Users and notifications": "login logout whoami users credentials alerts",
      "Advanced control of one tier": "wlbs mscs",
      Setup: "server controllers lab completion version",
    },
    wlbs: {
      "Show a cluster": "query findings history",
      "Control port rules": "enable drain disable set-unit",
      "Control hosts (advanced; usually, run bulkhead maintain)":
        "start drainstop stop suspend resume reload",
      Diagnose: "heartbeats display params counters queryport filter ip2mac",
      "Keys and migration": "rotate-key switch switch-back",
    },
    mscs: {
      "Show a pair": "show groups history",
      "Control groups and resources": "move move-back online offline restart clear",
      "Test a pair": "what-if validate validations fail",
      "Pause (advanced; usually, run bulkhead maintain or bulkhead silence)": "pause resume maintenance",
      "Existing pairs and resource agents": "foreign adopt agents",
      Recover: "drift revert confirm-off",
    },
  }),
);

export function groupCommands(parent: Command): void {
  const groups = Object.entries(groupsByParent.get(parent.name()) ?? {});
  const [last] = groups.at(-1) ?? [];
  if (last === undefined) return;
  const order = groups.flatMap(([, names]) => names.split(" "));
  const rank = (command: Command): number =>
    order.includes(command.name()) ? order.indexOf(command.name()) : order.length;
  // Commander lists groups and commands in the order of this array.
  (parent.commands as Command[]).sort((a, b) => rank(a) - rank(b));
  for (const command of parent.commands) {
    const [heading = last] = groups.find(([, names]) => names.split(" ").includes(command.name())) ?? [];
    command.helpGroup(`${heading}:`);
  }
  parent.commandsGroup(`${last}:`).helpCommand("help [command]", "show the help of a command");
}

/** Options and exit codes are left to the command's own help. */
export const shortCommandList = {
  subcommandTerm: (command: Command): string =>
    `${command.name()} ${command
      .usage()
      .replace(/\[(options|command)\] ?/g, "")
      .replace(/<pair[^>]*\|[^>]*>/, "<name>")}`.trim(),
  subcommandDescription: (command: Command): string => command.description().replace(/; exits .*/, ""),
};
