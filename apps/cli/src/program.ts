/** Every command of `bulkhead`, with the options that all of them take. */

import { installedVersion } from "@bulkhead/controller/places";
import { Command, Help, Option } from "commander";
import { addAlerts } from "./commands/alerts.ts";
import { addAudit } from "./commands/audit.ts";
import { addControllers } from "./commands/controllers.ts";
import { addCredentials } from "./commands/credentials.ts";
import { addIncidents } from "./commands/incidents.ts";
import { addLab } from "./commands/lab.ts";
import { addLogin } from "./commands/login.ts";
import { addMscs } from "./commands/mscs.ts";
import { addNodes } from "./commands/nodes.ts";
import { addPlan } from "./commands/plan.ts";
import { addRevisions } from "./commands/revisions.ts";
import { addSecrets } from "./commands/secrets.ts";
import { addServer } from "./commands/server.ts";
import { addUsers } from "./commands/users.ts";
import { addWlbs } from "./commands/wlbs.ts";
import { addWork } from "./commands/work.ts";
import type { GlobalOptions } from "./connect.ts";
import { labDataDir, usualDataDir } from "./data-dirs.ts";
import type { Session } from "./session.ts";
import { write } from "./terminal.ts";

const defaultData = process.env.BULKHEAD_DATA ?? usualDataDir();

/** If `firstWord` names a command, the others are not prepared. */
export function build(session: Session, firstWord?: string): Command {
  const program = new Command("bulkhead")
    .description("Fleet controller for WLBS front hosts and MSCS back-end pairs")
    .enablePositionalOptions()
    .configureOutput({ writeOut: write, writeErr: (text) => write(text, "stderr") })
    .configureHelp({ optionDescription })
    // The nearest word may be a dangerous one: whoever types "wlbs show" must not be led to "wlbs stop".
    .showSuggestionAfterError(false)
    .exitOverride()
    .version(installedVersion ?? "checkout");
  program.hook("preAction", (_program, action) => session.configure(globalOptions(action)));
  let named: Command | undefined;
  for (const add of [
    addLogin,
    addNodes,
    addPlan,
    addRevisions,
    addSecrets,
    addWlbs,
    addMscs,
    addIncidents,
    addAlerts,
    addWork,
    addAudit,
    addUsers,
    addCredentials,
    addControllers,
    addServer,
    addLab,
  ]) {
    add(program, session);
    named = program.commands.find((command) => command.name() === firstWord);
    if (named) break;
  }
  for (const command of named ? [program, ...every(named)] : every(program)) {
    command.exitOverride().showHelpAfterError(whereToLook(command));
    for (const option of globals()) {
      if (command === program) command.addOption(option);
      else if (!isWrapper(command)) command.addOption(option.hideHelp());
    }
  }
  return program;
}

/** That a switch is off unless it is given goes without saying. */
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
  new Option("--url <url>", "a controller elsewhere"),
  new Option("--token-file <file>", "file with an API token (or the environment variable BULKHEAD_TOKEN)"),
  new Option("--json", "print JSON"),
];

function whereToLook(command: Command): string {
  const words = [];
  for (let at: Command | null = command; at !== null; at = at.parent) words.unshift(at.name());
  const verbs = command.commands.map((one) => one.name()).join(", ");
  return verbs === ""
    ? `(See ${words.join(" ")} --help)`
    : `(There are: ${verbs}. See ${words.join(" ")} --help)`;
}

/** They may stand anywhere: bulkhead wlbs query --json. What stands last counts. */
function globalOptions(action: Command): GlobalOptions {
  const given = [];
  for (let at: Command | null = action; at !== null; at = at.parent)
    given.unshift(at.opts<Partial<GlobalOptions>>());
  const isUsualData = !process.env.BULKHEAD_DATA && given.every(({ data }) => data === undefined);
  const isOfLab = [action, action.parent].some((command) => command?.name() === "lab");
  const data = isUsualData && isOfLab ? labDataDir() : defaultData;
  return Object.assign({ data, isUsualData, json: false }, ...given) as GlobalOptions;
}

/** What stands behind the name of such a command belongs to another program. */
function isWrapper(command: Command): boolean {
  return command.name() === "server" || (command.parent?.name() === "lab" && command.name() === "exec");
}

function every(command: Command): Command[] {
  return [command, ...command.commands.flatMap(every)];
}
