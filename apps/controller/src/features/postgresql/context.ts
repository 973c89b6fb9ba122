/** The parts of the controller that this feature works with, and the state of a database that they report. */
import type { Actor } from "@bulkhead/api";
import { type Message, refusalLine, verbatim } from "@bulkhead/core/fleet";
import type { Database, DatabaseSituation, NamedJob, PairCommand, PairOperation } from "@bulkhead/core/mscs";
import type { Base } from "../../base/feature.ts";
import type { CommandsFeature } from "../commands/feature.ts";
import type { Applier } from "../deployments/apply.ts";
import { jobLabel, type LockHolder } from "../jobs/job-kind.ts";
import type { JobRunner } from "../jobs/job-runner.ts";
import { type AskSources, hasOutdatedAgent } from "../nodes/ask-database.ts";
import type { SecretsFeature } from "../secrets/feature.ts";
import type { NamedSecrets } from "../secrets/named-secrets.ts";
import type { ServiceVerifier } from "../services/feature.ts";
import type { SnapshotBuilder } from "../status/snapshot.ts";
import type { BackupMonitor } from "./backups/monitor.ts";
import { observe } from "./catalog.ts";
import type { Readings } from "./servers/readings.ts";

export interface PostgresqlContext extends AskSources, Pick<Base, "db" | "clock" | "feed" | "failures"> {
  runner: JobRunner;
  readings: Readings;
  backups: BackupMonitor;
  namedSecrets: Pick<NamedSecrets, "resolve" | "usesOf">;
  applier: Applier;
  storeSecret: SecretsFeature["storeSecret"];
  /** The fleet's machines were sent the certificates that a verifying connection string needs. */
  isTlsDeployed(database: Database): boolean;
  verifier: ServiceVerifier;
  mscs: Pick<CommandsFeature["mscs"], "command">;
  snapshots: Pick<SnapshotBuilder, "now">;
}

export const namedJob = (job: LockHolder): NamedJob => ({ id: job.id, label: jobLabel(job) });

export function situationOf(context: PostgresqlContext, database: Database): DatabaseSituation {
  const holder = context.runner.lockHolder({ clusters: [database.pair.cluster], nodes: database.nodes });
  return {
    database,
    live: observe(context, database),
    lockHolder: holder && namedJob(holder),
    isOnline: (node) => context.hub.isOnline(node),
    isOutdated: (node) => hasOutdatedAgent(context, node),
  };
}

export function groupCommand(
  { group }: Database,
  verb: "online" | "offline" | "move",
  to: string | null = null,
): PairCommand {
  return { verb, object: { kind: "group", name: group.name }, to, mode: null, deadlineS: null };
}

/** Sends a job's command to the pair. `error` says why the pair has not accepted it. */
export async function commandPair(
  { mscs }: PostgresqlContext,
  { pair }: Database,
  { order, actor }: { order: PairCommand; actor: Actor },
): Promise<{ operation: PairOperation; error: null } | { error: Message }> {
  const answer = await mscs.command(actor, { cluster: pair.cluster, order, confirm: true, isForJob: true });
  if ("missing" in answer) return { error: verbatim(answer.fix) };
  if ("refusals" in answer) return { error: verbatim(answer.refusals.map(refusalLine).join(" ")) };
  const isAccepted = answer.state === "running" || answer.state === "done";
  return isAccepted ? { operation: answer, error: null } : { error: verbatim(answer.message) };
}
