/** `bulkhead history` and `bulkhead restore`: lists the deployed versions of the fleet file and goes back to one. */
import { shortHash } from "@bulkhead/core/format";
import type { Command } from "commander";
import { addDeployOptions, type DeployOptions, deployPlan } from "../deploy.ts";
import { deploymentsText } from "../deployment-text.ts";
import { deployedRevisions, findRevision, idPrefix } from "../ids.ts";
import { print } from "../output.ts";
import type { Session } from "../session.ts";

export function addRevisions(program: Command, session: Session): void {
  program
    .command("history")
    .description("list the deployments that made a new version of the fleet file, newest first")
    .action(async () => print(session.json(), await deployedRevisions(session.api()), deploymentsText));
  const restore = program
    .command("restore")
    .description("plan and apply the whole fleet file of an earlier deployment")
    .argument("<id>", "the deployment's ID, or its first characters", idPrefix);
  addDeployOptions(restore).action(async (prefix: string, options: Omit<DeployOptions, "override">) => {
    const api = session.api();
    const { id, planId } = await findRevision(api, prefix);
    const { yaml } = await api.plans.get.query({ id: planId, brief: true });
    const { planHash: base } = await api.intent.current.query();
    const plan = await api.plans.create.mutate({ yaml, base, brief: true });
    const comment = `Restore deployment ${shortHash(id)}`;
    await deployPlan(session, plan, { comment, ...options, override: [] });
  });
}
