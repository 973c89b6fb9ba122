/** Asks the machines of a switch for their current state, because an inventory can be seconds old. */
import {
  keepalivedUse,
  type SwitchFacts,
  type SwitchMachine,
  type SwitchTarget,
  type WlbsPolicy,
} from "@bulkhead/core/wlbs";
import { type KeepalivedInspection, keepalivedInspection } from "@bulkhead/protocol";
import type { Base } from "../../base/feature.ts";
import { hostReports } from "../../base/reports/host-reports.ts";
import { keepalivedNodes } from "../../base/reports/keepalived-nodes.ts";
import type { AgentHub } from "../nodes/links/hub.ts";

export type SwitchServices = Pick<Base, "clock" | "live" | "fleetCache"> & { hub: Pick<AgentHub, "command"> };

export async function inspectMachines(
  services: SwitchServices,
  policy: WlbsPolicy,
  to: SwitchTarget,
): Promise<SwitchFacts> {
  const hosts = hostReports(policy, services.live, services.clock.nowMs());
  const nodes = new Set([...policy.hosts, ...keepalivedNodes(policy, services)].map(({ node }) => node));
  const machines = await Promise.all(
    [...nodes].map(async (node): Promise<SwitchMachine> => {
      const { answers: _, obstacle, ...found } = await inspect(services, node, []);
      const report = hosts.find(({ host }) => host.node === node);
      const silent =
        report && !report.fresh
          ? "It does not report on the cluster. Check its agent and its last deployment."
          : null;
      return {
        ...found,
        node,
        obstacle: obstacle ?? silent,
        hostState: report?.fresh?.state ?? null,
        rules: report?.fresh?.rules ?? [],
      };
    }),
  );
  const vips = policy.vips.map(({ address }) => address);
  const held = machines.flatMap((machine) => keepalivedUse(machine, vips)?.held ?? []);
  const unheld = to === "cluster" ? vips.filter((vip) => !held.includes(vip)) : [];
  const asker = machines.find(({ hostState, obstacle }) => hostState === "stopped" && obstacle === null);
  const strangers = asker && unheld.length > 0 ? await inspect(services, asker.node, unheld) : null;
  if (asker && strangers?.obstacle) asker.obstacle = strangers.obstacle;
  return { policy, machines, strangers: strangers?.answers ?? [] };
}

async function inspect(
  { hub, live }: SwitchServices,
  node: string,
  ask: readonly string[],
): Promise<KeepalivedInspection> {
  const failure = (obstacle: string): KeepalivedInspection => ({ addresses: [], answers: [], obstacle });
  const entry = live.get(node);
  if (!entry?.online) return failure("It is not connected. Bring it back, or remove it from the fleet.");
  const args = { ask: ask.join(" ") };
  const { code, message, data } = await hub.command({
    node,
    verb: "keepalived.inspect",
    args,
    timeoutMs: 10_000,
  });
  return (
    keepalivedInspection.safeParse(data).data ??
    failure(code === "ok" ? "Its response is invalid. Update its agent." : message)
  );
}
