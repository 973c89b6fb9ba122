/**
 * Computes the next plan and its report from intent, inventory and the previous plan. The result is deterministic, so the hash
 * that the admin reviewed is the hash that is applied.
 */
import { findName, isSameJson, type Refusal, type Wall } from "../fleet/index.ts";
import { changesBetween, hasSameService } from "./changes/changes.ts";
import { removalsBetween } from "./changes/removals.ts";
import { checkAddressConflicts } from "./checks/address-conflicts.ts";
import { checkRenumbering } from "./checks/agent-checks.ts";
import { checkClusterWideChanges, checkR32 } from "./checks/change-checks.ts";
import { checkPlacement, isBlocking } from "./checks/guard.ts";
import { checkKeepalived, withoutKeepalivedVips } from "./checks/keepalived-checks.ts";
import { checkPolicySizes } from "./checks/policy-size.ts";
import { checkPostgresClashes } from "./checks/postgres-clashes.ts";
import { checkProtected } from "./checks/protected.ts";
import { checkAffectedUsers } from "./checks/service-checks.ts";
import { checkControlCharacters } from "./checks/text-checks.ts";
import { checkTrials } from "./checks/trial-checks.ts";
import { isInClusters, type Policies } from "./clusters.ts";
import { withConflictsExplained } from "./conflicts/explain.ts";
import { withInterfaces } from "./interfaces.ts";
import { namesIn, withEnrolledNames } from "./names.ts";
import { compilePolicies, wallOf } from "./policies.ts";
import { observersOf, servicesIn } from "./services.ts";
import { deployedAddresses } from "./static-addresses.ts";
import type { Intent, Inventory, NodeChange, NodePolicy, Plan, PlanReport } from "./types.ts";

export interface PlanInput {
  intent: Intent;
  inventory: Inventory;
  /** The applied plan and its hash. Null before the first deployment. */
  parent: { hash: string; plan: Plan } | null;
  /** Limits the plan to these clusters and pairs. Defaults to the whole fleet. */
  only?: readonly string[] | undefined;
}

/** Never throws on an invalid intent. Errors are returned as refusals, with a null plan. */
export function planFleet({ intent: written, inventory: reported, parent, only }: PlanInput): PlanReport {
  const before = parent?.plan.policies ?? {};
  const names = parent === null ? [] : namesIn(parent.plan.intent);
  const known = { ...reported, inForce: { ...deployedAddresses(before), names } };
  const intent = withInterfaces(withEnrolledNames(written, known), known);
  const inventory = withoutKeepalivedVips(known, intent);
  const deployed = parent?.plan.intent ?? null;
  const fleet = { intent, inventory, deployed: deployed ?? { wlbs: {}, mscs: {} } };
  const placement = [
    ...checkProtected(deployed, intent),
    ...checkControlCharacters(deployed, intent),
    ...withConflictsExplained(fleet, (checked) => [
      ...checkPlacement(checked, inventory),
      ...checkAddressConflicts(checked, inventory, deployed),
    ]),
    ...checkKeepalived(intent, known, deployed),
    ...checkPostgresClashes(intent, deployed),
  ];
  if (isBlocking(placement)) return refused(placement);
  const wall = wallOf(intent, inventory);
  const compiled = withLegacyWall(compilePolicies(intent, inventory), { before, wall });
  const all = { ...releasePolicies(before, inventory, wall), ...compiled };
  const observers = newObservers({ intent, inventory, only }, all);
  const policies = {
    ...(only ? withOthersKept(all, before, only) : all),
    ...Object.fromEntries(observers.map((node) => [node, { service: "none", wall } as const])),
  };
  const refusals = [
    ...placement,
    ...checkR32(before, policies, inventory),
    ...checkClusterWideChanges(before, policies),
    ...checkPolicySizes(compiled),
    ...checkRenumbering(before, policies, inventory),
    ...checkTrials(before, policies, inventory),
    ...checkAffectedUsers(deployed, intent),
  ];
  if (isBlocking(refusals)) return refused(refusals);
  const described = changesBetween(before, policies).map((change) =>
    observers.includes(change.node) ? { ...change, lines: [observerText] } : change,
  );
  const changes = withStrays(described, { before, policies, inventory });
  const plan: Plan = { parent: parent?.hash ?? null, intent, policies: sorted(policies), changes };
  const endings = removalsBetween(before, policies);
  const summary =
    changes.length === 0 && deployed && !hasSameServiceSettings(deployed, intent)
      ? "No node changes, but uses or outsideCheck does"
      : summarize(changes.length, Object.keys(policies).length);
  return { refusals, plan, endings, summary, ...(only ? { only } : {}) };
}

const observerText = "gets the addresses of the services, to check them from outside";

/** The named observers that have no policy yet. They need one, because it lists the addresses that they may connect to. */
function newObservers(
  { intent, inventory, only }: Pick<PlanInput, "intent" | "inventory" | "only">,
  policies: Policies,
): string[] {
  const enrolled = inventory.nodes.map(({ name }) => name);
  const named = servicesIn(intent)
    .filter(({ cluster }) => !only || findName(only, cluster) !== null)
    .flatMap(observersOf)
    .flatMap((name) => findName(enrolled, name) ?? []);
  return [...new Set(named)].filter((node) => !Object.hasOwn(policies, node));
}

function hasSameServiceSettings(before: Intent, after: Intent): boolean {
  const byId = (intent: Intent) => Object.fromEntries(servicesIn(intent).map((each) => [each.id, each]));
  return isSameJson(byId(before), byId(after));
}

/**
 * Nodes in other clusters get only the new wall. Their unchanged configuration could otherwise compile to a different policy, for
 * example after a node's address has changed.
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

/** Version 0.1 gave every node the addresses of both tiers. Keep those lists while they are correct, to avoid a needless change. */
function withLegacyWall(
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

/** A stray node always gets the planned policy, even if the diff is empty. The sentence below is part of the plan hash. */
function withStrays(
  changes: NodeChange[],
  {
    before,
    policies,
    inventory,
  }: { before: Record<string, NodePolicy>; policies: Record<string, NodePolicy>; inventory: Inventory },
): NodeChange[] {
  const described = new Set(changes.map(({ node }) => node));
  const rest = inventory.nodes.flatMap(({ name, isStray }): NodeChange[] => {
    const policy = policies[name];
    if (!isStray || described.has(name) || policy === undefined) return [];
    const lines = ["runs a policy that this controller does not know, and gets this one"];
    return [{ node: name, before: before[name]?.service ?? null, after: policy.service, lines }];
  });
  return [...changes, ...rest].sort((a, b) => (a.node < b.node ? -1 : 1));
}

function refused(refusals: Refusal[]): PlanReport {
  const count = refusals.filter(({ severity }) => severity === "error").length;
  const rules = count === 1 ? "rule" : "rules";
  return { refusals, plan: null, summary: `Refused: violates ${count} ${rules}` };
}

/**
 * Gives a `none` policy to enrolled nodes that had a role, and to stray nodes, whose role is unknown. Nodes that are no longer
 * enrolled get no policy.
 */
function releasePolicies(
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

function summarize(changed: number, total: number): string {
  if (changed === 0) return "No changes";
  const toChange = `${changed} ${changed === 1 ? "node" : "nodes"} to change`;
  return changed === total ? toChange : `${toChange}, ${total - changed} unchanged`;
}
