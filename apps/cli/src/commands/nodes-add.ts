/** `bulkhead nodes add`: makes an enrolled machine a host of a cluster that is already serving. */
import type { Command } from "commander";
import { addDeployOptions, type DeployOptions, deployPlan } from "../deploy.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

export function addNodesAdd(nodes: Command, session: Session): void {
  const command = nodes
    .command("add")
    .description("add an enrolled web server to a cluster as another host, and deploy that")
    .argument("<name>")
    .option("--cluster <name>", "the cluster, if several are in the machine's subnet");
  addDeployOptions(command).action(async (name: string, options: DeployOptions & { cluster?: string }) => {
    const { withHost } = await import("./with-host.ts");
    const api = session.api();
    const current = await api.intent.current.query();
    const yaml = await withHost(api, current.yaml, { name, cluster: options.cluster });
    const plan = await api.plans.create.mutate({ yaml, base: current.planHash, brief: true });
    await deployPlan(session, plan, { ...options, override: [] });
    if (!process.exitCode)
      writeLine("If you keep a copy of the fleet file, update it with bulkhead export.", "stderr");
  });
}
