/** `bulkhead release`: shows the plan of a release, starts it and follows it to the end. */

import type { JobView, ReleaseOutput } from "@bulkhead/api";
import { shellWord } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import type { ReleasePlan } from "@bulkhead/core/releases";
import { releaseDefaults, releaseScript, versionHint, versionPattern } from "@bulkhead/core/releases/request";
import { type Command, InvalidArgumentError } from "commander";
import { parseDuration } from "../option-values.ts";
import { print, refusalText, table } from "../output.ts";
import type { Session } from "../session.ts";
import { followJob, lastOutput } from "./patch/follow.ts";
import { confirmAndStart, minutes } from "./patch/start.ts";

interface ReleaseOptions {
  from?: string;
  drainTimeout?: number;
  updateTimeout?: number;
  healthTimeout?: number;
  dryRun?: boolean;
  yes?: boolean;
}

/** Also refuses an empty version, so that an unset variable in a CI job does not pass as a catch-up. */
function parseVersion(text: string): string {
  if (versionPattern.test(text)) return text;
  throw new InvalidArgumentError(versionHint);
}

export function addRelease(program: Command, session: Session): void {
  const { drainTimeoutS, updateTimeoutS, healthTimeoutS } = releaseDefaults;
  program
    .command("release")
    .description(
      "install a version of your application, one host at a time; exits with 0 only if the release is done",
    )
    .argument("<cluster>", `a front cluster whose hosts have ${releaseScript}`)
    .argument("[version]", "any text; without it, the hosts that missed a release catch up", parseVersion)
    .option("--from <version>", "the version to go back to on hosts that have had no release", parseVersion)
    .option(
      "--drain-timeout <time>",
      `close a host's connections after this time (default: ${minutes(drainTimeoutS)})`,
      parseDuration,
    )
    .option(
      "--update-timeout <time>",
      `fail if a run of the script takes longer (default: ${minutes(updateTimeoutS)})`,
      parseDuration,
    )
    .option(
      "--health-timeout <time>",
      `fail if a host is not healthy after this time (default: ${healthTimeoutS}s)`,
      parseDuration,
    )
    .option("--dry-run", "only show the plan")
    .option("--yes", "start without asking")
    .action(async (cluster: string, version: string | undefined, options: ReleaseOptions) => {
      const api = session.api();
      const plan = await api.releases.plan.mutate({
        cluster,
        version: version ?? null,
        from: options.from ?? null,
        drainTimeoutS: options.drainTimeout ?? drainTimeoutS,
        updateTimeoutS: options.updateTimeout ?? updateTimeoutS,
        healthTimeoutS: options.healthTimeout ?? healthTimeoutS,
      });
      const start = (): Promise<JobView> => api.releases.start.mutate(plan.request);
      const job = await confirmAndStart(
        session,
        { plan, text: planText(plan), start },
        { ...options, wait: true },
      );
      if (job) await followRelease(session, job);
    });
}

function planText({ work, machines, refusals, queuedBehind }: ReleasePlan): string {
  const refused = refusals.map(refusalText);
  if (refusals[0]?.rule === "B-patch-request") return refused.join("\n\n");
  const rows = machines.map(({ name, version, effect }) => [name, version ?? "unknown", effect]);
  const queue = queuedBehind === null ? [] : [`It waits for another job: ${queuedBehind}`];
  return [work, ...queue, table(["host", "version now", "effect"], rows), ...refused].join("\n\n");
}

async function followRelease(session: Session, started: JobView): Promise<void> {
  const job = await followJob(session, started);
  if (job.state !== "done") process.exitCode = 1;
  const outputs =
    job.state === "done" || session.json() ? [] : await session.api().releases.output.query({ id: job.id });
  print(session.json(), job, () => ["", ...failedOutput(job, outputs), resultText(job)].join("\n"));
}

function failedOutput({ id, steps }: JobView, outputs: readonly ReleaseOutput[]): string[] {
  return outputs
    .filter(({ step }) => steps.some(({ name, state }) => name === step && state === "failed"))
    .flatMap(({ node, output }) => lastOutput(id, node, output));
}

function resultText({ id, title, state, message, isHeld }: JobView): string {
  if (!isHeld) return message ?? `${title}: ${state}.`;
  return `The release is held, because the controller was restored from a backup. To continue, run: bulkhead jobs resume ${shellWord(shortHash(id))}`;
}
