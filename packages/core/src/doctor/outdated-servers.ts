/** The problems of servers that still run a program or library that has been replaced. */

import { groupServers, type MscsPolicy, serverOf } from "../mscs/index.ts";
import type { NodePolicy } from "../plan/index.ts";
import { isInUnit, type OutdatedServer, probedPorts, probesOf } from "../probes/index.ts";
import { createProblem, type Place, type Problem } from "../problems/index.ts";
import type { OldServer } from "../problems/texts/nodes.ts";
import { hasPort, type PortRule, type WlbsPolicy } from "../wlbs/index.ts";

interface Outdated {
  key: string;
  server: OldServer;
  processes: readonly OutdatedServer[];
}

export function outdatedServerProblems(
  { place, node }: { place: Place; node: string },
  found: readonly OutdatedServer[],
  policy: NodePolicy | null,
): Problem[] {
  if (found.length === 0) return [];
  const servers = [
    ...(policy?.service === "wlbs" ? ofHost(policy.wlbs, found) : []),
    ...(policy?.service === "mscs" ? ofPair(policy.mscs, found) : []),
  ];
  return servers.map(({ key, server, processes }) =>
    createProblem("server-outdated", place, {
      key: `old code ${node} ${key}`,
      subject: { kind: "node", name: node },
      args: { node, server, files: processes },
    }),
  );
}

export function failedScanProblem({ place, node }: { place: Place; node: string }, error: string): Problem {
  return createProblem("server-outdated", place, {
    key: `old code ${node}`,
    subject: { kind: "node", name: node },
    args: { node, error },
  });
}

function serves(running: OutdatedServer, rule: PortRule): boolean {
  return (
    running.ports.some((port) => hasPort(rule, port) || probedPorts(rule).includes(port)) ||
    probesOf(rule).some(({ check }) =>
      check.kind === "unit"
        ? isInUnit(running, check.name)
        : check.kind === "process" && check.name === running.program,
    )
  );
}

function ofHost({ cluster, rules }: WlbsPolicy, found: readonly OutdatedServer[]): Outdated[] {
  const others = found.filter(({ unit }) => unit !== "bulkhead-agent.service");
  return [
    ...Map.groupBy(others, ({ unit, program }) => (unit?.endsWith(".service") ? unit : program)),
  ].flatMap(([key, processes]) => {
    const served = rules.filter(
      (rule) => rule.mode !== "disabled" && processes.some((running) => serves(running, rule)),
    );
    const server = { unit: key, services: served.map(({ name }) => `${cluster}/${name}`) };
    return served.length === 0 ? [] : [{ key, server, processes }];
  });
}

function ofPair(policy: MscsPolicy, found: readonly OutdatedServer[]): Outdated[] {
  const servers = groupServers(policy);
  return [...Map.groupBy(found, (running) => serverOf(running, servers))].flatMap(([server, processes]) => {
    if (!server) return [];
    const [group, resource] = [server.group.name, server.resource.name];
    return [{ key: server.id, server: { cluster: policy.cluster, group, resource }, processes }];
  });
}
