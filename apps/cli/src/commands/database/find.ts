/** Finds a service's replicated PostgreSQL by the name that the admin typed. */

import type { DatabaseBackupView, DatabaseTarget, DatabaseView } from "@bulkhead/api";
import { serviceId } from "@bulkhead/core/fleet";
import { type FleetObject, resolveName, whyUnusable } from "@bulkhead/core/names";
import { Failure, httpStatusOf } from "../../failure.ts";
import { loadNames } from "../../fleet-names.ts";
import type { Session } from "../../session.ts";

export type Database = DatabaseView & { backup: DatabaseBackupView | null };

export const targetOf = ({ cluster, group }: DatabaseTarget): DatabaseTarget => ({ cluster, group });
export const idOf = ({ cluster, group }: DatabaseTarget): string => serviceId(cluster, group);

/** Null if no group has that name. */
export function groupNamed(all: readonly FleetObject[], name: string): DatabaseTarget | null {
  const found = resolveName(all, name, ["group"]);
  const [only] = found;
  if (!only?.cluster) return null;
  const why = whyUnusable(name, found);
  if (why !== null) throw new Failure(why, { exitCode: 2, wantsHint: false });
  return { cluster: only.cluster, group: only.name };
}

/** Null for any other group. */
export function databaseOf(session: Session, target: DatabaseTarget): Promise<Database | null> {
  return session
    .api()
    .databases.get.query(targetOf(target))
    .catch((error: unknown) => {
      if (httpStatusOf(error) === 404) return null;
      throw error;
    });
}

/** Unlike `findDatabase`, it waits for no node. */
export async function findGroup(session: Session, name: string): Promise<DatabaseTarget> {
  const target = groupNamed(await loadNames(session), name);
  if (target !== null) return target;
  throw new Failure(`No service of a pair is named ${name}. To list the services, run bulkhead status.`);
}

export async function findDatabase(session: Session, name: string): Promise<Database> {
  const target = await findGroup(session, name);
  const database = await session.api().databases.get.query(target);
  if (database !== null) return database;
  throw new Failure(`${idOf(target)} has no replicated PostgreSQL.`, { wantsHint: false });
}
