/**
 * The output of `wlbs query`: the host's convergence count, its state and its peers. Scripts depend on its layout.
 */
import { outputText } from "../../fleet/index.ts";
import type { MemberView, RuleView, WlbsStatus, WorkerView } from "../types.ts";

function stateLines(status: WlbsStatus): string[] {
  const host = `Host ${status.hostId}`;
  if (status.state === "stopped") return [`${host} is stopped.`];
  if (status.state === "suspended") return [`${host} is suspended: it accepts only resume and query.`];
  const asDefault = status.isDefaultHost && status.state === "converged" ? " (as DEFAULT)" : "";
  const ids = status.members.filter((member) => member.isMember).map((member) => member.hostId);
  return [
    `${host} has entered a converging state ${status.convergenceCount} time(s) since joining the cluster.`,
    `${host} ${status.state}${asDefault} with the following host(s) as part of the cluster: ${ids.join(", ")}`,
    ...status.members.map((member) => memberLine(member, status.hostId)),
    `Buckets: ${status.ownedCount} owned, ${status.drainingCount} draining; open connections: ${status.openConnections}`,
    ...status.rules.filter(needsAttention).map(ruleLine),
  ];
}

function memberLine(member: MemberView, me: number): string {
  const { hostId, node, state } = member;
  if (hostId === me) return `  ${hostId}  ${node}  ${state}  this host`;
  const lost = member.lostPercent > 0 ? `, ${member.lostPercent.toFixed(1)} % heartbeat loss` : "";
  return `  ${hostId}  ${node}  ${state}  heard ${member.lastHeardMsAgo} ms ago${lost}`;
}

function needsAttention({ state, health }: RuleView): boolean {
  return state !== "enabled" || health === "failing" || health === "unknown";
}

function ruleLine({ name, state, health, healthText, openConnections }: RuleView): string {
  const failing =
    health === "failing" ? `, probe failing${healthText ? ` (${outputText(healthText)})` : ""}` : "";
  const probe = health === "unknown" && state === "enabled" ? ", probe pending" : failing;
  return `Port rule ${name}: ${state}${probe}, ${openConnections} open connections`;
}

function workerLine({ name, unit, state, phase, failure }: WorkerView): string {
  return `Worker ${name} (${unit}): ${phase}${state === "enabled" ? "" : `, ${state}`}${failure ? `; ${failure.text}` : ""}`;
}

function drainLine({ drain }: WlbsStatus): string[] {
  if (!drain) return [];
  const left = drain.estimateS === null ? "" : `; about ${drain.estimateS} s to go`;
  const cut = drain.deadline === null ? "" : `; deadline ${new Date(drain.deadline).toISOString()}`;
  return [`Draining: ${drain.openConnections} connections left${left}${cut}`];
}

/** The result has no trailing newline. */
export function renderQuery(status: WlbsStatus): string {
  const lines = [
    `WLBS cluster ${status.cluster}, host ${status.hostId}`,
    ...stateLines(status),
    ...(status.workers ?? []).map(workerLine),
    ...drainLine(status),
  ];
  if (status.cause) lines.push(`Cause: ${status.cause}`);
  for (const { severity, text, cure } of status.findings)
    lines.push(`${severity === "error" ? "Error" : "Warning"}: ${text} ${cure}`);
  if (status.lastError) lines.push(`Last error: ${status.lastError}`);
  return lines.join("\n");
}
