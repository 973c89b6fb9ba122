/** After a switch, moves each rule without failback to the host that was its master, by briefly draining it on the others. */

import { setTimeout as pause } from "node:timers/promises";
import { shellWord } from "@bulkhead/core/fleet";
import { formatRuleTarget, type PortRule, type SwitchPlan, type WlbsPolicy } from "@bulkhead/core/wlbs";
import { hostReports } from "../../base/reports/host-reports.ts";
import type { SwitchServices } from "./inspect.ts";

const limitMs = 5_000;

/** Returns warnings. Never rejects. */
export async function returnClients(
  services: SwitchServices,
  policy: WlbsPolicy,
  { returns = [] }: SwitchPlan,
): Promise<string[]> {
  const warnings: string[] = [];
  for (const rule of policy.rules) {
    const master = returns.find((each) => each.rule === rule.name)?.node;
    if (master !== undefined) warnings.push(...(await moveRule(services, { policy, rule, master })));
  }
  return warnings;
}

async function moveRule(
  { hub, live, clock }: SwitchServices,
  { policy, rule, master }: { policy: WlbsPolicy; rule: PortRule; master: string },
): Promise<string[]> {
  const viewOn = (node: string) =>
    hostReports(policy, live, clock.nowMs())
      .find(({ host }) => host.node === node)
      ?.fresh?.rules.find(({ name }) => name === rule.name);
  const hasMoved = (): boolean => (viewOn(master)?.ownedCount ?? 0) > 0;
  const target = formatRuleTarget({ vip: rule.vip, port: rule.startPort });
  const notMoved = `Clients of ${policy.cluster}/${rule.name} have not returned to ${master}. When it can serve, drain ${target} on the other hosts and enable it again.`;
  if (hasMoved()) return [];
  const view = viewOn(master);
  if (view?.state !== "enabled" || (view.health !== "healthy" && view.health !== "none")) return [notMoved];

  const others = policy.hosts
    .map(({ node }) => node)
    .filter((node) => node !== master && viewOn(node)?.state === "enabled");
  const send = (node: string, verb: "wlbs.drain" | "wlbs.enable") =>
    hub.command({ node, verb, args: { target }, timeoutMs: limitMs });
  // The serving host goes last, so that the clients move only once.
  others.sort((a, b) => (viewOn(a)?.ownedCount ?? 0) - (viewOn(b)?.ownedCount ?? 0));
  for (const node of others) await send(node, "wlbs.drain");
  for (const end = clock.monotonicMs() + limitMs; !hasMoved() && clock.monotonicMs() < end;) await pause(50);
  const warnings = hasMoved() ? [] : [notMoved];
  for (const node of others) {
    const { code } = await send(node, "wlbs.enable");
    if (code !== "ok" && code !== "already")
      warnings.push(
        `${node} cannot take over ${policy.cluster}/${rule.name}. Run bulkhead wlbs enable ${shellWord(policy.cluster)}:${shellWord(node)} ${shellWord(target)}.`,
      );
  }
  return warnings;
}
