/**
 * The stock `Filesystem` and `exportfs` agents can report a successful stop while the kernel still uses the
 * disk. Bulkhead replaces them in every group with its own agents, which take the same
 * parameters. Policies and views keep the stock names.
 */
import type { CibPrimitive } from "./cib-model.ts";

type Agent = CibPrimitive["agent"];

const guards: readonly { stock: Agent; guard: Agent }[] = Object.entries({
  Filesystem: "filesystem",
  exportfs: "nfs-share",
}).map(([stock, guard]) => ({
  stock: { class: "ocf", provider: "heartbeat", type: stock },
  guard: { class: "ocf", provider: "bulkhead", type: guard },
}));

/** For example `ocf:heartbeat:IPaddr2`, `systemd:nginx`. */
export function agentName(agent: Agent): string {
  return [agent.class, ...(agent.provider === null ? [] : [agent.provider]), agent.type].join(":");
}

export function guardedAgent(agent: Agent): Agent {
  return guards.find(({ stock }) => agentName(stock) === agentName(agent))?.guard ?? agent;
}

const stockOf = (name: string): Agent | undefined =>
  guards.find(({ guard }) => agentName(guard) === name)?.stock;

export function unguardedAgent(agent: Agent): Agent {
  return stockOf(agentName(agent)) ?? agent;
}

export function unguardedName(name: string): string {
  const stock = stockOf(name);
  return stock === undefined ? name : agentName(stock);
}
