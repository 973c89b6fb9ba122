/**
 * Intent, inventory and the plan before -> the next plan and its report. Deterministic: the same input gives the same
 * plan, so that the hash which the admin saw is the hash that is applied.
 */
import { isSameJson, type Refusal, type Wall } from "../fleet/index.ts";
import { withCards } from "./cards.ts";
import { changesBetween, hasSameService } from "./changes/changes.ts";
import { endingsBetween } from "./changes/endings.ts";
import { checkAddressLedger } from "./checks/address-ledger.ts";
import { checkRenumbering } from "./checks/agent-checks.ts";
import { checkMoves, checkR32 } from "./checks/change-checks.ts";
import { checkPlacement, isBlocking } from "./checks/guard.ts";
import { checkPolicySizes } from "./checks/policy-size.ts";
import { checkProtected } from "./checks/protected.ts";
import { checkControlCharacters } from "./checks/text-checks.ts";
import { isInClusters, type Policies } from "./clusters.ts";
import { namesIn, withEnrolledNames } from "./names.ts";
import { addressesInForce } from "./own-addresses.ts";
import { compilePolicies, wallOf } from "./policies.ts";
import type { Intent, Inventory, NodeChange, NodePolicy, Plan, PlanReport } from "./types.ts";

export interface PlanInput {
  intent: Intent;
  inventory: Inventory;
  /** The applied plan, with its hash; null before the first. */
  parent: { hash: string; plan: Plan } | null;
  /** Limits the plan to these clusters and pairs; absent = the whole fleet. */
  only?: readonly string[] | undefined;
}

/** Never throws on bad intent: what is wrong comes back as refusals, and then there is no plan. */
export function planFleet({ intent: written, inventory: reported, parent, only }: PlanInput): PlanReport {
  const before = parent?.plan.policies ?? {};
  const names = parent === null ? [] : namesIn(parent.plan.intent);
  const inventory = { ...reported, inForce: { ...addressesInForce(before), names } };
  const intent = withCards(withEnrolledNames(written, inventory), inventory);
  const placement = [
    ...checkProtected(parent?.plan.intent ?? null, intent),
    ...checkControlCharacters(parent?.plan.intent ?? null, intent),
    ...checkPlacement(intent, inventory),
    ...checkAddressLedger(intent, inventory, parent?.plan.intent ?? null),
  ];
  if (isBlocking(placement)) return refused(placement);
  const wall = wallOf(intent, inventory);
  const compiled = withFormerLists(compilePolicies(intent, inventory), { before, wall });
  const all = { ...released(before, inventory, wall), ...compiled };
  const policies = only ? withOthersKept(all, before, only) : all;
  const refusals = [
    ...placement,
    ...checkR32(before, policies, inventory),
    ...checkMoves(before, policies),
    ...checkPolicySizes(compiled),
    ...checkRenumbering(before, policies, inventory),
  ];
  if (isBlocking(refusals)) return refused(refusals);
  const changes = withStrays(changesBetween(before, policies), { before, policies, inventory });
  const plan: Plan = { parent: parent?.hash ?? null, intent, policies: sorted(policies), changes };
  const endings = endingsBetween(before, policies);
  const summary = summarise(changes.length, Object.keys(policies).length);
  return { refusals, plan, endings, summary, ...(only ? { only } : {}) };
}

/**
 * Nodes of other clusters get the new wall and nothing else. The same text can compile to another policy than before, for example
 * after a node's address has changed.
 */
function withOthersKept(policies: Policies, before: Policies, only: readonly string[]): Policies {
  return Object.fromEntries(
    Object.entries(policies).flatMap(([node, policy]) => {
      const old = before[node];
      if (isInClusters(policy, only) || isInClusters(old, only)) return [[node, policy] as const];
      if (old === undefined) return [];
      return [[node, hasSameService(old, policy) ? policy : { ...old, wall: policy.wall }] as const];
    }),
  );
}

/** Version 0.1.0 told every node the addresses of both tiers: as long as they are right, they are no reason to change it. */
function withFormerLists(
  policies: Record<string, NodePolicy>,
  { before, wall }: { before: Record<string, NodePolicy>; wall: Wall },
): Record<string, NodePolicy> {
  const isFormer = ({ vips, mscsAddresses }: Wall) => vips.length > 0 && mscsAddresses.length > 0;
  return Object.fromEntries(
    Object.entries(policies).map(([node, policy]) => {
      const old = before[node];
      const isKept = old && old.service !== "none" && isFormer(old.wall) && isSameJson(old.wall, wall);
      return [node, isKept ? { ...policy, wall: old.wall } : policy];
    }),
  );
}

/** Whatever a stray node runs, it gets what is planned: also where no difference can be told. */
function withStrays(
  changes: NodeChange[],
  {
    before,
    policies,
    inventory,
  }: { before: Record<string, NodePolicy>; policies: Record<string, NodePolicy>; inventory: Inventory },
): NodeChange[] {
  const told = new Set(changes.map(({ node }) => node));
  const rest = inventory.nodes.flatMap(({ name, isStray }): NodeChange[] => {
    const policy = policies[name];
    if (!isStray || told.has(name) || policy === undefined) return [];
    const lines = ["runs a policy that this controller does not know, and gets this one"];
    return [{ node: name, before: before[name]?.service ?? null, after: policy.service, lines }];
  });
  return [...changes, ...rest].sort((a, b) => (a.node < b.node ? -1 : 1));
}

function refused(refusals: Refusal[]): PlanReport {
  const count = refusals.filter(({ severity }) => severity === "error").length;
  const rules = count === 1 ? "rule" : "rules";
  return { refusals, plan: null, summary: `Refused: breaks ${count} ${rules}` };
}

/**
 * Nodes that had a part and lost it are told so once; nodes that are gone from the fleet are not. A stray node had one that is not known
 * here.
 */
function released(
  before: Record<string, NodePolicy>,
  inventory: Inventory,
  wall: Wall,
): Record<string, NodePolicy> {
  return Object.fromEntries(
    inventory.nodes
      .filter(({ name, isStray }) => isStray || Object.hasOwn(before, name))
      .map(({ name }) => [name, { service: "none", wall } as const]),
  );
}

function sorted<T>(record: Record<string, T>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
}

function summarise(changed: number, total: number): string {
  if (changed === 0) return "Nothing changes";
  const nodes = (count: number) => `${count} ${count === 1 ? "node" : "nodes"}`;
  return changed === total
    ? `${nodes(changed)} change`
    : `${nodes(changed)} change, ${total - changed} ${total - changed === 1 ? "stays" : "stay"} the same`;
}
