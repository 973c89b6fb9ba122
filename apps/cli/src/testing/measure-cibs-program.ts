/**
 * `node apps/cli/src/testing/measure-cibs-program.ts FOLDER [saved|running]`: adopts every two-node CIB in a folder, and checks with
 * crm_simulate that this changes nothing, both in the saved state and with everything running.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import {
  adoptSavedCib,
  inspectCib,
  modelFor,
  parseXml,
  renderXml,
  type XmlElement,
} from "@bulkhead/pacemaker";
import { formatPair } from "@bulkhead/spec";
import { addedActions, planned, running, scheduled, written } from "./cib-check.ts";

const [folder = ".", only = "saved,running"] = process.argv.slice(2);
const states = ["saved", "running"].filter((state) => only.includes(state));
const total = { files: 0, resources: 0, adopted: 0, withProblems: 0 };

async function problemsOf(cib: XmlElement, policy: MscsPolicy): Promise<string[]> {
  const once = written(cib, policy);
  const { drift } = inspectCib(once, modelFor(once, policy));
  const problems = [
    ...drift,
    ...(renderXml(written(once, policy)) === renderXml(once) ? [] : ["a second write changes it"]),
  ];
  for (const state of states) {
    const live = state === "running" ? await running(cib).catch(() => cib) : cib;
    const actions = await addedActions(live, policy).catch(async (error: unknown) => {
      const isValid = await scheduled(live).then(Boolean, () => false);
      return [isValid ? errorText(error) : "not simulated, because crm_simulate rejects the original"];
    });
    problems.push(...actions.map((action) => `${state}: ${action}`));
  }
  return problems;
}

async function measure(file: string): Promise<string[]> {
  const text = readFileSync(join(folder, file), "utf8");
  const { policy: found, counts, obstacles } = adoptSavedCib(text);
  if (counts === undefined || obstacles.some((line) => line.includes("only pairs"))) return [];
  total.files += 1;
  total.resources += counts.resources;
  total.adopted += counts.adopted;
  const line = `${file}: ${counts.adopted} of ${counts.resources} resources, ${counts.fenceDevices} fence devices`;
  if (found === null) return [line];
  const { policy, refusals } = planned(`version: 1\n${formatPair(found)}`);
  const problems = [
    ...refusals.map(({ rule, message }) => `refused ${rule}: ${message}`),
    ...(await problemsOf(parseXml(text, "cib"), policy ?? found)),
  ];
  if (problems.length > 0) total.withProblems += 1;
  return [line, ...problems.map((problem) => `  ${problem}`)];
}

for (const file of readdirSync(folder).filter((name) => name.endsWith(".xml"))) {
  const lines = await measure(file).catch((error: unknown) => [
    `${file}: failed`,
    `  ${errorText(error).slice(0, 400)}`,
  ]);
  for (const line of lines) console.log(line);
}
console.log(
  `${total.adopted} of ${total.resources} resources in ${total.files} two-node CIBs; ${total.withProblems} with problems`,
);
