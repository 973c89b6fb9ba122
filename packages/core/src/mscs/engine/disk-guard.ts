/**
 * `ocf:heartbeat:Filesystem` reports a disk as stopped while the kernel still writes to it. From CIB revision 1 on, Bulkhead's agent
 * with the same parameters takes its place in every group. Policies and views keep the stock agent's name.
 */
import type { CibPrimitive } from "./cib-model.ts";

type Agent = CibPrimitive["agent"];

const stock: Agent = { class: "ocf", provider: "heartbeat", type: "Filesystem" };
const guard: Agent = { class: "ocf", provider: "bulkhead", type: "filesystem" };

/** For example `ocf:heartbeat:IPaddr2`, `systemd:nginx`. */
export function agentName(agent: Agent): string {
  return [agent.class, ...(agent.provider === null ? [] : [agent.provider]), agent.type].join(":");
}

export function guardedAgent(agent: Agent): Agent {
  return agentName(agent) === agentName(stock) ? guard : agent;
}

export function unguardedAgent(agent: Agent): Agent {
  return agentName(agent) === agentName(guard) ? stock : agent;
}

export function unguardedName(name: string): string {
  return name === agentName(guard) ? agentName(stock) : name;
}
