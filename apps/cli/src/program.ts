/** Registers all `bulkhead` commands and the global options. */

import { productVersion } from "@bulkhead/controller/paths";
import { refuseOptionsAsValues } from "@bulkhead/runtime/user-input";
import { Command, Help, Option } from "commander";
import { addAlerts } from "./commands/alerts.ts";
import { addAudit } from "./commands/audit.ts";
import { addAvailability } from "./commands/availability.ts";
import { addCompletion } from "./commands/completion.ts";
import { addControllers } from "./commands/controllers.ts";
import { addCredentials } from "./commands/credentials.ts";
import { addDatabase } from "./commands/database.ts";
import { addDeployments } from "./commands/deployments.ts";
import { addDoctor } from "./commands/doctor.ts";
import { addDrill } from "./commands/drill.ts";
import { addIdentity } from "./commands/identity.ts";
import { addImport } from "./commands/import.ts";
import { addIncidents } from "./commands/incidents.ts";
import { addInit } from "./commands/init.ts";
import { addJobs } from "./commands/jobs.ts";
import { addLab } from "./commands/lab.ts";
import { addLogin } from "./commands/login.ts";
import { addMaintenance } from "./commands/maintenance.ts";
import { addMove } from "./commands/move.ts";
import { addMscs } from "./commands/mscs.ts";
import { addNodes } from "./commands/nodes.ts";
import { addNodesLogs } from "./commands/nodes-logs.ts";
import { addPatch } from "./commands/patch.ts";
import { addPlan } from "./commands/plan.ts";
import { addProblems } from "./commands/problems.ts";
import { addRelease } from "./commands/release.ts";
import { addRestart } from "./commands/restart.ts";
import { addRevisions } from "./commands/revisions.ts";
import { addSecrets } from "./commands/secrets.ts";
import { addServer } from "./commands/server.ts";
import { addShow } from "./commands/show.ts";
import { addStatus } from "./commands/status.ts";
import { addSupportBundle } from "./commands/support-bundle.ts";
import { addUsers } from "./commands/users.ts";
import { addWlbs } from "./commands/wlbs.ts";
import type { GlobalOptions } from "./connect.ts";
import { detectDataDir, labDataDir } from "./data-dirs.ts";
import { groupCommands, shortCommandList } from "./help-groups.ts";
import { acceptListWord } from "./list-word.ts";
import { commandPath } from "./name-arguments.ts";
import type { Session } from "./session.ts";
import { addUsageHints } from "./suggestions.ts";
import { fitted, write } from "./terminal.ts";

const defaultData = process.env.BULKHEAD_DATA ?? detectDataDir();

export const namesHelp = [
  "Full names look like data/sql, data/sql/ip or web/web-1.",
  "A colon works like a slash, and case doesn't matter.",
  "A short name (sql, sql/ip, web-1) or an IP address works if it is unique.",
  "If a node has the name of a cluster or pair, write node/NAME.",
];

/** If `firstWord` names a command, setup of the other commands is skipped. */
export function buildProgram(session: Session, firstWord?: string): Command {
  const program = new Command("bulkhead")
    .description("Fleet controller for WLBS front hosts and MSCS back-end pairs")
    .enablePositionalOptions()
    .configureOutput({ writeOut: write, writeErr: (text) => write(fitted(text, "stderr"), "stderr") })
    .configureHelp({ optionDescription, ...shortCommandList })
    .addHelpText("after", `\nNames:\n${namesHelp.map((line) => `  ${line}`).join("\n")}`)
    .exitOverride()
    .version(productVersion());
  program.hook("preAction", (_program, action) => session.configure(globalOptions(action)));
  let named: Command | undefined;
  for (const add of [
    addLogin,
    addIdentity,
    addStatus,
    addShow,
    addMove,
    addRestart,
    addNodesLogs,
    addDatabase,
    addNodes,
    addInit,
    addPlan,
    addDeployments,
    addRevisions,
    addJobs,
    addPatch,
    addRelease,
    addDrill,
    addSecrets,
    addWlbs,
    addMscs,
    addImport,
    addProblems,
    addDoctor,
    addAvailability,
    addIncidents,
    addAlerts,
    addMaintenance,
    addAudit,
    addUsers,
    addCredentials,
    addControllers,
    addSupportBundle,
    addServer,
    addLab,
    addCompletion,
  ]) {
    add(program, session);
    named = program.commands.find((command) => command.name() === firstWord);
    if (named) break;
  }
  for (const command of named ? [program, ...allCommands(named)] : allCommands(program)) {
    groupCommands(command);
    acceptListWord(command);
    command.exitOverride().showHelpAfterError(helpHint(command));
    addUsageHints(command, () => buildProgram(session).commands);
    for (const option of globals()) {
      if (command === program) command.addOption(option);
      else if (!passesArgumentsThrough(command)) command.addOption(option.hideHelp());
    }
  }
  refuseOptionsAsValues(program);
  return program;
}

/** Omits "default: false" and "default: []" from the help text. */
function optionDescription(option: Option): string {
  return new Help()
    .optionDescription(option)
    .replace(/,? ?\(?default: (false|\[\])\)/, (rest) => (rest.startsWith(",") ? ")" : ""));
}

const globals = () => [
  new Option(
    "--data <dir>",
    `data directory of the local controller (or BULKHEAD_DATA; default ${defaultData})`,
  ),
  new Option("--url <url>", "URL of a remote controller"),
  new Option("--token-file <file>", "file containing an API token (or set BULKHEAD_TOKEN)"),
  new Option("--json", "print JSON"),
];

function helpHint(command: Command): string {
  const words = ["bulkhead", ...commandPath(command)];
  const verbs = command
    .createHelp()
    .visibleCommands(command)
    .map((one) => one.name())
    .filter((name) => name !== "help")
    .join(", ");
  return verbs === "" || command.parent === null
    ? `(See ${words.join(" ")} --help)`
    : `(Available commands: ${verbs}. See ${words.join(" ")} --help)`;
}

/** Global options can appear anywhere, as in `bulkhead wlbs query --json`. The last occurrence wins. */
export function globalOptions(action: Command): GlobalOptions {
  const given = [];
  for (let at: Command | null = action; at !== null; at = at.parent)
    given.unshift(at.opts<Partial<GlobalOptions>>());
  const isDefaultData = !process.env.BULKHEAD_DATA && given.every(({ data }) => data === undefined);
  const isLabCommand = [action, action.parent].some((command) => command?.name() === "lab");
  const data = isDefaultData && isLabCommand ? labDataDir() : defaultData;
  return Object.assign({ data, isDefaultData, json: false }, ...given) as GlobalOptions;
}

/** Whether the command passes its remaining arguments to another program. */
function passesArgumentsThrough(command: Command): boolean {
  return command.name() === "server" || (command.parent?.name() === "lab" && command.name() === "exec");
}

function allCommands(command: Command): Command[] {
  return [command, ...command.commands.flatMap(allCommands)];
}
