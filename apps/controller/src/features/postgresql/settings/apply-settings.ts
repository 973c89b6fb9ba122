/** Puts a deployment's settings and clients into effect, once the nodes have its policy. */
import { paragraph } from "@bulkhead/core/fleet";
import {
  type Database,
  type DatabaseOutcome,
  type DatabaseStatus,
  databaseIn,
  followersOf,
  sayRestart,
} from "@bulkhead/core/mscs";
import { outsideVerdictMaxMs } from "@bulkhead/core/services";
import type { DatabaseWork, SettingsChange } from "../../deployments/lane-databases.ts";
import { observe, pairView } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { RollingRestart } from "./rolling-restart.ts";

/** The resource agent reloads at its next check, and agents may have to reconnect first. */
const loadWithinMs = 60_000;
/** For the other resources of the group to start after a move. */
const serveWithinMs = 30_000 + outsideVerdictMaxMs;
const everyMs = 250;

export async function applySettings(
  context: PostgresqlContext,
  { pair, change, wasWorking }: SettingsChange,
  work: DatabaseWork,
): Promise<DatabaseOutcome> {
  const { readings } = context;
  const database = databaseIn(pair, change);
  // The plan has announced no restart for the admin's own pending changes.
  const pendingOn = ({ pendingRestart }: DatabaseStatus): string[] =>
    pendingRestart.filter((name) => change.names.includes(name.toLowerCase()));
  const isDue = (status: DatabaseStatus): boolean => pendingOn(status).length > 0;
  const verify = async (): Promise<DatabaseOutcome | null> =>
    wasWorking ? await findHarm(context, database, work) : null;
  if (!work.progress) {
    const halt = (await awaitLoaded(context, database, work)) ?? (await verify());
    if (halt) return halt;
    if (!readings.running(database).some(({ status }) => isDue(status))) return { result: "done" };
  }
  const restart = new RollingRestart(context, database, work);
  const outcome = await restart.run(isDue);
  if (outcome.result === "harmed") return outcome;
  const harm = outcome.result === "done" ? await verify() : null;
  if (harm) return harm;
  await readings.read(database);
  const [primary, replica] = readings.running(database);
  const reverted = readings.running(database).flatMap(({ node, status }) => (status.isCurrent ? [] : node));
  if (reverted.length > 0)
    return { result: "harmed", message: sayRestart("not-loaded", database.id, reverted) };
  // The former primary may have started before it learned of a lowered limit.
  if (outcome.result === "done" && primary?.status.isPrimary && !isDue(primary.status))
    if (replica && isDue(replica.status)) {
      const halt = await restart.restartStandby(replica.node, replica.status.startedAt);
      if (halt) return halt;
    }
  // A follower cannot go below the limits of its source.
  const names = primary?.status.isPrimary ? pendingOn(primary.status) : [];
  if (names.length === 0) return outcome;
  return {
    result: "blocked",
    message: paragraph(outcome.message, sayRestart("still-pending", database.id, names)),
  };
}

/** Null once every running server has the policy's settings. A server that is not running reads them when it starts. */
async function awaitLoaded(
  context: PostgresqlContext,
  database: Database,
  work: DatabaseWork,
): Promise<DatabaseOutcome | null> {
  const { readings } = context;
  const outdated = (): string[] =>
    readings.running(database).flatMap(({ node, status }) => (status.isCurrent ? [] : node));
  const isHeard = (): boolean => {
    const live = observe(context, database);
    if (live?.primary) return readings.running(database).some(({ node }) => node === live.primary);
    return live !== null && (live.group.state !== "pending" || followersOf(live.group).length > 0);
  };
  const isLoaded = async (): Promise<boolean> => {
    await readings.read(database);
    return isHeard() && outdated().length === 0;
  };
  // Pacemaker runs no checks in maintenance, and the lane has said so.
  if (pairView(context, database)?.isMaintenance) return { result: "done" };
  await work.save({ activity: sayRestart("loading", database.id) });
  if (await work.job.until(isLoaded, { withinMs: loadWithinMs, everyMs })) return null;
  if (outdated().length > 0)
    return { result: "harmed", message: sayRestart("not-loaded", database.id, outdated()) };
  const primary = observe(context, database)?.primary;
  const error = readings.servers(database).find(({ node }) => node === primary)?.error ?? null;
  return { result: "blocked", message: sayRestart("unverified", database.id, error) };
}

/** Null unless the database's clients fail, by its nodes' checks or by those from outside. */
async function findHarm(
  { verifier }: PostgresqlContext,
  { id, pair }: Database,
  work: DatabaseWork,
): Promise<DatabaseOutcome | null> {
  const service = () => verifier.of(pair.cluster).find((one) => one.id === id);
  // A client holds that lock, so a rollback would not help.
  const isHarmed = (): boolean | undefined => service()?.affectsClients && service()?.cause !== "lock-waits";
  const isServing = (): boolean => isHarmed() === false && service()?.outside?.state !== "pending";
  await work.save({ activity: sayRestart("verifying", id) });
  verifier.recheck(id);
  await work.job.until(isServing, { withinMs: serveWithinMs, everyMs });
  const last = service();
  return last && isHarmed()
    ? { result: "harmed", message: sayRestart("not-serving", id, last.reason) }
    : null;
}
