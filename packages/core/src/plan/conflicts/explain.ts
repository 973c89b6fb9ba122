/**
 * Reduces the refusals for a machine or address with two uses to one per edit. Such an edit breaks several rules at once, and the
 * checks cannot see which side is running. So this finds the use that is not deployed, undoes it in a copy of the intent, and runs
 * the checks again: whatever disappears only followed from the edit.
 */
import {
  type ConflictingUse,
  defineMessages,
  type Message,
  type ObjectRef,
  type Refusal,
  render,
} from "../../fleet/index.ts";
import { type RefusalMessage, refusalKey } from "../refusals.ts";
import type { Intent } from "../types.ts";
import { addressUses } from "./address-uses.ts";
import { machineUses } from "./machine-uses.ts";
import type { Fleet, Use } from "./use.ts";

interface Kind {
  kind: "node" | "address";
  /** The rules that report such a conflict, most specific first. */
  rules: readonly string[];
  uses(fleet: Fleet): Use[];
}

/** Machines come first, because a machine on the wrong side brings its addresses with it. */
const kinds: readonly Kind[] = [
  { kind: "node", rules: ["R1", "R24", "B-one-cluster", "R3", "R4"], uses: machineUses },
  { kind: "address", rules: ["R4", "R7", "R6", "R5", "R15"], uses: addressUses },
];

type Cause = { kind: Kind["kind"]; report: Refusal };

const say = defineMessages({
  "two-uses": (
    { refused, other, isUndecided }: Conflict,
    { kind, report }: Cause,
    steps: Message[],
  ): Refusal => {
    const subject: ObjectRef = { kind, name: refused.subject };
    const sides = [refused, other].sort((a, b) => Number(b.tier === "wlbs") - Number(a.tier === "wlbs"));
    const objects = new Map(sides.flatMap((use) => use.objects).map((object) => [object.join(), object]));
    const start = `${kind === "node" ? "Node" : "Address"} ${subject.name} cannot be`;
    return {
      rule: report.rule,
      severity: "error",
      objects: [subject, ...[...objects.values()].map(([type, name]) => ({ kind: type, name }))],
      message: isUndecided
        ? `${start} both ${render(other.role)} and ${render(refused.role)}`
        : `${start} ${render(refused.role)}: it is ${other.state === "former" ? "still " : ""}${render(other.role)}`,
      reason: report.rule === "R15" ? "Two machines would answer for the same address." : report.reason,
      cure: steps.map(render).join(" "),
      conflict: { subject, uses: [shown(refused), shown(other)] },
    };
  },
  "choose-one": (refused: Use, other: Use) => {
    const places = [refused, other].map(({ path }) =>
      path?.filter((key) => key !== refused.subject).join("."),
    );
    return `Neither use is deployed yet. Replace or remove ${refused.subject} in ${places.join(" or in ")}.`;
  },
  "release-first": () => "To move it to the other tier, release it in a separate deployment first.",
});

/** Returns the refusals of `check` for the intent. The result blocks the plan exactly if those do. */
export function withConflictsExplained(
  fleet: Fleet,
  check: (intent: Intent) => RefusalMessage[],
): RefusalMessage[] {
  let { intent } = fleet;
  let rest = check(intent);
  const explained: RefusalMessage[] = [];
  for (const kind of kinds) {
    const reports = reportsBySubject(rest.map(render), kind);
    if (reports.size === 0) continue;
    const usesOf = Map.groupBy(kind.uses({ ...fleet, intent }), ({ subject }) => subject);
    const draft = JSON.parse(JSON.stringify(intent)) as Intent;
    const found = [...reports].flatMap(([subject, refusals]) =>
      conflictsAmong(usesOf.get(subject) ?? []).map((conflict) => {
        const cause = { kind: kind.kind, report: reportFor(conflict, refusals) };
        return say("two-uses", conflict, cause, undo(conflict, draft));
      }),
    );
    if (found.length === 0) continue;
    explained.push(...found);
    intent = draft;
    rest = inBoth(rest, check(draft));
  }
  return [...explained, ...rest];
}

function reportsBySubject(refusals: readonly Refusal[], { kind, rules }: Kind): Map<string, Refusal[]> {
  const subjectOf = ({ objects }: Refusal) => objects.find((object) => object.kind === kind)?.name ?? "";
  const reports = rules.flatMap((rule) =>
    refusals.filter((each) => each.rule === rule && each.severity === "error" && subjectOf(each) !== ""),
  );
  return Map.groupBy(reports, subjectOf);
}

interface Conflict {
  refused: Use;
  other: Use;
  /** Neither use is deployed or on a machine, so either could be the mistake. */
  isUndecided: boolean;
}

/** One conflict for each new use that cannot stay. */
function conflictsAmong(uses: readonly Use[]): Conflict[] {
  const existing = uses.filter(({ state }) => state !== "new");
  const added = uses.filter(({ state }) => state === "new");
  const isBlocked = (use: Use) => existing.some((other) => areInConflict(use, other));
  const accepted: Use[] = [];
  return [...added.filter((use) => !isBlocked(use)), ...added.filter(isBlocked)].flatMap((refused) => {
    const others = [...existing, ...accepted].filter((use) => areInConflict(refused, use));
    const other = others.find(({ path }) => path !== null) ?? others[0];
    if (other !== undefined) return [{ refused, other, isUndecided: !isBlocked(refused) }];
    accepted.push(refused);
    return [];
  });
}

function areInConflict(added: Use, other: Use): boolean {
  // One deployment can move something within a tier, and a tier's daemon is no obstacle to that tier or to a witness.
  if (other.state === "former") return other.tier !== added.tier;
  if (other.isDaemon) return other.tier !== added.tier && added.shares === undefined;
  return added.shares === undefined || added.shares !== other.shares;
}

/** Changes `draft`, and returns the steps of the fix. */
function undo({ refused, other, isUndecided }: Conflict, draft: Intent): Message[] {
  const fix = refused.undo?.(draft);
  if (isUndecided) {
    other.undo?.(draft);
    return [say("choose-one", refused, other)];
  }
  const rest = other.state === "former" ? [other.undo?.(draft), say("release-first")] : [other.alternative];
  return [fix, ...rest].flatMap((step) => step ?? []);
}

/** The check's refusal that supplies the rule and the reason. */
function reportFor({ refused }: Conflict, refusals: Refusal[]): Refusal {
  const cluster = refused.objects[0]?.[1];
  const candidates = refusals.filter(({ objects }) => objects.some(({ name }) => name === cluster));
  // R15 says only that the address does not fit its interface or subnet.
  return candidates.find(({ rule }) => rule !== "R15") ?? (refusals[0] as Refusal);
}

function shown({ tier, role, state, path }: Use): ConflictingUse {
  return { tier, role: render(role), isNew: state === "new", path };
}

/** The refusals that occur with and without the edit. If the edit changed only a refusal's values, those without it are used. */
function inBoth(withEdit: RefusalMessage[], without: RefusalMessage[]): RefusalMessage[] {
  const keyOf = (found: RefusalMessage) => `${found.code} ${refusalKey(render(found))}`;
  const placeOf = (found: RefusalMessage) => {
    const { rule, severity, objects } = render(found);
    return JSON.stringify([rule, severity, objects]);
  };
  const [before, after] = [new Set(withEdit.map(keyOf)), new Set(without.map(keyOf))];
  const changed = new Set(withEdit.filter((each) => !after.has(keyOf(each))).map(placeOf));
  return without.filter((each) => before.has(keyOf(each)) || changed.has(placeOf(each)));
}
