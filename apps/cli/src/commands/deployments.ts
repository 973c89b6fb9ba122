/** `bulkhead deployments`: lists, shows, cancels and undoes deployments. */

import { shortHash } from "@bulkhead/core/format";
import type { Command } from "commander";
import {
  addDeployOptions,
  type DeployOptions,
  deployPlan,
  overrideOption,
  waitForDeployment,
} from "../deploy.ts";
import { deploymentsText, deploymentText } from "../deployment-text.ts";
import { idPrefix } from "../ids.ts";
import { parseLimit } from "../option-values.ts";
import { printReport } from "../output.ts";
import type { Session } from "../session.ts";

const idHelp = "the deployment's ID, or its first characters";

export function addDeployments(program: Command, session: Session): void {
  const deployments = program
    .command("deployments")
    .description("list deployments, newest first")
    .option("--limit <count>", "how many to list", parseLimit, 20)
    .action(async ({ limit }: { limit: number }) => {
      printReport(session.json(), await session.api().deployments.list.query({ limit }), deploymentsText);
    });
  deployments
    .command("show")
    .description("show what a deployment changed, and its result")
    .argument("<id>", idHelp, idPrefix)
    .action(async (id: string) => {
      printReport(session.json(), await session.api().deployments.get.query({ id }), deploymentText);
    });
  deployments
    .command("cancel")
    .description("stop sending a deployment to more nodes")
    .argument("<id>", idHelp, idPrefix)
    .option("--no-wait", "return without waiting for the deployment to stop")
    .action(async (id: string, { wait }: { wait: boolean }) => {
      const api = session.api();
      const view = await api.deployments.cancel.mutate({ id });
      printReport(session.json(), wait ? await waitForDeployment(api, view) : view, deploymentText);
    });
  const undo = deployments
    .command("undo")
    .description("revert the changes of one deployment, and keep later ones")
    .argument("<id>", idHelp, idPrefix);
  addDeployOptions(undo)
    .addOption(overrideOption())
    .action(async (prefix: string, options: DeployOptions) => {
      const api = session.api();
      const { id } = await api.deployments.get.query({ id: prefix });
      const plan = await api.deployments.planUndo.mutate({ id, override: options.override, brief: true });
      await deployPlan(session, plan, { comment: `Undo deployment ${shortHash(id)}`, ...options });
    });
}
