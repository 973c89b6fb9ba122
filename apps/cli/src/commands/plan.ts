/** `bulkhead plan`, `apply`, `export` and `schema`: previews, applies and prints the fleet file, and prints its schema. */

import type { PlanView } from "@bulkhead/api";
import { formatList, howToFix } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { type Command, Option } from "commander";
import type { Api } from "../connect.ts";
import { addDeployOptions, type DeployOptions, deployPlan, overrideOption } from "../deploy.ts";
import { Failure } from "../failure.ts";
import { fleetFileText } from "../fleet-file.ts";
import { findRevision, idPrefix } from "../ids.ts";
import { exportBefore, recordExport } from "../last-export.ts";
import { print, printReport } from "../output.ts";
import { planText, printRemovals } from "../plan-text.ts";
import type { Session } from "../session.ts";
import { writeFileContent } from "../terminal.ts";

export function addPlan(program: Command, session: Session): void {
  program
    .command("plan")
    .description("show what a fleet file would change, or why it is refused")
    .requiredOption("-f, --file <file>", "fleet file, or - for standard input")
    .addOption(onlyOption())
    .addOption(baseOption())
    .addOption(overrideOption())
    .action(async (options: PlanOptions) => {
      const plan = await createPlan(session, options);
      if (!session.json()) printRemovals(plan, "stdout");
      const id = plan.report.plan?.changes.length ? `\nPlan ID: ${shortHash(plan.id)}` : "";
      printReport(session.json(), plan, () => planText(plan) + id);
      if (plan.report.plan === null) process.exitCode = 1;
    });
  const apply = program
    .command("apply")
    .description("plan a fleet file and apply the plan")
    .requiredOption("-f, --file <file>", "fleet file, or - for standard input")
    .addOption(onlyOption());
  addDeployOptions(apply)
    .addOption(baseOption())
    .option("--merge", "merge your changes with those deployed by others in the meantime", false)
    .addOption(overrideOption())
    .action(async (options: ApplyOptions) => {
      await applyFile(session, options);
    });
  program
    .command("export")
    .description("print the current fleet file")
    .action(async () => {
      const current = await session.api().intent.current.query();
      if (current.planHash !== null) recordExport(current.planHash);
      if (session.json()) print(true, current, String);
      else writeFileContent(`${current.yaml.trimEnd()}\n`);
    });
  program
    .command("schema")
    .description("print the JSON Schema of the fleet file, for editors")
    .action(async () => {
      const { fleetJsonSchema } = await import("@bulkhead/controller/server");
      print(true, fleetJsonSchema(), String);
    });
}

interface PlanOptions {
  file: string;
  only: string[];
  base?: string;
  override: "R32"[];
}

interface ApplyOptions extends PlanOptions, DeployOptions {
  merge: boolean;
}

function onlyOption(): Option {
  const help = "apply only these clusters and pairs from the file";
  return new Option("--only <names...>", help).default([], "the whole file");
}

function baseOption(): Option {
  const help =
    "the deployment that your file is based on (see bulkhead history), used to detect changes made by others";
  return new Option("--base <id>", help).argParser(idPrefix);
}

async function applyFile(session: Session, options: ApplyOptions): Promise<void> {
  const plan = await createPlan(session, options);
  await deployPlan(session, options.merge ? await planMerged(session.api(), plan, options) : plan, options);
}

/** Plans a merge of both sets of changes if the file would revert someone else's. */
async function planMerged(api: Api, plan: PlanView, { override, only }: PlanOptions): Promise<PlanView> {
  if (plan.takesBack === undefined) return plan;
  const { merged, conflicts, by, head } = plan.takesBack;
  if (merged === null)
    throw new Failure(
      `Nothing was applied. Your changes conflict with those by ${formatList(by)}: ${formatList(conflicts)}.\n  ${howToFix} Export the fleet file again and reapply your change to it.`,
    );
  return api.plans.create.mutate({ yaml: merged, base: head, override, only, brief: true });
}

async function createPlan(
  session: Session,
  { file, only, override, merge, ...given }: PlanOptions & { merge?: boolean },
): Promise<PlanView> {
  const yaml = await fleetFileText(file);
  const api = session.api();
  const named = given.base === undefined ? null : (await findRevision(api, given.base)).planHash;
  // With --merge, the admin says that the file may be outdated.
  const base = named ?? (merge ? null : await freshExport(api, file));
  // JSON output includes the full plan.
  return await api.plans.create.mutate({ yaml, override, only, base, brief: !session.json() });
}

/** The current revision, if the file follows an export of it. */
async function freshExport(api: Api, file: string): Promise<string | null> {
  const exported = exportBefore(file);
  return exported !== null && exported === (await api.intent.current.query()).planHash ? exported : null;
}
