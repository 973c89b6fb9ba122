/** Asks the machines of one cluster or pair for their facts, and validates a pair. */
import {
  type MachineInspection,
  type Member,
  machineQueryOf,
  machineRisks,
  planRisks,
  type Risk,
  uncheckedPart,
  validationRisks,
} from "@bulkhead/core/doctor";
import { formatList } from "@bulkhead/core/fleet";
import { parseMachineReport } from "@bulkhead/protocol";
import { checkWiring } from "../drills/fence-commands.ts";
import { inspectPools } from "./pool-risks.ts";
import type { Sources } from "./sources.ts";

const timeoutMs = 45_000;

export async function inspectMembers(sources: Sources, members: readonly Member[]): Promise<Risk[]> {
  const machines = members.map(async (member) => machineRisks(member, await inspectMachine(sources, member)));
  return (
    await Promise.all([validate(sources, members), inspectDatabases(sources, members), ...machines])
  ).flat();
}

async function inspectDatabases(sources: Sources, [first]: readonly Member[]): Promise<Risk[]> {
  if (first === undefined) return [];
  const { place } = first;
  return [...(await inspectPools(sources, place)), ...(await sources.postgresql.backups.inspect(place.name))];
}

/** Changes whenever an earlier inspection no longer describes the machines. */
export function inspectionStamp(sources: Sources, members: readonly Member[]): string {
  const machines = members.map((member) => {
    const { inventory } = sources.live.get(member.node) ?? {};
    return [
      isRunning(sources, member),
      inventory?.system?.bootId,
      inventory?.release,
      inventory?.lowDisks?.length,
    ];
  });
  return JSON.stringify([sources.fleetCache.applied?.row.hash, machines]);
}

async function inspectMachine({ nodes: { hub }, live }: Sources, member: Member): Promise<MachineInspection> {
  const { node } = member;
  const entry = live.get(node);
  if (!hub.isOnline(node) || !entry?.inventory)
    return { failure: "offline", detail: "It is not connected to the controller." };
  const args = { query: JSON.stringify(machineQueryOf(member)) };
  const { code, message, data } = await hub.command({ node, verb: "node.inspect", args, timeoutMs });
  if (code !== "ok") return { failure: "no-answer", detail: message.slice(0, 500) };
  const report = parseMachineReport(data);
  if (!report.ok) return { failure: "no-answer", detail: report.problem };
  return {
    report: report.value,
    clockAheadMs: entry.clockSkew.aheadMs(),
    lowDisks: entry.inventory?.lowDisks ?? [],
  };
}

async function validate(sources: Sources, members: readonly Member[]): Promise<Risk[]> {
  const [first] = members;
  if (first === undefined || first.role === "host") return [];
  // Validation binds the port of a stopped Corosync or witness to test it, which could make that daemon's start fail.
  const absent = members.filter((member) => !isRunning(sources, member)).map(({ node }) => node);
  if (absent.length > 0)
    return [
      uncheckedPart(
        first.place,
        "validation",
        `The pair is not known to be running on ${formatList(absent)}.`,
      ),
    ];
  const tests = await sources.commands.testPair(first.policy);
  // Afterward, because some devices allow only one session.
  const { refusal } = await checkWiring({ ...sources, hub: sources.nodes.hub }, first.policy);
  return [...validationRisks(first.place, tests), ...planRisks(first.place, refusal ? [refusal] : [])];
}

function isRunning({ nodes: { hub }, live, status }: Sources, { node, role, place }: Member): boolean {
  if (!hub.isOnline(node)) return false;
  if (role === "host") return true;
  const report = live.get(node)?.status;
  // The witness of an adopted pair has no policy, and so no report.
  if (role === "witness") return report?.service !== "witness" || report.witness.running;
  const view = status.snapshots.now().mscs.find(({ name }) => name === place.name)?.view;
  return (
    view?.nodes.some(({ name, state }) => name === node && (state === "up" || state === "paused")) ?? false
  );
}
