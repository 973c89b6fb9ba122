/** Jobs and their steps. Rows are stored unencrypted, so they must never contain keys or other secrets. */
import { type Client, toJsonText, toMs, toMsOrNull } from "../client.ts";
import type { Job, JobStep } from "../generated/client.ts";

export interface JobStepRow {
  jobId: string;
  position: number;
  /** Shown to users. */
  name: string;
  /** The clusters, pairs and nodes that the step affects. They determine its lock and which limited roles can see it. */
  clusters: string[];
  nodes: string[];
  /** JSON that the step needs in order to run or resume. */
  data: unknown;
  /** In a finished job, `pending` means that the step never started. `skipped` means that there was nothing to do. */
  state: "pending" | "running" | "done" | "skipped" | "failed" | "refused" | "canceled";
  message: string | null;
  startedAt: number | null;
  finishedAt: number | null;
}

export interface JobRow {
  id: string;
  kind:
    | "deployment"
    | "key-rotation"
    | "agent-update"
    | "patch-run"
    | "maintenance"
    | "drill"
    | "database"
    | "backup"
    | "release"
    | "restart";
  /** A deployment's plan hash, the cluster of a key rotation or release, an agent update's release, a patch run's update, the node in maintenance, a drill's `gentle` or `hard`, or the ID of a database's service. */
  subject: string;
  title: string;
  /** The job that started this one as part of its own work. */
  parentId: string | null;
  /** JSON whose shape depends on `kind`. */
  input: unknown;
  by: string;
  state: "running" | "done" | "failed" | "canceled";
  /** The result, once the job has finished. */
  message: string | null;
  /** Set as soon as cancellation is requested, which may be before the job stops. */
  canceledBy: string | null;
  startedAt: number;
  finishedAt: number | null;
  steps: JobStepRow[];
}

type StepKey = Pick<JobStepRow, "jobId" | "position">;

export interface JobChanges {
  jobs: readonly Omit<JobRow, "steps">[];
  steps: readonly JobStepRow[];
}

export interface JobQuery {
  limit: number;
  /** ID of the last job on the previous page. */
  before: string | null;
  kind?: JobRow["kind"] | undefined;
  subject?: string | undefined;
  state?: JobRow["state"] | undefined;
  /** Only jobs with a step that affects nothing but these clusters. */
  within?: readonly string[] | undefined;
}

export function jobStore(client: Client, mayChange: () => Promise<void> = async () => {}) {
  /** Oldest first. */
  const find = async (where: { id: { in: string[] } } | { state: "running" }) => {
    const rows = await client.job.findMany({
      where,
      orderBy: [{ startedAt: "asc" }, { id: "asc" }],
      include: { steps: { orderBy: { position: "asc" } } },
    });
    return rows.map(jobFromRow);
  };
  const byIds = (rows: readonly { id: string }[]) => find({ id: { in: rows.map(({ id }) => id) } });
  return {
    get: async (id: string): Promise<JobRow | null> => (await byIds([{ id }]))[0] ?? null,
    /** Oldest first. */
    unfinished: (): Promise<JobRow[]> => find({ state: "running" }),
    /** The newest job of this kind for each subject, oldest first. */
    async latest(kind: JobRow["kind"], state?: JobRow["state"]): Promise<JobRow[]> {
      return await byIds(
        await client.$queryRaw`
          select distinct on ("subject") "id" from "Job"
          where "kind" = ${kind} and "state" = coalesce(${state ?? null}::text, "state") order by "subject", "startedAt" desc`,
      );
    },
    /** Newest first, without child jobs. */
    async list({ limit, before, kind, subject, state, within }: JobQuery): Promise<JobRow[]> {
      const clusters = within?.map((name) => name.toLowerCase()) ?? [];
      const ids = await client.$queryRaw<{ id: string }[]>`
        select "id" from "Job" as job
        where "parentId" is null
          and "kind" = coalesce(${kind ?? null}::text, "kind")
          and "subject" = coalesce(${subject ?? null}::text, "subject")
          and "state" = coalesce(${state ?? null}::text, "state")
          and (${before}::text is null or ("startedAt", "id") < (select "startedAt", "id" from "Job" where "id" = ${before}))
          and (${within === undefined} or exists (
            select from "JobStep" where "jobId" = job."id"
              and (select bool_and(lower(name) = any(${clusters}::text[])) from unnest("clusters") as name)))
        order by "startedAt" desc, "id" desc limit ${limit}`;
      return (await byIds(ids)).toReversed();
    },
    /** Changes when a dump is loaded, but not with a restart or a failover to a streaming replica. */
    async storageId(): Promise<string> {
      const [row] = await client.$queryRaw<{ id: string }[]>`
        select oid || '/' || '"Setting"'::regclass::oid as id from pg_database where datname = current_database()`;
      return row?.id ?? "";
    },
    /** Empty if the step has no output. */
    async output({ jobId, position }: StepKey): Promise<string> {
      return (
        (await client.jobOutput.findUnique({ where: { jobId_position: { jobId, position } } }))?.text ?? ""
      );
    },
    async putOutput({ jobId, position }: StepKey, text: string): Promise<void> {
      await mayChange();
      const where = { jobId_position: { jobId, position } };
      await client.jobOutput.upsert({ where, create: { jobId, position, text }, update: { text } });
    },
    /** Inserts or updates the rows in one statement. Progress alone needs no audit event, so this also works outside `Db.change`. */
    async put({ jobs, steps }: JobChanges): Promise<void> {
      await mayChange();
      await client.$executeRaw`
        with jobs as (
          insert into "Job" select * from json_populate_recordset(null::"Job", ${toColumns(jobs)}::json)
          on conflict ("id") do update set "state" = excluded."state", "message" = excluded."message", "input" = excluded."input",
            "canceledBy" = excluded."canceledBy", "finishedAt" = excluded."finishedAt")
        insert into "JobStep" select * from json_populate_recordset(null::"JobStep", ${toColumns(steps)}::json)
        on conflict ("jobId", "position") do update set "clusters" = excluded."clusters", "data" = excluded."data",
          "state" = excluded."state", "message" = excluded."message", "startedAt" = excluded."startedAt", "finishedAt" = excluded."finishedAt"`;
    },
  };
}

function toColumns(rows: readonly Pick<JobStepRow, "startedAt" | "finishedAt">[]): string {
  const time = (ms: number | null) => (ms === null ? null : new Date(ms).toISOString());
  return toJsonText(
    rows.map((row) => ({
      ...row,
      steps: undefined,
      startedAt: time(row.startedAt),
      finishedAt: time(row.finishedAt),
    })),
  );
}

function jobFromRow(row: Job & { steps: JobStep[] }): JobRow {
  return {
    ...row,
    kind: row.kind as JobRow["kind"],
    state: row.state as JobRow["state"],
    startedAt: toMs(row.startedAt),
    finishedAt: toMsOrNull(row.finishedAt),
    steps: row.steps.map((step) => ({
      ...step,
      state: step.state as JobStepRow["state"],
      startedAt: toMsOrNull(step.startedAt),
      finishedAt: toMsOrNull(step.finishedAt),
    })),
  };
}
