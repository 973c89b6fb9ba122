/** Reads node attributes from Pacemaker's attribute manager, and leaves requests for resource agents there. */

import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import { type Execute, executeOk, ProgramError } from "@bulkhead/runtime/machine";

/** A resource on one node. */
interface Instance {
  id: string;
  node: string;
}

const applyLimitMs = 30_000;

/** Resolves once queries on this node see the request, so that its absence then means that it was taken. Null withdraws it. */
export async function request(run: Execute, instance: Instance, verb: string | null): Promise<void> {
  const change = (kind: string, ...args: string[]) =>
    executeOk(run, ["attrd_updater", "--private", ...nameOf(instance, kind), ...args]);
  if (verb === null) return void (await change("request", "--delete"));
  await change("request", "--update", verb);
  // An update applies only after a round trip through Corosync, and `--wait` needs Pacemaker 2.1.6. Updates keep their
  // order, so a second one shows when the first has applied, even if the resource agent has removed it by then.
  const receipt = randomUUID();
  await change("receipt", "--update", receipt);
  const deadline = performance.now() + applyLimitMs;
  while ((await reported(run, instance, "receipt")) !== receipt) {
    if (performance.now() > deadline)
      throw new ProgramError(
        `Pacemaker has not delivered the request to ${instance.node}. Check the heartbeat networks`,
        null,
      );
    await pause(20);
  }
}

const nameOf = ({ id, node }: Instance, kind: string): string[] => [
  "--node",
  node,
  "--name",
  `bulkhead-${kind}-${id}`,
];

/** The attribute `bulkhead-KIND-ID`, or an empty string. Unlike the CIB, this is never behind the resource agent. */
export async function reported(run: Execute, instance: Instance, kind: string): Promise<string> {
  const output = await queryAttribute(run, nameOf(instance, kind));
  const value = / value="(.*)"/.exec(output)?.[1] ?? "";
  // Pacemaker 3 escapes quotes.
  return value === "(null)" ? "" : value.replaceAll('\\"', '"');
}

/** attrd_updater's exit code if no node has the attribute: 105 in early releases of Pacemaker 2.1, and 78 in 2.1.5 and 3. */
const absentExits = new Set<number | null>([78, 105]);

/** An absent attribute has no output. Any other failure rejects, because it says nothing about the value. */
export function queryAttribute(run: Execute, args: readonly string[]): Promise<string> {
  return executeOk(run, ["attrd_updater", "--query", ...args]).catch((error: unknown) => {
    if (error instanceof ProgramError && absentExits.has(error.code)) return "";
    throw error;
  });
}
