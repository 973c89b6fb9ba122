/** The stored form of the jobs, and the steps that each job consists of. */

import assert from "node:assert/strict";
import type { Actor, DatabaseTarget } from "@bulkhead/api";
import { type Database, type Mark, type Recovery, type Restored, repositoryIdOf } from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import { type NewStep, newJob } from "../../jobs/job-kind.ts";

const replacingWork = ["restore", "follow", "cutover", "upgrade"] as const;

export interface JobInput extends DatabaseTarget {
  work: (typeof replacingWork)[number] | "backup" | "copy" | "recover";
  actor: Actor;
  /** See `repositoryIdOf`. */
  repository: string;
  /** The time that a restore goes back to. Null is the end of the archive. */
  at?: number | null;
  /** The label of the backup that the admin has chosen for a restore. */
  backup?: string | null;
  /** An admin had taken the group offline before the job began. */
  wasOffline?: boolean;
  isSourceLost?: boolean;
  /** The major versions of an upgrade. */
  versions?: { from: string; to: string };
  /** For how long a copy runs. */
  hours?: number;
  recovery?: Recovery;
}

/** Each step's name, from the node that it runs on. */
const stepNames = {
  schedule: () => "Schedule the backups",
  "back-up": () => "Take a backup",
  mark: () => "Mark the primary's position",
  install: (node: string) => `Install PostgreSQL on ${node}`,
  test: () => "Restore and check the backup",
  plan: () => "Plan a restore on the primary",
  archive: () => "Archive the latest WAL",
  prepare: (node: string) => `Restore the backup on ${node}`,
  offline: () => "Take the database offline",
  finish: () => "Finish the recovery",
  "set-aside": (node: string) => `Set the data aside on ${node}`,
  replace: (node: string) => `Switch to the restored data on ${node}`,
  online: () => "Bring the database online",
  follow: () => "Copy the source",
  promote: (node: string) => `Promote ${node}`,
  configure: (node: string) => `Copy the settings on ${node}`,
  rehearse: (node: string) => `Rehearse on a copy on ${node}`,
  convert: (node: string) => `Convert the data on ${node}`,
  switch: (node: string) => `Switch to the new version on ${node}`,
  tidy: (node: string) => `Remove the old version's links on ${node}`,
  analyze: () => "Collect statistics",
  copy: (node: string) => `Restore a copy on ${node}`,
  serve: () => "Start the copy",
  recover: (node: string) => `Transfer the data to ${node}`,
  protect: () => "Wait until the pair is protected",
};
export type Action = keyof typeof stepNames;

export interface StepData {
  action: Action;
  /** Empty for a step that concerns the whole pair. */
  node: string;
  mark?: Mark;
  restored?: Restored;
  /** The version of PostgreSQL that a copy needs. */
  major?: string;
  /** The step halted without a result, for example because its machine could not be reached. */
  hasGivenUp?: true;
}

export const inputOf = ({ input }: JobRow): JobInput => input as JobInput;
export const dataOf = ({ data }: JobStepRow): StepData => data as StepData;

export function isReplacement({ kind, input }: JobRow): boolean {
  return kind === "database" && replacingWork.some((work) => work === (input as JobInput | null)?.work);
}

export const hasWork = ({ kind, input }: JobRow, work: JobInput["work"]): boolean =>
  kind === "database" && (input as JobInput | null)?.work === work;

export const isPasswordJob = ({ input }: JobRow): boolean =>
  (input as { changesPassword?: boolean } | null)?.changesPassword === true;

export function stepOf({ steps }: JobRow, ...actions: Action[]): JobStepRow | undefined {
  return steps.find((step) => actions.includes(dataOf(step).action));
}

/** Whether the first step with one of these actions has started. */
export function hasBegun(row: JobRow, ...actions: Action[]): boolean {
  return (stepOf(row, ...actions)?.state ?? "pending") !== "pending";
}

/** The end of the name of the previous data, such as 20270104T093000Z. */
export function suffixOf({ startedAt }: JobRow): string {
  return new Date(startedAt).toISOString().replaceAll(/[-:]|\.\d+/g, "");
}

export type PlannedStep = readonly [action: Action, node?: string];

export interface PlannedJob extends Omit<JobInput, keyof DatabaseTarget | "actor" | "repository"> {
  title: string;
  steps: readonly PlannedStep[];
}

export function backupMachineOf({ backup }: Database["group"]): string {
  assert(backup?.machine, "Bulkhead takes the backups of this group");
  return backup.machine;
}

export function backupJob(
  { id, group }: Database,
  { hasBackup, hasTest }: { hasBackup: boolean; hasTest: boolean },
): PlannedJob {
  const machine = backupMachineOf(group);
  const backup = (["schedule", "back-up"] as const).map((action): PlannedStep => [action, machine]);
  const test: PlannedStep[] = [["mark"], ["install", machine], ["test", machine], ["plan"]];
  return {
    work: "backup",
    title: `${hasBackup ? "Backup" : "Restore test"} of ${id}`,
    steps: [...(hasBackup ? backup : []), ...(hasTest ? test : [])],
  };
}

/** The peer's data goes first. Otherwise, a start between the two steps would run the peer's data, and set the restored data aside. */
export function restoreSteps({ nodes }: Database, node: string): PlannedStep[] {
  const peers = nodes.filter((one) => one !== node).map((peer): PlannedStep => ["set-aside", peer]);
  const staging: PlannedStep[] = [["archive"], ["prepare", node], ["offline"], ["finish", node]];
  return [...staging, ...peers, ["replace", node], ["online"], ["protect"]];
}

export function followSteps({ nodes }: Database): PlannedStep[] {
  return [["offline"], ...nodes.map((node): PlannedStep => ["set-aside", node]), ["follow"]];
}

export function jobRow(
  database: Database,
  planned: PlannedJob,
  { actor, now }: { actor: Actor; now: number },
): JobRow {
  const { id, pair, group, nodes } = database;
  const { title, steps, ...rest } = planned;
  const input: JobInput = {
    ...rest,
    cluster: pair.cluster,
    group: group.name,
    actor: { kind: actor.kind, id: actor.id, name: actor.name },
    repository: repositoryIdOf(pair.cluster, group),
  };
  const rows = steps.map(([action, node = ""]): NewStep => {
    const data: StepData = { action, node };
    return { name: stepNames[action](node), clusters: [pair.cluster], nodes, data };
  });
  const kind = planned.work === "backup" ? "backup" : "database";
  return newJob({ kind, subject: id, title, by: actor.name, startedAt: now, input, steps: rows });
}
