/** Links the problems of services to what explains them, so that a list shows each root cause once. */

import { isAlert, isStateOf, type Problem, problemId, worstFirst } from "../problems/problem.ts";
import type { ProblemCode } from "../problems/registry.ts";
import { type Service, type ServiceCause, serviceId } from "../services/index.ts";

const unfenced: readonly ProblemCode[] = ["fence-failed", "node-unclean"];
const nodeLosses: readonly ProblemCode[] = [...unfenced, "not-protected"];
const diskFaults: readonly ProblemCode[] = ["disk-nearly-full", "disk-stalled"];
const serverFaults: readonly ServiceCause[] = ["stalled", "impaired", "probe-failing", "resource-failed"];
/** These affect all port rules of a cluster at once. */
const clusterFaults: readonly ServiceCause[] = ["no-report", "unassigned"];
/** If all machines are silent, the silence of each is not news. */
const silences: Partial<Record<ProblemCode, ProblemCode>> = {
  "host-not-reporting": "service-unknown",
  "member-not-reporting": "pair-not-reporting",
};

export function withServiceCauses(problems: readonly Problem[], services: readonly Service[]): Problem[] {
  if (problems.length === 0) return [];
  const byId = new Map(services.map((service) => [service.id, service]));
  const byPlace = Map.groupBy(problems, ({ place }) => place.name);
  const serviceOf = (problem: Problem): Service | undefined => {
    const service = byId.get(serviceId(problem.place.name, problem.subject?.name ?? ""));
    return service && isStateOf(problem, service) ? service : undefined;
  };
  const failingHostsOf = (problem: Problem): string => failingHosts(problem, serviceOf(problem)).join();
  const roots = problems.filter((problem) => isAlert(problem) && problem.rootCause === undefined);
  const byFailingHosts = Map.groupBy(worstFirst(roots), failingHostsOf);
  const causeOf = (problem: Problem): Problem | undefined => {
    const service = serviceOf(problem);
    const used = byId.get(service?.rootCause ?? "");
    if (used) return byPlace.get(used.cluster)?.find((other) => isStateOf(other, used));
    // Without a unit, port rules that fail on the same hosts are taken to share their server.
    const hosts = failingHostsOf(problem);
    const hasUnit =
      service?.units !== undefined || problem.repair?.actions.some(({ kind }) => kind === "restartUnit");
    if (hosts !== "" && !hasUnit) return byFailingHosts.get(hosts)?.[0];
    // An alert must not hide behind a problem that alerts nobody.
    const alerts = byPlace.get(problem.place.name)?.filter(isAlert) ?? [];
    if (problem.code === "not-protected")
      return alerts.find(({ code, nodes }) => unfenced.includes(code) && nodes[0] === problem.concerns);
    if (!service) return alerts.find(({ code }) => code === silences[problem.code]);
    if (service.tier === "mscs") return alerts.find((other) => explainsGroup(other, service));
    if (!clusterFaults.includes(service.cause)) return undefined;
    return alerts.find((other) => other.code === problem.code && serviceOf(other)?.cause === service.cause);
  };
  return problems.map((problem) => {
    const cause = problem.rootCause === undefined ? causeOf(problem) : undefined;
    return cause && cause !== problem ? { ...problem, causedBy: problemId(cause) } : problem;
  });
}

/** The hosts on which a port rule fails, if the problem has no other cause. */
function failingHosts({ code, nodes }: Problem, service: Service | undefined): readonly string[] {
  if (code === "probe-fails") return nodes;
  if (service?.tier !== "wlbs" || service.rootCause !== undefined || clusterFaults.includes(service.cause))
    return [];
  const missing = service.nodes.filter(({ health }) => health !== "works" && health !== "off");
  return missing.every(({ health }) => health === "fails") ? missing.map(({ node }) => node) : [];
}

function explainsGroup({ code, severity, nodes, concerns }: Problem, service: Service): boolean {
  const { cause, isPlanned } = service;
  const parts = service.nodes.filter(({ node }) => node === concerns || nodes.includes(node));
  if (cause === "no-quorum" || cause === "no-report") return code === "no-quorum";
  if (cause === "node-lost" || (cause === "transition" && !isPlanned))
    return nodeLosses.includes(code) && parts.some(({ health }) => health === "lost");
  const isDiskFault = severity === "error" && diskFaults.includes(code);
  return isDiskFault && serverFaults.includes(cause) && parts.some(({ share }) => share > 0);
}
