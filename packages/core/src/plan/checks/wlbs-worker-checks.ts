/** Checks for workers: their number, units and priorities. */
import { defineMessages, fullUnitName, getOwn, serviceId } from "../../fleet/index.ts";
import { probesOf } from "../../probes/index.ts";
import { type Objects, type RefusalMessage, refusal } from "../refusals.ts";
import type { Intent, WlbsIntent, WorkerIntent } from "../types.ts";
import { eachCluster, type Repeated, repeatedValues } from "./iteration.ts";
import { rulesMax } from "./wlbs-rule-checks.ts";

interface WorkerContext {
  cluster: string;
  wlbs: WlbsIntent;
  name: string;
  worker: WorkerIntent;
}

const idOf = ({ cluster, name }: WorkerContext): string => serviceId(cluster, name);

const objectsOf = ({ cluster, name }: WorkerContext, field: string): Objects => [
  ["fleet", `wlbs.${cluster}.workers.${name}.${field}`],
  ["wlbs-cluster", cluster],
];

const say = defineMessages({
  "too-many-workers": (cluster: string, count: number) =>
    refusal("B-worker", [["wlbs-cluster", cluster]], {
      about: [`${count}`],
      message: `WLBS cluster ${cluster} has ${count} port rules and workers; the limit is ${rulesMax}`,
      reason: "Port rules and workers share the limit, because the hosts elect them in the same way.",
      fix: "Combine similar rules into one with a list of ports, or split the cluster.",
    }),
  "shared-unit": (at: WorkerContext, other: WorkerContext) =>
    refusal("B-worker", objectsOf(at, "unit"), {
      about: [other.name],
      message: `Workers ${idOf(other)} and ${idOf(at)} both run ${serviceOf(at.worker.unit)}`,
      reason: "Each worker could be on a different host, so the service would run twice.",
      fix: "Remove one of the two workers. A timer's worker also covers the timer's service.",
    }),
  "server-unit": (at: WorkerContext, rule: string) =>
    refusal("B-worker", objectsOf(at, "unit"), {
      about: [rule],
      message: `Worker ${idOf(at)} runs ${at.worker.unit}, which port rule ${rule} needs on every host`,
      reason: "A worker's unit is stopped on all hosts but one.",
      fix: `Give the worker a unit of its own, or remove the unit from ${rule}.`,
    }),
  "application-unit": (at: WorkerContext) =>
    refusal("B-worker", objectsOf(at, "unit"), {
      message: `Worker ${idOf(at)} runs ${at.worker.unit}, which the application needs on every host`,
      reason: "A worker's unit is stopped on all hosts but one.",
      fix: "Remove it from the application's units. A worker gets the application's environment anyway.",
    }),
  "no-worker-priority": (at: WorkerContext, missing: string[]) =>
    refusal("R11", objectsOf(at, "priorities"), {
      about: missing,
      message: `Worker ${idOf(at)} has priorities, but none for ${missing.join(", ")}`,
      reason: "Every host needs a priority to determine which one runs the worker.",
      fix: `Add ${missing.join(", ")} to priorities, or remove priorities to use the host IDs.`,
    }),
  "same-worker-priority": (at: WorkerContext, { value, name, other }: Repeated<number>) =>
    refusal("R11", objectsOf(at, "priorities"), {
      about: [`${value}`],
      message: `${other} and ${name} both have priority ${value} for worker ${idOf(at)}`,
      reason: "The priority determines which host runs the worker.",
      fix: `Give ${name} a different priority from 1 to 32, or remove priorities to use the host IDs.`,
    }),
  "unknown-worker-host": (at: WorkerContext, node: string) =>
    refusal("R11", [...objectsOf(at, "priorities"), ["node", node]], {
      message: `Worker ${idOf(at)} lists ${node} under priorities, but ${node} is not a host of ${at.cluster}`,
      reason: "The entry would be ignored. The name may be misspelled, or the host may have been removed.",
      fix: `Correct the name or remove the entry. The hosts are ${Object.keys(at.wlbs.hosts).join(", ")}.`,
    }),
});

export function checkWorkers(intent: Intent): RefusalMessage[] {
  return eachCluster(intent, (cluster, wlbs) => {
    const all = Object.entries(wlbs.workers ?? {}).map(([name, worker]) => ({ cluster, wlbs, name, worker }));
    const count = all.length + Object.keys(wlbs.rules).length;
    if (all.length > 0 && count > rulesMax) return say("too-many-workers", cluster, count);
    return all.flatMap((at, index) => [...checkUnit(at, all.slice(0, index)), ...checkPriorities(at)]);
  });
}

/** By default, a timer starts the service of the same name. */
function serviceOf(unit: string): string {
  return fullUnitName(unit).replace(/\.timer$/, ".service");
}

function checkUnit(at: WorkerContext, earlier: readonly WorkerContext[]): RefusalMessage[] {
  const isOwn = (unit: string | undefined): boolean =>
    unit !== undefined && serviceOf(unit) === serviceOf(at.worker.unit);
  const rules = Object.entries(at.wlbs.rules).filter(
    ([, rule]) =>
      isOwn(rule.unit) || probesOf(rule).some(({ check }) => check.kind === "unit" && isOwn(check.name)),
  );
  return [
    ...earlier.filter(({ worker }) => isOwn(worker.unit)).map((other) => say("shared-unit", at, other)),
    ...rules.map(([rule]) => say("server-unit", at, rule)),
    ...(at.wlbs.application?.units.some(isOwn) ? [say("application-unit", at)] : []),
  ];
}

function checkPriorities(at: WorkerContext): RefusalMessage[] {
  const { priorities } = at.worker;
  if (priorities === null) return [];
  const missing = Object.keys(at.wlbs.hosts).filter((node) => getOwn(priorities, node) === undefined);
  const unknown = Object.keys(priorities).filter((node) => getOwn(at.wlbs.hosts, node) === undefined);
  return [
    ...(missing.length > 0 ? [say("no-worker-priority", at, missing)] : []),
    ...repeatedValues(Object.entries(priorities)).map((priority) =>
      say("same-worker-priority", at, priority),
    ),
    ...unknown.map((node) => say("unknown-worker-host", at, node)),
  ];
}
