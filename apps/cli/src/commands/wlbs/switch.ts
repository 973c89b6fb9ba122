/** `bulkhead wlbs switch` and `switch-back`: hand a cluster's virtual IPs over from keepalived, and back. */
import { escapeControls } from "@bulkhead/core/fleet";
import type { SwitchPlan, SwitchTarget } from "@bulkhead/core/wlbs";
import type { Command } from "commander";
import { Failure } from "../../failure.ts";
import { print, refusalText } from "../../output.ts";
import { confirmYes, isInteractive } from "../../prompt.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";

interface Options {
  yes?: boolean;
  dryRun?: boolean;
  force?: boolean;
}

export function addSwitchCommands(wlbs: Command, session: Session): void {
  const add = (name: string, to: SwitchTarget): Command =>
    wlbs
      .command(name)
      .argument("<cluster>")
      .option("--dry-run", "only show the steps")
      .option("--yes", "do not ask for confirmation")
      .action((cluster: string, options: Options) => runSwitch(session, { cluster, to }, options));
  add("switch", "cluster")
    .description("take a cluster's virtual IPs over from keepalived; undone if the cluster does not serve")
    .option("--force", "stop keepalived even if it also has addresses that the cluster does not take over");
  add("switch-back", "keepalived").description("give a cluster's virtual IPs back to keepalived");
}

async function runSwitch(
  session: Session,
  target: { cluster: string; to: SwitchTarget },
  { yes, dryRun, force = false }: Options,
): Promise<void> {
  const { clusters } = session.api();
  const plan = await clusters.planSwitch.query({ ...target, force });
  if (plan.refusals.length > 0) process.exitCode = 1;
  if (plan.refusals.length > 0 || dryRun) return print(session.json(), plan, planText);
  if (!session.json()) writeLine(`${planText(plan)}\n`);
  if (!yes && !isInteractive())
    throw new Failure("Nothing was changed. To switch without being asked, add --yes.");
  if (!yes && !(await confirmYes('Switch? Type "yes":'))) throw new Failure("Nothing was changed.");
  if (!session.json()) writeLine("Switching. This takes up to a minute, and continues if you press Ctrl-C.");
  const result = await clusters.switch.mutate({ ...target, force, confirm: true, nodes: plan.nodes });
  print(session.json(), result, ({ message, warnings }) =>
    [message, ...warnings].map((line) => escapeControls(line)).join("\n"),
  );
  if (result.state !== "switched") process.exitCode = 1;
}

function planText({ cluster, to, steps, warnings, refusals }: SwitchPlan): string {
  if (refusals.length > 0) return refusals.map(refusalText).join("\n");
  const lines = [
    to === "cluster" ? `Switch from keepalived to ${cluster}:` : `Switch from ${cluster} back to keepalived:`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    "If a step fails, the switch is undone.",
    ...warnings.map((warning) => `Warning: ${warning}`),
  ];
  return lines.map((line) => escapeControls(line)).join("\n");
}
