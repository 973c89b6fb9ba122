/**
 * Runs crm_mon, and marks the resources whose history is missing. Pacemaker erases a node's history and writes it again after an election,
 * which a command's write can cause, and in a refresh. In between, everything on that node seems to have stopped.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { CrmMonData } from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime/machine";
import type { CibFacts } from "../cib/facts.ts";
import { readStoppedProbes } from "../cib/probe-records.ts";
import { crmMonArguments, readCrmMon } from "./crm-mon.ts";

/** Most gaps are over by then, and never show as an unknown state. */
const maxRereads = 10;
const pauseMs = 50;

/** Rejects if Pacemaker is not responding. */
export type StatusReader = (facts: Promise<CibFacts>) => Promise<CrmMonData>;

type Placement = NonNullable<CrmMonData["unrecorded"]>[number];

const isSame = (a: Placement, b: Placement): boolean => a.resource === b.resource && a.node === b.node;

export function createStatusReader(run: Execute): StatusReader {
  let running: Placement[] = [];
  let unrecorded: Placement[] = [];

  async function readOnce(facts: Promise<CibFacts>): Promise<CrmMonData> {
    const [cib, done] = await Promise.all([facts, run("crm_mon", crmMonArguments, { timeZone: "UTC" })]);
    if (done.code === null) throw new Error("crm_mon timed out");
    // Errors are also printed as XML on stdout, and the parser detects them.
    return readCrmMon(done.stdout, cib.cloneGroups, cib.dualPrimaries);
  }

  /** crm_mon omits a probe that has found a resource stopped, so only the CIB can prove that. */
  async function withoutRecord(data: CrmMonData, expected: Placement[]): Promise<Placement[]> {
    const vanished = expected.filter((placement) => hasVanished(data, placement));
    if (vanished.length === 0) return [];
    const stopped = readStoppedProbes((await run("cibadmin", ["--query"])).stdout);
    return vanished.filter((placement) => !stopped.some((probe) => isSame(probe, placement)));
  }

  return async (facts) => {
    const [before, earlier] = [running, unrecorded];
    const isNew = (placement: Placement): boolean => before.includes(placement);
    for (let count = 0; ; count += 1) {
      const data = await readOnce(facts);
      const missing = await withoutRecord(data, [...before, ...earlier]);
      if (count === maxRereads || !missing.some(isNew)) {
        [running, unrecorded] = [placementsIn(data), missing];
        return missing.length === 0 ? data : { ...data, unrecorded: missing };
      }
      await sleep(pauseMs);
    }
  };
}

function placementsIn({ groups }: CrmMonData): Placement[] {
  return groups.flatMap(({ resources }) =>
    resources.flatMap(({ id, nodes }) => nodes.map((node) => ({ resource: id, node }))),
  );
}

/** A real stop leaves a record. */
function hasVanished({ nodes, groups, operations }: CrmMonData, placement: Placement): boolean {
  const listed = groups.flatMap(({ resources }) => resources).find(({ id }) => id === placement.resource);
  if (!listed || (listed.clone ? listed.nodes.includes(placement.node) : listed.nodes.length > 0))
    return false;
  return (
    nodes.some(({ name, online }) => name === placement.node && online) &&
    !operations.some((operation) => isSame(operation, placement))
  );
}
