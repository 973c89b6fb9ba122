/**
 * `bulkhead-agent`: the composition root and command line on a node. systemd starts `run`; the other commands are
 * for admins. No command takes a secret as an argument.
 */

import { writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { wlbsCommand } from "@bulkhead/core/fields";
import { errorText, escapeControls, type MachineRole, machineRoleNames } from "@bulkhead/core/fleet";
import type { CommandResult } from "@bulkhead/protocol";
import { requestLocalServer, runCommand, runOutsideSandbox, systemClock } from "@bulkhead/runtime";
import { readLimited, refuseOptionsAsValues } from "@bulkhead/runtime/user-input";
import { Argument, Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { loadConfig } from "./base/config.ts";
import { loadIdentity } from "./base/identity.ts";
import { nodePaths } from "./base/paths.ts";
import { loadRole } from "./base/role.ts";
import { write, writeLine } from "./base/terminal.ts";
import { agentVersion, releaseOf } from "./base/version.ts";
import { yesOption } from "./commands/confirm-outage.ts";
import { addFirewallCommand } from "./commands/firewall-command.ts";
import { type AskOptions, ask, exitCodes } from "./commands/local-client.ts";
import { addMscsCommands } from "./commands/mscs-commands.ts";
import { drainForShutdown } from "./commands/shutdown-drain.ts";
import { withCloseHints } from "./commands/usage-hints.ts";
import { addWlbsCommands, withWarnings } from "./commands/wlbs-commands.ts";
import { runDaemon } from "./daemon/run-daemon.ts";
import { check } from "./enrollment/check.ts";
import { enroll } from "./enrollment/enroll.ts";
import { checkEnrollment, isEnrolled } from "./enrollment/enrollment-status.ts";
import { nextStep } from "./enrollment/next-step.ts";
import { prepare } from "./enrollment/prepare.ts";
import { saveProxySettings } from "./enrollment/proxy-settings.ts";
import { uninstall } from "./enrollment/uninstall.ts";
import { announceUninstall } from "./link/identify-controller.ts";
import { lowDiskReader, readMounts } from "./machine/disks.ts";
import { outdatedServerReader } from "./machine/outdated-servers.ts";
import { platformReader } from "./machine/platform.ts";
import { stalledDiskReader } from "./machine/stalled-disks.ts";
import { createSystemReader } from "./machine/system.ts";
import { systemFactsReader } from "./machine/system-facts.ts";
import { runSystemctl } from "./machine/systemctl.ts";
import { loaders } from "./modules/service-modules.ts";
import { runUpdate } from "./patch/run-update.ts";
import { type AgentHealth, changeRelease } from "./update/change-release.ts";
import { lastFailure } from "./update/failed-updates.ts";

const paths = nodePaths(process.env.BULKHEAD_ROOT ?? "/");
const environment = process.env;
const release = releaseOf(fileURLToPath(import.meta.url));
const facts = systemFactsReader({
  root: paths.root,
  clock: systemClock,
  run: runCommand,
  readPlatform: platformReader(paths.root, runCommand),
});
const system = createSystemReader({
  machineIdPath: paths.machineId,
  agentVersion,
  release,
  rolePath: paths.role,
  installedPath: paths.installedVersion,
  settingsPath: paths.activeSettings,
  failedUpdate: () => lastFailure(paths.failedUpdate, release),
  facts,
  ...(paths.root === "/" && {
    lowDisks: lowDiskReader(systemClock),
    stalledDisks: stalledDiskReader(systemClock, readMounts),
    outdatedServers: outdatedServerReader(systemClock, runOutsideSandbox),
  }),
  run: runCommand,
});

interface EnrolOptions {
  controller: string;
  tokenFile?: string;
  name?: string;
  dryRun?: boolean;
  nextStepFile?: string;
}

const program = new Command("bulkhead-agent")
  .description("The Bulkhead agent for this node.")
  .version(agentVersion)
  .configureOutput({
    writeOut: write,
    writeErr: (text) => write(text, "stderr"),
    outputError: (text, print) => print(withCloseHints(text)),
  })
  .exitOverride();

program
  .command("enrol")
  .description("enroll this node with a token from --token-file or standard input")
  .requiredOption("--controller <url>", "controller address, for example https://bulkhead.example")
  .option("--token-file <file>", "file containing only the token")
  .option("--name <name>", "name of the node, if the token has none (default: the short host name)")
  .option("--dry-run", "only check that the controller would accept the token and this machine")
  .addOption(
    new Option("--next-step-file <file>", "where the install script finds its last lines").hideHelp(),
  )
  .action(async (options: EnrolOptions) => {
    const { controller: controllerUrl, tokenFile, name, dryRun: isTrial, nextStepFile } = options;
    const token = readLimited(tokenFile ?? 0);
    const answer = await enroll({ controllerUrl, token, name, isTrial, paths, system, environment });
    if (!answer.ok) return fail(answer.problem);
    if (isTrial) return writeLine(`The token is valid. This machine will be node ${answer.value.node}.`);
    writeLine(`This machine is enrolled as node ${answer.value.node}.`);
    saveProxy();
    if (nextStepFile)
      writeFileSync(nextStepFile, `${escapeControls(nextStep(answer.value, loadRole(paths.role)), "\n")}\n`);
  });

program
  .command("enrolled")
  .description(
    "exit with code 0 if this node is enrolled (given a token: with the controller that issued it)",
  )
  .option("--token-file <file>", "file containing a token")
  .option("--controller <url>", "also check with the controller at this address, and use it from now on")
  .action(async ({ tokenFile, controller }: { tokenFile?: string; controller?: string }) => {
    const token = tokenFile === undefined ? null : readLimited(tokenFile);
    if (controller === undefined) {
      process.exitCode = isEnrolled(paths.identity, token) ? 0 : 1;
      return;
    }
    const enrollment = await checkEnrollment({ controllerUrl: controller, token, paths, environment });
    if (enrollment.message !== null) writeLine(enrollment.message);
    if (enrollment.isEnrolled) saveProxy();
    process.exitCode = enrollment.isEnrolled ? 0 : 1;
  });

program
  .command("prepare")
  .description("install the packages and open the ports that a role needs")
  .addArgument(new Argument("<role>").choices(machineRoleNames))
  .option("--yes", "do not ask")
  .option("--controller <url>", "also open this address's port, if the controller runs on this machine")
  .action((role: MachineRole, options: { yes?: boolean; controller?: string }) =>
    prepare(role, { ...options, paths, system }),
  );

program
  .command("run")
  .description("run the agent (started by systemd)")
  .action(() => runDaemon({ mainUrl: import.meta.url, paths, system, facts }));

for (const verb of ["query", "start", "stop", "drainstop", "status"] as const) {
  const added = program
    .command(verb)
    .description(
      verb === "status"
        ? "show this node's service, policy, connection and warnings"
        : wlbsCommand(verb).help,
    )
    .action((options: AskOptions) =>
      ask(paths.socket, { verb }, verb === "status" ? {} : withWarnings(options, verb)),
    );
  if (verb !== "status" && wlbsCommand(verb).stopsServing) added.option(...yesOption);
}

addWlbsCommands(program, paths.socket);
addMscsCommands(program, paths.socket);
addFirewallCommand(program, paths.socket);

program
  .command("apply <file>")
  .description("apply a signed bundle from a file when the controller is unreachable")
  .action((file: string) => ask(paths.socket, { verb: "apply", bundle: readLimited(file) }));

program
  .command("check")
  .description("check the controller connection and this machine's prerequisites")
  .option("--brief", "omit the packages and the firewall")
  .action(async ({ brief }: { brief?: boolean }) => {
    const { isLinked, lines } = await check(paths, brief);
    writeLine(lines.join("\n"));
    process.exitCode = isLinked ? exitCodes.done : exitCodes.failed;
  });

program
  .command("uninstall")
  .description("remove the agent and everything it installed; refused while the node is in a cluster")
  .option("--force", "leave the cluster first; use this if there is no controller")
  .action(async ({ force = false }: { force?: boolean }) => {
    const identity = loadIdentity(paths.identity);
    const config = loadConfig(paths.config);
    const { loadModule, loadDatabases } = loaders(import.meta.url);
    const removed = await uninstall({ paths, isForced: force, loadModule, loadDatabases });
    if (!removed.ok) return fail(removed.problem);
    writeLine(["Removed:", ...removed.value.map((path) => `  ${path}`)].join("\n"));
    if (identity.ok && config.ok)
      await announceUninstall(config.value.controllers, identity.value, environment);
    if (identity.ok) writeLine(`Now revoke node ${identity.value.node} in the console, under Machines.`);
  });

program
  .command("change-release <version> <sha256>", { hidden: true })
  .description("switch to a downloaded release; the agent runs this during an update from the controller")
  .action(async (version: string, sha256: string) => {
    const problem = await changeRelease({
      release: { version, sha256 },
      paths,
      restart: async () => {
        await runSystemctl("restart", "bulkhead-agent");
      },
      readHealth,
    });
    if (problem !== null) return fail(`Rolled back to the previous release: ${problem}.`);
    writeLine(`Release ${version} is running.`);
  });

program
  .command("shutdown-drain", { hidden: true })
  .description("drain this host until its next boot; bulkhead-drain.service runs this at shutdown")
  .action(() => drainForShutdown(paths.socket, environment.BULKHEAD_SHUTDOWN_DRAIN));

program
  .command("run-update <id>", { hidden: true })
  .description("run an update that the agent has recorded; the agent starts this during a patch run")
  .action((id: string) => {
    // Stay until the package manager has exited, to keep its output open and record its result.
    const stop = new AbortController();
    process.on("SIGTERM", () => stop.abort());
    return runUpdate(paths, id, { signal: stop.signal });
  });

async function readHealth(): Promise<AgentHealth | null> {
  const status = requestLocalServer(paths.socket, { verb: "status" }, { timeoutMs: 5_000 });
  return status.then(
    (answer) => ((answer as CommandResult).data ?? null) as AgentHealth | null,
    () => null,
  );
}

function saveProxy(): void {
  if (saveProxySettings(paths.environment, environment))
    writeLine(`The agent will use the current proxy settings. They are saved in ${paths.environment}.`);
}

function fail(problem: string, exitCode: number = exitCodes.failed): void {
  writeLine(`bulkhead-agent: ${problem}`, "stderr");
  process.exitCode = exitCode;
}

// Exit as if by SIGPIPE when the reader closes the pipe, for example with "| head".
process.stdout.on("error", () => process.exit(141));

refuseOptionsAsValues(program);
program.parseAsync().catch((error: unknown) => {
  if (error instanceof InvalidArgumentError) fail(error.message, exitCodes.usage);
  // Commander has already printed its error message or the requested help.
  else if (error instanceof CommanderError) process.exitCode = error.exitCode === 0 ? 0 : exitCodes.usage;
  else fail(errorText(error));
});
