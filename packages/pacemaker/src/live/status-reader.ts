/**
 * Runs crm_mon, and discards a status that lacks a node's resource history. Pacemaker erases that history and writes it again after an
 * election, which a command's write can cause, and in a refresh. In between, everything on that node seems to have stopped.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { CrmMonData } from "@bulkhead/core/mscs";
import type { CibFacts } from "../cib/facts.ts";
import type { Execute } from "../machine/execute.ts";
import { crmMonArguments, readCrmMon } from "./crm-mon.ts";

/** The history can also stay empty, for example after a node's last resource was removed. */
const maxRereads = 10;
const pauseMs = 50;

/** Rejects if Pacemaker is not responding. */
export type StatusReader = (facts: Promise<CibFacts>) => Promise<CrmMonData>;

export function createStatusReader(run: Execute): StatusReader {
  let owners: string[] = [];

  async function readOnce(facts: Promise<CibFacts>): Promise<CrmMonData> {
    const [cib, done] = await Promise.all([facts, run("crm_mon", crmMonArguments, { timeZone: "UTC" })]);
    if (done.code === null) throw new Error("crm_mon timed out");
    // Errors are also printed as XML on stdout, and the parser detects them.
    return readCrmMon(done.stdout, cib.cloneGroups, cib.dualPrimaries);
  }

  return async (facts) => {
    const before = owners;
    let data = await readOnce(facts);
    for (let count = 0; count < maxRereads && before.some((node) => isErased(data, node)); count += 1) {
      await sleep(pauseMs);
      data = await readOnce(facts);
    }
    owners = ownersIn(data);
    return data;
  };
}

function ownersIn(data: CrmMonData): string[] {
  const running = data.groups.flatMap(({ resources }) => resources.flatMap(({ nodes }) => nodes));
  return [...new Set(running)].filter((node) => !isErased(data, node));
}

/** A real stop leaves a record. */
function isErased({ nodes, operations }: CrmMonData, node: string): boolean {
  return (
    nodes.some(({ name, online }) => name === node && online) && !operations.some((one) => one.node === node)
  );
}
