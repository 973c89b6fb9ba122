/** The input of `validatePair`, and helpers for building test results. */
import { distributionOf, installCommand, type Requirement } from "../../fleet/index.ts";
import { holdsSharedDisk } from "../resources/types.ts";
import type { MscsPolicy } from "../types.ts";
import type { NodeFacts, SystemFacts, WitnessFacts } from "./node-facts.ts";
import type { ValidationCategory, ValidationTest } from "./report.ts";

/** The result of inspecting one machine. If `facts` is null, `why` gives the reason. */
export interface Inspected<T> {
  node: string;
  facts: T | null;
  why: string | null;
  /** How far the machine's clock is ahead of the controller's, in milliseconds. Null if unknown. */
  clockAheadMs: number | null;
  /** The measurement's margin of error: half the round-trip time, in milliseconds. */
  clockSlackMs: number;
}

export interface PairInspection {
  /** In the order of the policy. */
  nodes: readonly Inspected<NodeFacts>[];
  /** Null if the policy has no witness. */
  witness: Inspected<WitnessFacts> | null;
}

/** The input of every test. `known` holds the nodes that responded. */
export interface Inspection extends PairInspection {
  policy: MscsPolicy;
  known: readonly NodeFacts[];
}

export function inspectionOf(policy: MscsPolicy, found: PairInspection): Inspection {
  const known = found.nodes.flatMap(({ facts }) => (facts === null ? [] : [withoutExample(policy, facts)]));
  return { ...found, policy, known };
}

/** A deployment stops Debian's example cluster, so validate the node as if it were already stopped. */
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
  node?: string | null;
}

/** Returns a factory for the ID, title and optional node of the tests in one category. */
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

/** A sentence. If its test can find more than one thing, it comes with the values that tell which. */
export type Found = string | [about: string, sentence: string];

export function failedFor(subject: Subject, faults: readonly Found[], cure: string): ValidationTest {
  const found = [...new Set(faults.map((fault) => (Array.isArray(fault) ? fault[1] : fault)))].join("\n");
  const about = faults.flatMap((fault) => (Array.isArray(fault) ? fault[0] : []));
  return { ...subject, node: subject.node ?? null, result: "fail", found, cure, about };
}

export function failed(subject: Subject, found: Found, cure: string): ValidationTest {
  return failedFor(subject, [found], cure);
}

export function warned(subject: Subject, found: Found, cure: string): ValidationTest {
  return { ...failed(subject, found, cure), result: "warning" };
}

/** A test that should have run but could not. */
export function skipped(subject: Subject, why: string): ValidationTest {
  const cure = "Fix the cause and run the validation again.";
  return { ...subject, node: subject.node ?? null, result: "skipped", found: why, cure };
}

/** A test that does not apply to this pair. */
export function notApplicable(subject: Subject, why: string): ValidationTest {
  return { ...subject, node: subject.node ?? null, result: "skipped", found: why, cure: null };
}

/** Passes with the message `fine` if there are no faults. Otherwise fails with one fault per line. */
export function passOrFail(
  subject: Subject,
  faults: readonly Found[],
  texts: { fine: string; cure: string },
): ValidationTest {
  return faults.length === 0 ? passed(subject, texts.fine) : failedFor(subject, faults, texts.cure);
}

/** Checks that both nodes report the same value, and lists each node's value if they differ. */
export function sameOnBothNodes(
  subject: Subject,
  { known }: Inspection,
  texts: { of(facts: NodeFacts): string; cure: string },
): ValidationTest {
  const [first, second] = known;
  if (!first || !second) return skipped(subject, "Both nodes must respond for this comparison.");
  const [a, b] = [texts.of(first), texts.of(second)];
  if (a === b) return passed(subject, a);
  // An update of either node must not void an accepted difference.
  const about = `${a} ${b}`.replaceAll(/\d+(\.\d+)+/g, "");
  return failed(subject, [about, `${first.node} has ${a}\n${second.node} has ${b}`], texts.cure);
}

/** The install command for the machine's distribution. */
export function installHint({ os }: SystemFacts, ...needs: Requirement[]): string {
  return installCommand(distributionOf(`ID=${os.split(" ", 1)[0]}`), needs);
}

/** Every resource of the pair with its full name, `group/resource`. */
export function resourcesOf(policy: MscsPolicy) {
  return policy.groups.flatMap((group) =>
    group.resources.map((resource) => ({ full: `${group.name}/${resource.name}`, group, resource })),
  );
}

type NodeTest = (facts: NodeFacts, inspection: Inspection) => ValidationTest | ValidationTest[];

export function perNode(...tests: NodeTest[]): (inspection: Inspection) => ValidationTest[] {
  return (inspection) =>
    inspection.known.flatMap((facts) => tests.flatMap((test) => test(facts, inspection)));
}

/** A split brain would destroy a shared disk. Without one, a service would merely run twice. */
export function splitBrainResult(policy: MscsPolicy): "fail" | "warning" {
  return resourcesOf(policy).some(({ resource }) => holdsSharedDisk(resource)) ? "fail" : "warning";
}
