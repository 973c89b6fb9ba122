/** The palette's entries that restart, drill, release or back up something, or show its log. */
import type { FleetSnapshot } from "@bulkhead/api";
import { describeAction, type FixAction } from "@bulkhead/core/problems";
import { refuseWorkerRestart, type Service, workerHostOf } from "@bulkhead/core/services";
import { ScrollText, SquareTerminal } from "lucide-react";
import { databaseOf } from "../databases/database-model.ts";
import { drillOf } from "../drills/drill-state.ts";
import { logsPath, releasePath } from "../paths.ts";
import type { Entry } from "./entry.ts";

export function jobEntries(fleet: FleetSnapshot): Entry[] {
  const { wlbs, mscs, nodes, services } = fleet;
  const entries = [
    ...services.flatMap((service) =>
      service.tier === "wlbs" ? restarts(service) : databaseJobs(fleet, service),
    ),
    ...[...wlbs, ...mscs].map(({ name }) => actionEntry({ kind: "drill", target: name }, [name], "drill")),
    ...nodes.flatMap(({ name, role }) => (role ? actionEntry(drillOf(fleet, name), [name], "drill") : [])),
    ...nodes.flatMap(({ name }) => [
      actionEntry({ kind: "updateAgent", node: name }, [name], "update"),
      logEntry(name),
    ]),
    ...wlbs.map(({ name }) => releaseEntry(name)),
  ];
  // Several port rules can have the same unit.
  return [...new Map(entries.map((entry) => [entry.label, entry])).values()];
}

function actionEntry(action: FixAction, names: readonly string[], verb: string): Entry {
  const { label, needs } = describeAction(action);
  return { label, needs, names, hint: "Command", verbs: [verb], icon: SquareTerminal, target: action };
}

function restarts(service: Service): Entry[] {
  const { id, name, cluster, nodes, applicationUnits, units: [unit] = [] } = service;
  if (unit === undefined) return [];
  const restartOn = (host: string | null, names: string[]): Entry =>
    actionEntry({ kind: "restartUnit", cluster, unit, host }, [unit, ...names], "restart");
  if (service.isWorker) {
    const blockedBy = (): string | null => refuseWorkerRestart(service, null)?.message ?? null;
    return [{ ...restartOn(workerHostOf(service), [id, name]), blockedBy }];
  }
  const application: FixAction = { kind: "restartApplication", cluster };
  return [
    ...(applicationUnits
      ? [{ ...actionEntry(application, [cluster], "restart"), keywords: applicationUnits }]
      : []),
    ...nodes.map(({ node }) => restartOn(node, [node])),
  ];
}

const databaseVerbs = { restart: "restart", backUp: "backup", testRestore: "test-restore" } as const;

function databaseJobs({ mscs }: FleetSnapshot, { id, cluster, name: group }: Service): Entry[] {
  const pair = mscs.find(({ name }) => name === cluster);
  if (!databaseOf(pair, group)) return [];
  const hasBackups = Boolean(pair?.groups.find(({ name }) => name === group)?.backup?.machine);
  const verbs = hasBackups ? (["restart", "backUp", "testRestore"] as const) : (["restart"] as const);
  return verbs.map((verb) => ({
    ...actionEntry({ kind: "database", verb, cluster, group }, [id, group], databaseVerbs[verb]),
    keywords: ["database"],
  }));
}

function logEntry(node: string): Entry {
  return {
    label: `View the logs of ${node}`,
    hint: "Go to",
    names: [node],
    verbs: ["logs"],
    icon: ScrollText,
    needs: "operate",
    target: logsPath(node),
  };
}

function releaseEntry(cluster: string): Entry {
  return {
    label: `Release to ${cluster}`,
    hint: "Command",
    names: [cluster],
    verbs: ["release"],
    icon: SquareTerminal,
    needs: "release",
    target: releasePath(cluster),
  };
}
