/** What `validatePair` is given, and the small words with which its tests are written. */
import { distributionOf, installCommand, type Need } from "../../fleet/index.ts";
import type { MscsPolicy } from "../types.ts";
import type { NodeFacts, SystemFacts, WitnessFacts } from "./node-facts.ts";
import type { ValidationCategory, ValidationTest } from "./report.ts";

/** What came of asking one machine. `facts` null: `why` says the reason. */
export interface Inspected<T> {
  node: string;
  facts: T | null;
  why: string | null;
  /** How far the clock of the machine is ahead of the controller's, ms; null = not known. */
  clockAheadMs: number | null;
  /** By so much the measurement can be wrong: half of the time that the answer took, ms. */
  clockSlackMs: number;
}

export interface PairInspection {
  /** In the order of the policy. */
  nodes: readonly Inspected<NodeFacts>[];
  /** Null = the policy has no witness. */
  witness: Inspected<WitnessFacts> | null;
}

/** All that the tests look at. `known` are the nodes that answered. */
export interface Inspection extends PairInspection {
  policy: MscsPolicy;
  known: readonly NodeFacts[];
}

export function inspectionOf(policy: MscsPolicy, found: PairInspection): Inspection {
  const known = found.nodes.flatMap(({ facts }) => (facts === null ? [] : [withoutExample(policy, facts)]));
  return { ...found, policy, known };
}

/** A deployment stops Debian's example cluster, so the node is judged as if that had happened. */
function withoutExample({ cluster, engine }: MscsPolicy, facts: NodeFacts): NodeFacts {
  const { runningPair, isExampleCluster = runningPair === "debian" && cluster !== "debian", ports } = facts;
  if (!isExampleCluster || engine === "adopted") return facts;
  const free = ports.map((port) => (port.heldBy === "corosync" ? { ...port, heldBy: null } : port));
  return { ...facts, runningPair: null, ports: free };
}

interface Subject {
  id: string;
  category: ValidationCategory;
  title: string;
  node?: string;
}

/** Names what a test of this category looks at: the pair, or a node. */
export function subjectsOf(category: ValidationCategory) {
  return (id: string, title: string, node?: string): Subject => ({
    id: `${category}.${id}`,
    category,
    title,
    ...(node === undefined ? {} : { node }),
  });
}

export function passed(subject: Subject, found: string): ValidationTest {
  return { ...subject, node: subject.node ?? null, result: "pass", found, cure: null };
}

export function failed(subject: Subject, found: string, cure: string): ValidationTest {
  return { ...subject, node: subject.node ?? null, result: "fail", found, cure };
}

export function warned(subject: Subject, found: string, cure: string): ValidationTest {
  return { ...subject, node: subject.node ?? null, result: "warning", found, cure };
}

/** The cure of a test that could not be made is to make it possible. */
export function skipped(subject: Subject, why: string): ValidationTest {
  const cure = "Remove the cause, and run the validation again.";
  return { ...subject, node: subject.node ?? null, result: "skipped", found: why, cure };
}

/** A test that does not apply to this pair. */
export function notNeeded(subject: Subject, why: string): ValidationTest {
  return { ...subject, node: subject.node ?? null, result: "skipped", found: why, cure: null };
}

/** Faults found or not: a pass with `fine`, or a failure with every fault on a line of its own. */
export function judged(
  subject: Subject,
  faults: readonly string[],
  words: { fine: string; cure: string },
): ValidationTest {
  return faults.length === 0 ? passed(subject, words.fine) : failed(subject, faults.join("\n"), words.cure);
}

/** Whether all nodes say the same; what differs is listed by node. */
export function sameOnAll(
  subject: Subject,
  { known }: Inspection,
  words: { of(facts: NodeFacts): string; cure: string },
): ValidationTest {
  const [first, second] = known;
  if (!first || !second) return skipped(subject, "This can only be compared when both nodes answer.");
  const [a, b] = [words.of(first), words.of(second)];
  if (a === b) return passed(subject, a);
  return failed(subject, `${first.node} has ${a}\n${second.node} has ${b}`, words.cure);
}

/** The command that installs what is missing, in the words of the machine's distribution. */
export function installing({ os }: SystemFacts, ...needs: Need[]): string {
  return installCommand(distributionOf(`ID=${os.split(" ", 1)[0]}`), needs);
}

/** Every resource of the pair with its full name, `group/resource`. */
export function resourcesOf(policy: MscsPolicy) {
  return policy.groups.flatMap((group) =>
    group.resources.map((resource) => ({ full: `${group.name}/${resource.name}`, group, resource })),
  );
}
