/** The problems of servers that still run a program or library that has been replaced. */
import { type Fix, fixWith } from "../fixes/fix.ts";
import { formatList, groupBy } from "../fleet/index.ts";
import { groupServers, type MscsPolicy, serverOf } from "../mscs/index.ts";
import type { NodePolicy } from "../plan/index.ts";
import { isInUnit, type OutdatedServer, probedPorts, probesOf } from "../probes/index.ts";
import { createProblem, type Place, type Problem } from "../problems/index.ts";
import { hasPort, type PortRule, type WlbsPolicy } from "../wlbs/index.ts";

interface Outdated extends Fix {
  key: string;
  title: string;
  processes: readonly OutdatedServer[];
}

export function outdatedServerProblems(
  { place, node }: { place: Place; node: string },
  found: readonly OutdatedServer[],
  policy: NodePolicy | null,
): Problem[] {
  if (found.length === 0) return [];
  const servers =
    policy?.service === "wlbs"
      ? ofHost(policy.wlbs, node, found)
      : policy?.service === "mscs"
        ? ofPair(policy.mscs, found)
        : [];
  return servers.map(({ key, title, processes, ...fix }) =>
    createProblem("server-outdated", place, {
      key: `old code ${node} ${key}`,
      subject: { kind: "node", name: node },
      message: `${title} runs old code on ${node}: its program or a library was replaced after it started.`,
      evidence: [...new Set(processes.map(({ program, file }) => `${program} uses the old ${file}`))],
      ...fix,
    }),
  );
}

export function failedScanProblem({ place, node }: { place: Place; node: string }, error: string): Problem {
  return createProblem("server-outdated", place, {
    key: `old code ${node}`,
    subject: { kind: "node", name: node },
    message: `Servers on ${node} may run old code: its agent cannot check that.`,
    evidence: [error],
    fix: `Check that "systemd-run --wait true" works on ${node}.`,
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

function ofHost({ cluster, rules }: WlbsPolicy, node: string, found: readonly OutdatedServer[]): Outdated[] {
  const others = found.filter(({ unit }) => unit !== "bulkhead-agent.service");
  return [...groupBy(others, ({ unit, program }) => (unit?.endsWith(".service") ? unit : program))].flatMap(
    ([key, processes]) => {
      const served = rules.filter(
        (rule) => rule.mode !== "disabled" && processes.some((running) => serves(running, rule)),
      );
      const title = `${key}, the server of ${formatList(served.map(({ name }) => `${cluster}/${name}`))},`;
      const fix = `Restart it. To move its clients away first, drain ${node}.`;
      return served.length === 0 ? [] : [{ key, title, processes, fix }];
    },
  );
}

function ofPair(policy: MscsPolicy, found: readonly OutdatedServer[]): Outdated[] {
  const servers = groupServers(policy);
  return [...groupBy(found, (running) => serverOf(running, servers))].flatMap(([server, processes]) => {
    if (!server) return [];
    const [group, resource] = [server.group.name, server.resource.name];
    const fix = fixWith`When a short interruption is acceptable, ${{ kind: "resource", verb: "restart", cluster: policy.cluster, group, resource }}.`;
    return [{ key: server.id, title: `${group}/${resource}`, processes, ...fix }];
  });
}
