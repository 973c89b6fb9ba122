/** Decides which version a copy of a database needs, how clients log in to it, and why it is refused. */
import type { FindingMessage } from "../../fixes/finding.ts";
import { defineMessages, shellWord } from "../../fleet/index.ts";
import {
  type DatabaseSituation,
  databaseObjection,
  refuseLocked,
  refuseOffline,
  refuseOutdated,
} from "../databases/job-refusals.ts";
import type { StoredDatabase } from "./archive.ts";
import type { DatabaseCopy } from "./messages.ts";

export const copyUser = "bulkhead_copy";

/** Channel binding proves that the server knows the password too, so its certificate needs no CA. */
export const copyTls = { sslmode: "require", channel_binding: "require" } as const;

export function copyUri({ host, port, password }: DatabaseCopy): string {
  const login = password === null ? copyUser : `${copyUser}:${password}`;
  const server = host.includes(":") ? `[${host}]` : host;
  return `postgresql://${login}@${server}:${port}/postgres?${new URLSearchParams(copyTls).toString()}`;
}

/** `databases` are oldest first. For a time before all backups it is the oldest version, whose restore says which times there are. */
export function majorAt(databases: readonly StoredDatabase[], at: number | null): string | undefined {
  const backedUp = databases.filter(({ backups }) => backups.length > 0);
  const hasBegun = ({ backups }: StoredDatabase): boolean =>
    at === null || backups.some(({ finishedAt }) => finishedAt <= at);
  return (backedUp.findLast(hasBegun) ?? backedUp[0])?.major;
}

export const copyObjection = defineMessages({
  exists: (id: string) => ({
    message: "It already has a copy, which may be in use.",
    fix: `Remove that copy first: bulkhead database copy ${shellWord(id)} --remove`,
  }),
  none: (id: string) => ({
    message: "It has no copy.",
    fix: `Start one: bulkhead database copy ${shellWord(id)} --to TIME`,
  }),
  unanswered: (message: string) => ({ message, fix: "Check the backup machine, and try again." }),
});

/** A copy needs only the backup machine, because it is needed most when the pair is down. */
export function refuseCopyJob(
  situation: DatabaseSituation,
  { at, now }: { at: number | null; now: number },
): FindingMessage | null {
  const { database } = situation;
  const machine = database.group.backup?.machine;
  if (!machine) return databaseObjection("no-backups", database);
  if (at !== null && at > now) return databaseObjection("future", at);
  return refuseOffline(situation, [machine]) ?? refuseOutdated(situation, [machine]);
}

export function refuseRecovery(situation: DatabaseSituation): FindingMessage | null {
  const primary = situation.live?.primary;
  if (!primary) return databaseObjection("no-primary");
  return (
    refuseLocked(situation) ?? refuseOffline(situation, [primary]) ?? refuseOutdated(situation, [primary])
  );
}
