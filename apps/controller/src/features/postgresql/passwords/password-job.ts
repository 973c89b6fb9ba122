/** The job that retires a user's previous password, once every host has restarted with the new one. It holds no lock, and knows no password. */
import { type Message, paragraph, verbatim } from "@bulkhead/core/fleet";
import { type Database, sayRestart } from "@bulkhead/core/mscs";
import type { JobRow, JobStepRow } from "@bulkhead/db";
import {
  type Conclusion,
  type FinalState,
  type Job,
  type JobKind,
  newJob,
  type StepResult,
  type StepStatus,
} from "../../jobs/job-kind.ts";
import type { Polled } from "../../jobs/poll.ts";
import { askDatabase } from "../../nodes/ask-database.ts";
import { findDatabase, observe } from "../catalog.ts";
import type { PostgresqlContext } from "../context.ts";
import { conclusion, haltOf } from "../jobs/conclusions.ts";
import { isPasswordJob } from "../jobs/stored-job.ts";
import { deployedLogins, hostsBehind } from "./deployed-logins.ts";
import { say } from "./messages.ts";

interface Input {
  name: string;
  /** The one that has the new password. */
  login: string;
  secret: string;
  deployment: string;
}

const inputOf = ({ input }: JobRow): Input => input as Input;
/** Enough for a failover, or for both nodes to reboot. A host is awaited for as long as it takes. */
const patienceMs = 600_000;
const failed = (message: Message): StepResult => ({ state: "failed", message });

export function passwordJob(
  { id, pair }: Database,
  input: Input,
  start: Pick<JobRow, "by" | "startedAt">,
): JobRow {
  return newJob({
    ...start,
    kind: "database",
    subject: id,
    title: `New password for ${input.name} in ${id}`,
    input: { ...input, changesPassword: true },
    steps: ["Restart the application", "Retire the previous password"].map((name) => ({
      name,
      clusters: [pair.cluster],
      nodes: [],
    })),
  });
}

export function runningPasswordJob({ runner }: PostgresqlContext, secret: string): JobRow | undefined {
  return runner.running("database").find(({ row }) => isPasswordJob(row) && inputOf(row).secret === secret)
    ?.row;
}

export class PasswordJob implements JobKind {
  readonly name = "database";
  readonly locking = "never";
  readonly cancelEffect = "Both passwords keep working. The deployment continues, unless you cancel it too.";
  readonly #context: PostgresqlContext;

  constructor(context: PostgresqlContext) {
    this.#context = context;
  }

  owns(row: JobRow): boolean {
    return isPasswordJob(row);
  }

  async run(job: Job): Promise<void> {
    for (const step of job.row.steps) {
      const check = async (): Promise<Polled<StepResult>> => {
        // Throws if the job was canceled before the controller restarted.
        await job.until(() => true);
        // The second step checks the hosts again, because it may run much later.
        return (
          (await this.#awaitHosts(job.row)) ??
          (step.position === 0 ? { result: { state: "done" } } : await this.#retire(job.row))
        );
      };
      await job.runSteps([step], () => job.poll(check, { step, patienceMs }));
      if (step.state !== "done") return;
    }
  }

  status(job: Job, step: JobStepRow): StepStatus | null {
    return job.statusOf(step);
  }

  async conclude({ row }: Job, state: FinalState): Promise<Conclusion> {
    const { name, login } = inputOf(row);
    const message =
      state === "done" ? say("changed", name, login) : paragraph(haltOf(row), say("still-valid", name));
    return conclusion(row, state, { message, at: this.#context.clock.nowMs() });
  }

  /** Null once every host has reported the settings with the new login. */
  async #awaitHosts(row: JobRow): Promise<Polled<StepResult> | null> {
    const { login, secret, deployment } = inputOf(row);
    const rollout = await this.#context.runner.find(deployment);
    if (rollout?.state === "running") return { status: { text: say("deploying", deployment) }, isBusy: true };
    if (rollout?.state !== "done")
      return { result: failed(say("not-deployed", deployment, rollout?.message ?? null)) };
    const logins = deployedLogins(this.#context, secret);
    if (logins.some(({ uri }) => uri?.user !== login)) return { result: failed(say("replaced", secret)) };
    const behind = hostsBehind(this.#context, logins);
    return behind.length > 0
      ? { status: { text: say("awaiting", behind), isBlocked: true }, isBusy: true }
      : null;
  }

  async #retire(row: JobRow): Promise<Polled<StepResult>> {
    const { name, login } = inputOf(row);
    const database = findDatabase(this.#context.fleetCache, row.subject);
    if (!database) return { result: failed(sayRestart("not-running", row.subject)) };
    const node = observe(this.#context, database)?.primary;
    const answer = node
      ? await askDatabase(this.#context, node, { ask: "retirePassword", ...database.target, name, login })
      : null;
    if (answer?.ok) return { result: { state: "done" } };
    const text = answer ? verbatim(answer.message) : say("no-primary", database.id);
    return { status: { text, isBlocked: true }, ifOverdue: failed(text) };
  }
}
