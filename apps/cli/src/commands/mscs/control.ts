/** Commands for pairs, nodes, groups and resources. They wait for completion unless --no-wait is given. */

import { closesConnections, type MscsVerb, mscsVerbs, pairCommandSpec } from "@bulkhead/core/fields";
import { type LongTransactionChoice, longTransactionChoices } from "@bulkhead/core/fleet";
import { Argument, type Command, Option } from "commander";
import { confirmOutage } from "../../confirm-outage.ts";
import { parseDuration } from "../../option-values.ts";
import { printReport } from "../../output.ts";
import type { Session } from "../../session.ts";
import { fitted, writeLine } from "../../terminal.ts";
import { objectSyntax, type PairObject, parseObject } from "./object-argument.ts";
import { commandText, resultText, waitForOperation } from "./wait.ts";

export interface CommandOptions {
  wait: boolean;
  deadline?: number;
  yes?: boolean;
  to?: string;
  drain?: boolean;
  failback?: string;
  longTransactions?: LongTransactionChoice;
}

export function addControlCommands(mscs: Command, session: Session): void {
  for (const verb of mscsVerbs) {
    const { kinds, command: name, help } = pairCommandSpec(verb);
    const syntax = kinds.map((kind) => objectSyntax[kind].form.toLowerCase()).join("|");
    addVerb(mscs.command(name).description(help).argument(`<${syntax}>`), session, verb);
  }
}

/** Adds the verb's options and action to a command whose first argument is the target. */
export function addVerb(command: Command, session: Session, verb: MscsVerb): void {
  const { kinds, confirm, toHelp } = pairCommandSpec(verb);
  if (verb === "maintenance") command.addArgument(new Argument("<on|off>").choices(["on", "off"]));
  if (toHelp) command.option("--to <node>", toHelp);
  if (verb === "pause") command.option("--drain", "move the node's groups to the other node first");
  if (verb === "resume")
    command.addOption(
      new Option("--failback <mode>", "whether to move the node's groups back")
        .choices(["none", "immediate", "policy"])
        .default("none"),
    );
  if (confirm !== undefined || closesConnections(verb))
    command.option("--yes", confirm ?? "continue despite warnings, for example that the move loses data");
  if (closesConnections(verb))
    command.addOption(
      new Option("--long-transactions <choice>", "what to do if one outlasts the pause of PgBouncer").choices(
        longTransactionChoices,
      ),
    );
  command
    .addOption(new Option("--deadline <time>", "time limit, for example 30s or 5m").argParser(parseDuration))
    .option("--no-wait", "return as soon as the operation has started")
    .action((name: string, ...rest: unknown[]) => {
      const target = parseObject(name, kinds);
      const mode = verb === "maintenance" ? String(rest[0]) : undefined;
      const given = rest[verb === "maintenance" ? 1 : 0] as CommandOptions;
      return runCommand(session, verb, { target, mode: mode ?? commandMode(verb, given), given });
    });
}

type Mode = "keep" | "drain" | "none" | "immediate" | "policy" | "on" | "off";

function commandMode(verb: MscsVerb, { drain, failback }: CommandOptions): string | null {
  if (verb === "pause") return drain === true ? "drain" : "keep";
  return verb === "resume" ? (failback ?? "none") : null;
}

export async function runCommand(
  session: Session,
  verb: MscsVerb,
  { target, mode, given }: { target: PairObject; mode: string | null; given: CommandOptions },
): Promise<void> {
  const { cluster, object } = target;
  const order = {
    verb,
    object,
    to: given.to ?? null,
    mode: mode as Mode | null,
    deadlineS: given.deadline ?? null,
  };
  const { yes = false, longTransactions } = given;
  let shown: string[] = [];
  const warningsOf = async (confirm: boolean) =>
    (shown = await session.api().mscs.warnings.query({ cluster, order, confirm }));
  const mayWarn = pairCommandSpec(verb).stopsServing || closesConnections(verb);
  const confirm = mayWarn ? await confirmOutage(session, yes, warningsOf) : yes;
  const started = await session.api().mscs.command.mutate({ cluster, order, confirm, longTransactions });
  for (const warning of started.warnings ?? [])
    if (!shown.includes(warning)) writeLine(`Warning: ${warning}`, "stderr");
  const printLine = (line: string) => void (session.json() || writeLine(fitted(line)));
  const operation = given.wait
    ? await waitForOperation(session.api(), { cluster, started }, printLine)
    : started;
  const isDetached = !given.wait && operation.state === "running";
  printReport(session.json(), operation, (value) =>
    isDetached
      ? `${commandText(order, cluster)}: started on ${value.node}, ${value.message}`
      : resultText(value, cluster),
  );
  if (!isDetached && operation.state !== "done") process.exitCode = 1;
}
