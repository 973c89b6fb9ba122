/** `bulkhead patch` and `bulkhead maintain`: show the plan, ask, start the job and follow it. */

import type { JobView } from "@bulkhead/api";
import { isSameName } from "@bulkhead/core/fleet";
import type { PatchPlan } from "@bulkhead/core/patching";
import {
  defaultSettings,
  nodePrefix,
  type PatchRequest,
  rebootModes,
  scheduleText,
  scriptDirectory,
  zonedTime,
} from "@bulkhead/core/patching/request";
import { type Command, Option } from "commander";
import { Failure } from "../failure.ts";
import { parseDuration } from "../option-values.ts";
import { print, refusalText, table } from "../output.ts";
import type { Session } from "../session.ts";
import { followRun } from "./patch/follow.ts";
import {
  addSchedule,
  addSharedOptions,
  confirmAndStart,
  minutes,
  type SharedOptions,
  sharedRequest,
} from "./patch/start.ts";

interface PatchOptions extends SharedOptions {
  script?: string;
  update: boolean;
  reboot: PatchRequest["reboot"];
  updateTimeout?: number;
}

export function addPatch(program: Command, session: Session): void {
  const patch = program
    .command("patch")
    .description("update and reboot machines one at a time, while their services keep running")
    .argument("[cluster|node...]", "clusters, pairs and nodes (default: all clusters and pairs)")
    .option("--script <name>", `run this script from ${scriptDirectory} instead of the package upgrade`)
    .addOption(new Option("--no-update", "install nothing, and only reboot").conflicts("script"))
    .addOption(
      new Option("--reboot <when>", "when to reboot").choices(rebootModes).default(defaultSettings.reboot),
    );
  addSchedule(patch).option(
    "--update-timeout <time>",
    `halt if an update takes longer (default: ${minutes(defaultSettings.updateTimeoutS)})`,
    parseDuration,
  );
  addSharedOptions(patch).action(async (targets: string[], options: PatchOptions) => {
    const { script = null, reboot, updateTimeout = defaultSettings.updateTimeoutS } = options;
    const update = script !== null ? "script" : options.update ? "packages" : "none";
    const request = {
      ...sharedRequest(options),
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
      { ...defaultSettings, ...sharedRequest(options), targets: [node], update: "manual" },
      options,
    );
  });
}

async function planAndStart(session: Session, request: PatchRequest, options: SharedOptions): Promise<void> {
  const api = session.api();
  const plan = await api.patch.plan.mutate(request);
  const start = () => api.patch.start.mutate(plan.request);
  const job = await confirmAndStart(session, { plan, text: planText(plan), start }, options);
  if (job) await followRun(session, job);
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
  const { endAt, update } = request;
  const rows = machines.map(({ name, clusters, effect }) => [name, clusters.join(", ") || "none", effect]);
  const times = update === "manual" ? `Alerts resume at ${zonedTime(endAt)}.` : scheduleText(request);
  const intro =
    update === "manual" ? work : `One machine at a time: ${work.charAt(0).toLowerCase()}${work.slice(1)}`;
  return [`${intro}\n${times}`, table(["machine", "cluster", "effect"], rows), ...refused].join("\n\n");
}
