/** `mscs.validate` collects facts from a pair's machines, evaluates them in core, and stores the report. */
import { randomUUID } from "node:crypto";
import type { Actor, ApiContext } from "@bulkhead/api";
import { requestedSuffix } from "@bulkhead/core/audit";
import {
  type Inspected,
  type MscsPolicy,
  type NodeFacts,
  pairTimeLimits,
  type ValidationReport,
  type ValidationTest,
  validatePair,
  type WitnessFacts,
  worstResult,
} from "@bulkhead/core/mscs";
import { pairPaths, pairPathTests } from "@bulkhead/core/outside";
import type { Plan } from "@bulkhead/core/plan";
import { withoutLiteralsOf } from "@bulkhead/core/secrets";
import { type Parsed, readNodeFacts, readWitnessFacts } from "@bulkhead/protocol";
import { eventBy } from "../../../base/audit-events.ts";
import { askNode, type MscsServiceOptions, pairOf } from "./pairs.ts";
import { plannedPair } from "./plan-policy.ts";

/** A machine reads its clock just before it responds, so only the network delay is uncertain. */
const clockSlackMs = 500;

type Input = Parameters<ApiContext["mscs"]["validate"]>[1];
type Answer = Awaited<ReturnType<ApiContext["mscs"]["validate"]>>;

export async function validate(options: MscsServiceOptions, actor: Actor, input: Input): Promise<Answer> {
  const subject = await subjectOf(options, input);
  if (!("policy" in subject)) return subject;
  const { policy, planHash } = subject;
  const { db, clock } = options;
  const id = randomUUID();
  const object = { kind: "mscs-cluster", name: policy.cluster };
  // The nodes contact fence devices and probe addresses, so the request is logged first.
  await db.audit.append(
    eventBy(actor, {
      at: clock.nowMs(),
      action: `mscs.validate${requestedSuffix}`,
      object,
      outcome: "done",
      detail: { id, planHash },
    }),
  );
  const tests = await runValidation(options, subject);
  const report: ValidationReport = {
    id,
    pair: policy.cluster,
    nodes: policy.nodes.map(({ node }) => node),
    at: clock.nowMs(),
    by: actor.name,
    result: worstResult(tests),
    tests,
    planHash,
  };
  await db.change(async (tx) => {
    await tx.mscs.createValidation(report);
    const detail = { id: report.id, result: report.result, planHash, failed: failedTests(report) };
    tx.audit.append(
      eventBy(actor, { at: report.at, action: "mscs.validate", object, outcome: "done", detail }),
    );
  });
  return report;
}

/** Runs the tests without storing a report. */
export async function runValidation(
  options: MscsServiceOptions,
  subject: { policy: MscsPolicy; plan: Plan | null | undefined },
): Promise<ValidationTest[]> {
  const { policy } = subject;
  const [inspection, paths] = await Promise.all([inspect(options, policy), testPaths(options, subject)]);
  return withoutLiteralsOf(policy, validatePair(policy, inspection, paths));
}

function failedTests({ tests }: ValidationReport): string[] {
  return tests
    .filter(({ result }) => result === "fail")
    .map(({ id, node }) => (node === null ? id : `${id} ${node}`));
}

async function subjectOf(options: MscsServiceOptions, { cluster, planId }: Input) {
  if (planId === null) {
    const policy = pairOf(options.fleetCache, cluster);
    return "missing" in policy ? policy : { policy, planHash: null, plan: options.fleetCache.applied?.plan };
  }
  const planned = await plannedPair(options, cluster, planId);
  return "policy" in planned
    ? { policy: planned.policy, planHash: planned.row.hash, plan: planned.row.report.plan }
    : planned;
}

/** Front hosts connect only to addresses in their policy, so a pair must be deployed first. */
async function testPaths(
  { fleetCache, observers }: MscsServiceOptions,
  { policy, plan }: { policy: MscsPolicy; plan: Plan | null | undefined },
): Promise<ValidationTest[]> {
  const paths = plan && !("missing" in pairOf(fleetCache, policy.cluster)) ? pairPaths(plan, policy) : [];
  const results = paths.map(
    async ({ observer, check }) => (await observers.check(observer, [check]))?.[0] ?? null,
  );
  return pairPathTests(paths, await Promise.all(results));
}

async function inspect(options: MscsServiceOptions, policy: MscsPolicy) {
  const [first, second] = policy.nodes;
  const args = { policy: JSON.stringify(policy) };
  const timeoutMs = pairTimeLimits(policy.tokenMs).validation;
  const node = (name: string) =>
    inspectOne<NodeFacts>(options, name, { args, timeoutMs, read: readNodeFacts });
  const { witness } = policy;
  const [a, b, third] = await Promise.all([
    node(first.node),
    node(second.node),
    witness === null
      ? null
      : inspectOne<WitnessFacts>(options, witness.node, { args, timeoutMs, read: readWitnessFacts }),
  ]);
  return { nodes: [a, b], witness: third };
}

async function inspectOne<T extends NodeFacts | WitnessFacts>(
  options: MscsServiceOptions,
  node: string,
  question: { args: Record<string, string>; timeoutMs: number; read(data: unknown): Parsed<T> },
): Promise<Inspected<T>> {
  const verb = "mscs.inspect" as const;
  const answer = await askNode(options, node, { verb, ...question });
  if ("refusal" in answer) {
    const { message, reason } = answer.refusal;
    return { node, facts: null, why: `${message}. ${reason}`, clockAheadMs: null, clockSlackMs };
  }
  const { system } = answer.value;
  const clockAheadMs = system.clockMs - options.clock.nowMs();
  // Rule R2 uses the machine ID that the node enrolled with.
  const machineId = options.fleetCache.node(node)?.machineId ?? system.machineId;
  const facts = { ...answer.value, system: { ...system, machineId } };
  return { node, facts, why: null, clockAheadMs, clockSlackMs };
}
