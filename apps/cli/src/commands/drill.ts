/** `bulkhead drill`: previews a drill, runs it, and prints its report. */
import { existsSync } from "node:fs";
import type { DrillPlan, DrillReport } from "@bulkhead/core/drills";
import { actionLabels, interruptionText, provenText, verdictLabels } from "@bulkhead/core/drills/text";
import { shortHash } from "@bulkhead/core/format";
import { scheduleText, zonedTime } from "@bulkhead/core/patching/request";
import { type Command, Option } from "commander";
import { Failure } from "../failure.ts";
import { saveHtmlReport } from "../html-report.ts";
import { findJob, idPrefix } from "../ids.ts";
import { printReport, refusalText, table } from "../output.ts";
import type { Session } from "../session.ts";
import { followJob } from "./patch/follow.ts";
import {
  addSchedule,
  addSharedOptions,
  confirmAndStart,
  type SharedOptions,
  sharedRequest,
} from "./patch/start.ts";

interface DrillOptions extends SharedOptions {
  hard?: boolean;
  report?: string | true;
  html?: string;
}

export function addDrill(program: Command, session: Session): void {
  const drill = program
    .command("drill")
    .description(
      "rehearse failures one machine at a time, with real fencing; exits with 1 unless the drill passes",
    )
    .argument(
      "[name...]",
      "clusters, pairs, nodes, or services, which mean their cluster or pair (default: everything)",
    )
    .option("--hard", "also crash a serving host and fence the active node, without warning")
    .addOption(
      new Option("--report [id]", "only show the report of a drill (default: the latest)").conflicts([
        "hard",
        "at",
        "dryRun",
      ]),
    )
    .addOption(
      new Option("--html <file>", "also save the report as a web page").conflicts(["at", "dryRun", "wait"]),
    );
  addSharedOptions(addSchedule(drill)).action(async (targets: string[], options: DrillOptions) => {
    const { report: asked, html } = options;
    if (asked && targets.length > 0)
      throw new Failure("--report takes the ID of a drill, and no names.", { exitCode: 2 });
    if (html !== undefined && existsSync(html))
      throw new Failure(`${html} already exists. Choose another file.`, { exitCode: 2 });
    const id = asked === undefined ? await run(session, targets, options) : await findDrill(session, asked);
    if (id === null) return;
    const report = await session.api().drills.report.query({ id });
    printReport(session.json(), report, () => `${asked ? "" : "\n"}${reportText(report)}`);
    if (report.verdict !== "passed") process.exitCode = 1;
    if (html !== undefined) await saveHtmlReport(session, `/api/drills/${id}.html`, html);
  });
}

/** Returns the drill's ID, or null if the command does not wait for a report. */
async function run(session: Session, targets: string[], options: DrillOptions): Promise<string | null> {
  const { drills } = session.api();
  const plan = await drills.plan.mutate({
    ...sharedRequest(options),
    targets,
    isHard: options.hard ?? false,
  });
  const start = () => drills.start.mutate(plan.request);
  const job = await confirmAndStart(session, { plan, text: planText(plan), start }, options);
  return job && (await followJob(session, job)).id;
}

async function findDrill(session: Session, id: string | true): Promise<string> {
  if (id !== true) return (await findJob(session.api(), idPrefix(id))).id;
  const drills = await session.api().jobs.list.query({ kind: "drill", limit: 20 });
  const latest = drills.find(({ steps }) => steps.some(({ startedAt }) => startedAt !== null));
  if (!latest) throw new Failure("No drill has run yet. To preview one, run: bulkhead drill --dry-run");
  return latest.id;
}

function planText({ request, steps, risks, refusals }: DrillPlan): string {
  const refused = refusals.map(refusalText);
  if (refusals[0]?.rule === "B-patch-request") return refused.join("\n\n");
  const rows = steps.map(({ node, action, effect }) => [node, actionLabels[action], effect]);
  return [
    `One machine at a time. The drill stops at the first surprise, and puts things back.\n${scheduleText(request)}`,
    table(["machine", "step", "expected interruption"], rows),
    ...(risks.length > 0 ? [["Before you start:", ...risks].join("\n- ")] : []),
    ...refused,
  ].join("\n\n");
}

function reportText({ id, title, by, startedAt, verdict, summary, steps, services }: DrillReport): string {
  const stepRows = steps.map(({ node, action, state, message }) => [
    node,
    actionLabels[action],
    state,
    message ?? "",
  ]);
  const serviceRows = services.map((one) => [one.service, provenText(one), interruptionText(one)]);
  return [
    `${title}: ${verdictLabels[verdict].toLowerCase()}\nJob ${shortHash(id)} by ${by}, ${zonedTime(startedAt)}`,
    table(["machine", "step", "state", "details"], stepRows),
    ...(services.length > 0 ? [table(["service", "failover", "interruption"], serviceRows)] : []),
    ...(summary === null ? [] : [summary]),
  ].join("\n\n");
}
