/** `bulkhead wlbs set-unit`: names the server of port rules in the deployed fleet file. */
import type { Command } from "commander";
import { addDeployOptions, type DeployOptions, deployPlan } from "../../deploy.ts";
import { deployed } from "../../fleet-names.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";

export function addSetUnit(wlbs: Command, session: Session): void {
  const command = wlbs
    .command("set-unit")
    .description("add the systemd unit that serves port rules to the fleet file, and deploy it")
    .argument("<cluster>")
    .argument("<unit>", "for example nginx.service")
    .argument("<rule...>");
  addDeployOptions(command).action(async (name: string, unit: string, rules: string[]) => {
    const { withUnit } = await import("./with-unit.ts");
    const api = session.api();
    const cluster = deployed((await api.fleet.snapshot.query()).wlbs, name, "WLBS cluster");
    const prefix = `${cluster.name.toLowerCase()}/`;
    const names = rules.map(
      (rule) =>
        deployed(
          cluster.rules,
          rule.toLowerCase().startsWith(prefix) ? rule.slice(prefix.length) : rule,
          "port rule",
        ).name,
    );
    const current = await api.intent.current.query();
    const yaml = withUnit(current.yaml, { cluster: cluster.name, rules: names, unit });
    const plan = await api.plans.create.mutate({ yaml, base: current.planHash, brief: true });
    await deployPlan(session, plan, { ...command.opts<DeployOptions>(), override: [] });
    if (!process.exitCode)
      writeLine("If you keep a copy of the fleet file, update it with bulkhead export.", "stderr");
  });
}
