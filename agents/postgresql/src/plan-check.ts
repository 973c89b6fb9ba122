/** Answers the planner: would this node's PostgreSQL work with a planned policy? It changes nothing. */

import { type Finding, warning } from "@bulkhead/core/finding";
import { errorText } from "@bulkhead/core/fleet";
import { hasDeclarations, type Source } from "@bulkhead/core/mscs";
import { statusFindings, trialFindings } from "@bulkhead/core/mscs/database-agent";
import { checkClients } from "./activity/clients.ts";
import type { StatusReader } from "./activity/status.ts";
import { tryOnScratchServer } from "./declared/scratch-server.ts";
import { sourceFindings } from "./move-in/check-source.ts";
import { locate, type PairDatabase } from "./server/database.ts";
import type { Machine } from "./server/machine.ts";

export interface PlannedDatabase {
  planned: PairDatabase;
  /** Undefined for a database that this node doesn't have yet. */
  applied: PairDatabase | undefined;
  /** The password of the planned source. The controller sends it only if the source is to be checked. */
  password: string | null;
  reader: StatusReader;
}

export async function checkPlanned(machine: Machine, check: PlannedDatabase): Promise<Finding[]> {
  const skipped = (what: string) => (cause: unknown) => [
    warning(
      `${what} not checked on ${machine.node}: ${errorText(cause).replace(/\.$/, "")}.`,
      "Fix that, and create the plan again.",
    ),
  ];
  const [planned, running] = await Promise.all([
    installationFindings(machine, check).catch(skipped("PostgreSQL was")),
    serverFindings(machine, check).catch(skipped("The connected clients were")),
  ]);
  return [...planned, ...running];
}

async function installationFindings(
  machine: Machine,
  { planned, password }: PlannedDatabase,
): Promise<Finding[]> {
  const location = await locate(machine, planned);
  const trial = await tryOnScratchServer(machine, planned, location);
  const findings = trialFindings(machine.node, planned, trial);
  const { follow } = planned.resource;
  if (!follow || password === null) return findings;
  const source = { ...follow, password };
  return [...findings, ...(await sourceFindings(machine, { target: planned, source, location, trial }))];
}

/** Unlike a plan's check, this rejects if a part of it cannot run, because data is set aside next. */
export async function checkForCopying(
  machine: Machine,
  target: PairDatabase,
  source: Source,
): Promise<Finding[]> {
  const location = await locate(machine, target);
  const trial = await tryOnScratchServer(machine, target, location);
  if (trial.outcome !== "started") throw new Error(`A temporary server does not start: ${trial.cause}.`);
  return await sourceFindings(machine, { target, source, location, trial });
}

async function serverFindings(
  machine: Machine,
  { planned, applied, reader }: PlannedDatabase,
): Promise<Finding[]> {
  const layout = applied && (await machine.layoutOf(applied.resource, applied.id));
  if (!applied || !layout || !hasDeclarations(planned)) return [];
  const status = await reader.read(machine, { ...applied, settings: planned.settings });
  return [
    ...(await checkClients(machine, { planned, applied, layout }, reader.clients)),
    ...statusFindings(machine.node, planned, status),
  ];
}
