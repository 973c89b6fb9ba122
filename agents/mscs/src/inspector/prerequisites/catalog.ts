/** Everything that a policy needs on this node. The same list refuses a policy and, later, shows that the node is no longer ready. */

import { checkMinimumVersion, tooOldFix } from "@bulkhead/core/fleet";
import type { MissingPrerequisite, MscsPolicy } from "@bulkhead/core/mscs";
import { type Execute, execute, MissingToolError, missingPrograms } from "@bulkhead/runtime";
import { missingForWatchdog } from "../../watchdog/device.ts";
import { type Machine, pairPrograms, programFacts, thisMachine } from "../machine.ts";
import { missingAgents } from "./agents.ts";
import { missingForDrbd } from "./drbd.ts";
import { missingHelperPrograms } from "./helper-programs.ts";
import { missingPromotion } from "./promotion.ts";
import { missingForResources } from "./resources.ts";

type Find<Item> = (policy: MscsPolicy, machine: Machine & { run: Execute }) => Promise<Item[]>;

/**
 * `refuses` names the policy: the node's `first`, `any`, or one that `adds` the need, which its `key` identifies. Use the last for a new
 * check, because an agent update must not take a node out of its pair.
 */
type Prerequisite = { isWatched: boolean } & (
  | { refuses: "first" | "any" | "none"; find: Find<MissingPrerequisite> }
  | { refuses: "adds"; find: Find<MissingPrerequisite & { key: string }> }
);

const prerequisites: readonly Prerequisite[] = [
  { find: oldPrograms, refuses: "first", isWatched: false },
  { find: missingAgents, refuses: "any", isWatched: true },
  { find: (policy, { run }) => missingPromotion(policy, run), refuses: "any", isWatched: false },
  { find: missingForResources, refuses: "any", isWatched: true },
  { find: (policy, { run }) => missingForWatchdog(run, policy), refuses: "any", isWatched: true },
  { find: (policy, { run }) => missingForDrbd(run, policy, "safety"), refuses: "any", isWatched: false },
  { find: (policy, { run }) => missingForDrbd(run, policy, "takeover"), refuses: "none", isWatched: true },
  { find: missingHelperPrograms, refuses: "adds", isWatched: true },
];

export async function missingPrerequisites(policy: MscsPolicy, run: Execute): Promise<MissingPrerequisite[]> {
  const found: MissingPrerequisite[] = [];
  for (const { find, isWatched } of prerequisites)
    if (isWatched) found.push(...(await find(policy, { ...thisMachine, run })));
  return found.map(({ group, text, fix }) => ({ group, text, fix }));
}

/** Rejects with the missing prerequisites and their fixes. Tests override `missing`. `running` is the policy that this node has applied. */
export async function checkPairNode(
  policy: MscsPolicy,
  missing = missingPrograms,
  running: MscsPolicy | null = null,
): Promise<void> {
  const [program] = await missing(pairPrograms);
  if (program !== undefined) throw new MissingToolError(program);
  const machine = { ...thisMachine, missing, run: execute };
  const found: MissingPrerequisite[] = [];
  for (const { find, refuses } of prerequisites) {
    if (refuses === "none" || (refuses === "first" && running !== null)) continue;
    if (refuses === "adds" && running !== null) {
      const known = new Set((await find(running, machine)).map(({ key }) => key));
      found.push(...(await find(policy, machine)).filter(({ key }) => !known.has(key)));
    } else found.push(...(await find(policy, machine)));
  }
  throwIfMissing(found);
}

async function oldPrograms({ engine }: MscsPolicy): Promise<MissingPrerequisite[]> {
  const programs = engine === "made" ? await programFacts(execute, ["corosync", "pacemakerd"]) : [];
  const old = programs.flatMap(({ name, version }) => checkMinimumVersion(name, version) ?? []);
  return old.map((text) => ({ group: null, text, fix: tooOldFix }));
}

/** Throws if anything is missing. A fix that applies to several items is listed once, at the end. */
export function throwIfMissing(missingItems: readonly MissingPrerequisite[]): void {
  const fixes = missingItems.map(({ fix }) => fix);
  const shared = new Set(fixes.filter((fix, index) => fixes.indexOf(fix) < index));
  const sentences = [
    ...missingItems.flatMap(({ text, fix }) => (shared.has(fix) ? [text] : [text, fix])),
    ...shared,
  ];
  if (sentences.length > 0) throw new Error(`${sentences.join(". ")}.`);
}
