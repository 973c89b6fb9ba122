/** `bulkhead patch` and `bulkhead maintain`: show the plan, ask, start the job and follow it. */
import type { JobView } from "@bulkhead/api";
import { durationHint, isSameName, readSeconds } from "@bulkhead/core/fleet";
import type { PatchPlan } from "@bulkhead/core/patching";
import {
  defaultSettings,
  nodePrefix,
  type PatchRequest,
  rebootModes,
  scriptDirectory,
  zonedTime,
} from "@bulkhead/core/patching/request";
import { type Command, InvalidArgumentError, Option } from "commander";
import { Failure } from "../failure.ts";
import { print, refusalText, table } from "../output.ts";
import { confirmYes, isInteractive } from "../prompt.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";
import { followRun } from "./patch/follow.ts";
import { endTime, startTime } from "./patch/times.ts";

interface SharedOptions {
  until?: string;
  reason?: string;
  drainTimeout?: number;
  healthTimeout?: number;
  dryRun?: boolean;
  yes?: boolean;
  wait: boolean;
}

interface PatchOptions extends SharedOptions {
  script?: string;
  update: boolean;
  reboot: PatchRequest["reboot"];
  at?: string;
  updateTimeout?: number;
}

const minutes = (seconds: number): string => `${seconds / 60}m`;

export function addPatch(program: Command, session: Session): void {
  const patch = program
    .command("patch")
    .description("update and reboot machines one at a time, while their services keep running")
    .argument("[cluster|node...]", "clusters, pairs and nodes (default: all clusters and pairs)")
    .option("--script <name>", `run this script from ${scriptDirectory} instead of the package upgrade`)
    .addOption(new Option("--no-update", "install nothing, and only reboot").conflicts("script"))
    .addOption(
      new Option("--reboot <when>", "when to reboot").choices(rebootModes).default(defaultSettings.reboot),
    )
    .option("--at <time>", "start at this time, such as 02:00 or 2026-12-27T02:00+01:00 (default: now)")
    .option(
      "--until <time>",
      "take no machine after this time or duration (default: 30m per machine, at least 4h)",
    )
    .option(
      "--update-timeout <time>",
      `halt if an update takes longer (default: ${minutes(defaultSettings.updateTimeoutS)})`,
      seconds,
    );
  addSharedOptions(patch).action(async (targets: string[], options: PatchOptions) => {
    const { script = null, reboot, at, updateTimeout = defaultSettings.updateTimeoutS } = options;
    const startAt = at === undefined ? null : startTime(at, Date.now());
    const update = script !== null ? "script" : options.update ? "packages" : "none";
    const request = {
      ...sharedRequest(options, startAt),
      targets,
      script,
      reboot,
      updateTimeoutS: updateTimeout,
    };
    await planAndStart(session, { ...request, update }, options);
  });
  const maintain = program
    .command("maintain")
    .description("take one machine out of service for your own work, and return it with --done")
    .argument("<node>")
    .option("--done", "finish the maintenance: return the machine once it is healthy")
    .option("--until <time>", "raise no alerts until this time or for this duration (default: 4h)");
  addSharedOptions(maintain).action(async (node: string, options: SharedOptions & { done?: boolean }) => {
    if (options.done && options.dryRun) throw new Failure("--done has no dry run.", { exitCode: 2 });
    if (options.done) return await finish(session, node, options);
    await planAndStart(
      session,
      { ...sharedRequest(options, null), targets: [node], update: "manual" },
      options,
    );
  });
}

function addSharedOptions(command: Command): Command {
  const { drainTimeoutS, healthTimeoutS } = defaultSettings;
  return command
    .option(
      "--drain-timeout <time>",
      `close a host's connections after this time (default: ${minutes(drainTimeoutS)})`,
      seconds,
    )
    .option(
      "--health-timeout <time>",
      `halt if a machine is not back or healthy after this time (default: ${minutes(healthTimeoutS)})`,
      seconds,
    )
    .option("--reason <text>", "reason for the work, shown to other users")
    .option("--dry-run", "only show the plan")
    .option("--yes", "start without asking")
    .option("--no-wait", "return as soon as the job has started");
}

function seconds(text: string): number {
  const value = readSeconds(text);
  if (value === null) throw new InvalidArgumentError(durationHint);
  return value;
}

function sharedRequest(options: SharedOptions, startAt: number | null): Omit<PatchRequest, "targets"> {
  const { until, reason = null, drainTimeout, healthTimeout } = options;
  return {
    ...defaultSettings,
    reason,
    drainTimeoutS: drainTimeout ?? defaultSettings.drainTimeoutS,
    healthTimeoutS: healthTimeout ?? defaultSettings.healthTimeoutS,
    startAt,
    endAt: until === undefined ? null : endTime(until, startAt ?? Date.now()),
  };
}

async function planAndStart(session: Session, request: PatchRequest, options: SharedOptions): Promise<void> {
  const api = session.api();
  const plan = await api.patch.plan.mutate(request);
  const errors = plan.refusals.filter(({ severity }) => severity === "error");
  if (errors.length > 0 || options.dryRun) {
    if (errors.length > 0) process.exitCode = errors[0]?.rule === "B-patch-request" ? 2 : 1;
    return print(session.json(), plan, planText);
  }
  if (!session.json()) writeLine(`${planText(plan)}\n`);
  if (!options.yes && !isInteractive())
    throw new Failure("Nothing was started. To start without being asked, add --yes.");
  if (!options.yes && !(await confirmYes('Start? Type "yes":'))) throw new Failure("Nothing was started.");
  const job = await api.patch.start.mutate(plan.request);
  const id = job.id.slice(0, 8);
  const { startAt } = request;
  if (startAt !== null || !options.wait) {
    const when = startAt === null ? "has started" : `starts at ${zonedTime(startAt)}`;
    return print(session.json(), job, () => `Job ${id} ${when}. To follow it, run: bulkhead jobs show ${id}`);
  }
  if (!session.json())
    writeLine(`Job ${id} continues if you press Ctrl-C. To stop it, run: bulkhead jobs cancel ${id}`);
  await followRun(session, job);
}

async function finish(session: Session, node: string, { wait }: SharedOptions): Promise<void> {
  const api = session.api();
  const running: JobView[] = await api.jobs.list.query({ kind: "maintenance", state: "running", limit: 500 });
  const found = running.find(({ subject }) => isSameName(subject, node.replace(nodePrefix, "")));
  if (!found) throw new Failure(`${node} is not in maintenance. To see what is running, run: bulkhead jobs`);
  const job = await api.patch.finish.mutate({ id: found.id });
  if (wait) await followRun(session, job);
  else print(session.json(), job, () => `${found.subject} returns once it is healthy.`);
}

function planText({ request, work, machines, refusals }: PatchPlan): string {
  const refused = refusals.map(refusalText);
  if (refusals[0]?.rule === "B-patch-request") return refused.join("\n\n");
  const { startAt, endAt, update } = request;
  const rows = machines.map(({ name, clusters, effect }) => [name, clusters.join(", ") || "none", effect]);
  const times =
    update === "manual"
      ? `Alerts resume at ${zonedTime(endAt)}.`
      : `Starts ${startAt === null ? "now" : `at ${zonedTime(startAt)}`}, and takes no machine after ${zonedTime(endAt)}.`;
  const intro =
    update === "manual" ? work : `One machine at a time: ${work.charAt(0).toLowerCase()}${work.slice(1)}`;
  return [`${intro}\n${times}`, table(["machine", "cluster", "effect"], rows), ...refused].join("\n\n");
}
