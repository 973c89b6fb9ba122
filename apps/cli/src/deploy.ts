/** Deploys a plan and waits for the result. Removals are listed and confirmed before anything is sent. */

import { setTimeout as pause } from "node:timers/promises";
import type { DeploymentView, PlanView } from "@bulkhead/api";
import { formatList, howToFix, shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { type Command, Option } from "commander";
import type { Api } from "./connect.ts";
import { deploymentText } from "./deployment-text.ts";
import { Failure, httpStatusOf } from "./failure.ts";
import { printReport } from "./output.ts";
import { planText, printRemovals, removalNames } from "./plan-text.ts";
import { confirmYes, isInteractive } from "./prompt.ts";
import type { Session } from "./session.ts";
import { writeLine } from "./terminal.ts";

/** How long to keep polling through a controller restart or takeover, which a deployment survives. */
const takeoverMs = 30_000;

export interface DeployOptions {
  wait: boolean;
  yes: boolean;
  rollback: boolean;
  comment?: string;
  override: "R32"[];
  /** Called after the plan has been shown. Rejects to stop. */
  confirm?: () => Promise<void>;
}

/** The options of every command that starts a deployment. */
export function addDeployOptions(command: Command): Command {
  return command
    .option("-m, --comment <text>", "why you are deploying this, shown in the list of deployments")
    .option("--no-rollback", "keep the change even if a service stops working")
    .option("--no-wait", "do not wait for the result")
    .option("--yes", "skip confirmation; without a terminal, a plan that removes something needs it", false);
}

/** R32 is the only rule that can be overridden, because the change may be what lets the cluster converge. */
export function overrideOption(): Option {
  return new Option(
    "--override <rules...>",
    "override rules for this plan (R32: change a cluster while it converges)",
  )
    .choices(["R32"])
    .default([]);
}

export async function deployPlan(session: Session, plan: PlanView, options: DeployOptions): Promise<void> {
  const deployment = await runPlan(session, plan, options);
  if (deployment !== null && session.json()) printReport(true, deployment, deploymentText);
}

/**
 * Returns null if the plan is refused. With --json, the caller prints the deployment. Removals go to stderr so that they also
 * appear in a script's log.
 */
export async function runPlan(
  session: Session,
  plan: PlanView,
  { wait, yes, override, rollback, comment, confirm }: DeployOptions,
): Promise<DeploymentView | null> {
  if (plan.report.plan === null) {
    printReport(session.json(), plan, planText);
    process.exitCode = 1;
    return null;
  }
  printRemovals(plan, "stderr");
  if (!session.json()) printReport(false, plan, () => `${planText(plan)}\n`);
  if (!yes) await confirmRisks(plan);
  await confirm?.();
  const api = session.api();
  const started = await api.deployments.start.mutate({
    planId: plan.id,
    hash: plan.hash,
    override,
    rollback,
    comment,
    confirm: Boolean(plan.report.endings?.length),
  });
  const finished = wait ? await waitForDeployment(api, started) : started;
  if (!session.json()) {
    printReport(false, finished, deploymentText);
    await printApplicationLogs(api, finished);
  }
  if (finished.state === "refused" || finished.state === "failed") process.exitCode = 1;
  return finished;
}

async function printApplicationLogs(api: Api, { failedRestarts = [] }: DeploymentView): Promise<void> {
  for (const { job, node } of failedRestarts) {
    const { output } = await api.patch.output.query({ id: job, node });
    if (output !== "") writeLine(`\nOn ${node}:\n${output.trimEnd().replaceAll(/^/gm, "  | ")}`);
  }
}

/** A script cannot be asked, so it needs --yes for a removal, and to undo the work of others. */
async function confirmRisks(plan: PlanView): Promise<void> {
  const risks = riskToConfirm(plan);
  if (risks === null) return;
  if (isInteractive()) {
    if (!(await confirmYes(`Type yes to ${risks}:`))) throw new Failure("Nothing was applied.");
  } else if (plan.report.endings?.length)
    throw new Failure(
      `Nothing was applied, because the plan removes ${removalNames(plan.report)}.\n  ${howToFix} If you want that, run the command again with --yes.`,
    );
  else if (othersUndone(plan).length > 0)
    throw new Failure(
      `Nothing was applied, because the plan undoes what ${formatList(othersUndone(plan))} deployed.\n  ${howToFix} To keep both changes, use "bulkhead apply --merge". To undo theirs, add --yes.`,
    );
}

/** Reverting your own change needs no confirmation. */
function othersUndone({ takesBack, createdBy }: PlanView): string[] {
  return takesBack?.by.filter((name) => name !== createdBy) ?? [];
}

/** Describes what needs confirmation, or returns null. */
function riskToConfirm(plan: PlanView): string | null {
  const { report } = plan;
  const others = othersUndone(plan);
  // A plan without changes is an intended retry.
  const alsoRetries =
    Boolean(report.plan?.changes.length) && report.refusals.some(({ rule }) => rule === "B-retry");
  const risks = [
    ...(alsoRetries ? ["retry the stopped deployment too"] : []),
    ...(report.endings?.length ? [`remove ${removalNames(report)}`] : []),
    ...(others.length > 0 ? [`undo what ${others.join(" and ")} deployed`] : []),
  ];
  return risks.length === 0 ? null : risks.join(", and to ");
}

/** Polls until the deployment finishes. The controller puts a deadline on every state, so this terminates. */
export async function waitForDeployment(api: Api, deployment: DeploymentView): Promise<DeploymentView> {
  const id = shortHash(deployment.id);
  const leave = (): void => {
    writeLine(
      `\nThe deployment continues on the controller.\n  To see its state: bulkhead deployments show ${shellWord(id)}\n  To stop it: bulkhead deployments cancel ${shellWord(id)}`,
      "stderr",
    );
    // With the listener gone, this ends the process as Ctrl-C usually does.
    process.kill(process.pid, "SIGINT");
  };
  process.once("SIGINT", leave);
  return await pollDeployment(api, deployment).finally(() => process.off("SIGINT", leave));
}

async function pollDeployment(api: Api, deployment: DeploymentView): Promise<DeploymentView> {
  let view = deployment;
  let shown: string | undefined;
  for (let lastResponseAt = Date.now(); view.state === "running";) {
    const progress = progressText(view);
    if (progress !== undefined && progress !== shown) writeLine(progress, "stderr");
    shown = progress;
    await pause(300);
    try {
      view = (await api.deployments.get.query({ id: deployment.id })) ?? view;
      lastResponseAt = Date.now();
    } catch (error) {
      if (httpStatusOf(error) < 500 || Date.now() - lastResponseAt > takeoverMs) throw error;
    }
  }
  return view;
}

function progressText({ rollbacks = [], queue }: DeploymentView): string | undefined {
  const clusters = rollbacks.filter(({ state }) => state === "running").map(({ cluster }) => cluster);
  return clusters.length > 0
    ? `A service stopped working. Rolling back ${formatList(clusters)}.`
    : queue?.text;
}
