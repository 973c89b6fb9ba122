/**
 * Computes the next plan and its report from intent, inventory and the previous plan. The result is deterministic, so the hash
 * that the admin reviewed is the hash that is applied.
 */

import {
  defineMessages,
  findName,
  getOwn,
  isSameJson,
  type Message,
  type Refusal,
  render,
  type Wall,
} from "../fleet/index.ts";
import { databaseCaFile, databaseSubject } from "../mscs/index.ts";
import { excuseDeployed } from "./already-deployed.ts";
import { checkKeptAddresses, excuseBystanders, keepDeployed } from "./bystanders.ts";
import { change } from "./changes/change.ts";
import { changesBetween, hasSameService } from "./changes/changes.ts";
import { droppedFields } from "./changes/dropped-fields.ts";
import { maskedChanges } from "./changes/masked-changes.ts";
import { removalsBetween } from "./changes/removals.ts";
import { checkAddressConflicts } from "./checks/address-conflicts.ts";
import { abandonedBackups, checkBackupKeys } from "./checks/backup-checks.ts";
import { checkClusterWideChanges, checkR32, interruptedClusters } from "./checks/change-checks.ts";
import { checkPlacement, isBlocking } from "./checks/guard.ts";
import { checkKeepalived, withoutKeepalivedVips } from "./checks/keepalived-checks.ts";
import { checkPairRenames } from "./checks/pair-renames.ts";
import { checkPolicySizes } from "./checks/policy-size.ts";
import { checkPostgresClashes } from "./checks/postgres-clashes.ts";
import { checkProtected } from "./checks/protected.ts";
import { checkLostProtection, endedProtections } from "./checks/protection-checks.ts";
import { checkMasks } from "./checks/secret-checks.ts";
import { checkAffectedUsers } from "./checks/service-checks.ts";
import { checkSizes } from "./checks/sizes.ts";
import { checkControlCharacters } from "./checks/text-checks.ts";
import { checkTrials } from "./checks/trial-checks.ts";
import { type ClusterKey, isInClusters, type Policies } from "./clusters.ts";
import { withConflictsExplained } from "./conflicts/explain.ts";
import { withInterfaces } from "./interfaces.ts";
import { orderedLike } from "./key-order.ts";
import { namesIn, withEnrolledNames } from "./names.ts";
import { compilePolicies, wallOf } from "./policies.ts";
import type { RefusalMessage } from "./refusals.ts";
import { withRepositories } from "./repositories.ts";
import { chooseSecretVersions } from "./secret-versions.ts";
import { observersOf, servicesIn } from "./services.ts";
import { deployedAddresses } from "./static-addresses.ts";
import type { Intent, Inventory, InventoryNode, NodeChange, NodePolicy, Plan, PlanReport } from "./types.ts";
import { exceptNamed, unchangedClusters } from "./unchanged-clusters.ts";

export interface PlanInput {
  intent: Intent;
  inventory: Inventory;
  /** The applied plan and its hash. Null before the first deployment. */
  parent: { hash: string; plan: Plan } | null;
  /** Limits the plan to these clusters and pairs. Defaults to the whole fleet. */
  only?: readonly string[] | undefined;
  /** For an undo, rollback or restore: the intent of the deployed plan that it goes back to. */
  earlier?: Intent | undefined;
  /** Keeps every secret at its deployed version. */
  keepsSecrets?: boolean | undefined;
}

const nothingDeployed: Plan = { parent: null, intent: { wlbs: {}, mscs: {} }, policies: {}, changes: [] };

const say = defineMessages({
  refused: (count: number) => `Refused: violates ${count} ${count === 1 ? "rule" : "rules"}`,
  "only-services-change": () => "No node changes, but uses, pgbouncer or outsideCheck does",
  "nodes-change": (changed: number, total: number) => {
    if (changed === 0) return "No changes";
    const toChange = `${changed} ${changed === 1 ? "node" : "nodes"} to change`;
    return changed === total ? toChange : `${toChange}, ${total - changed} unchanged`;
  },
});

/** Never throws on an invalid intent. Errors are returned as refusals, with a null plan. */
export function planFleet(input: PlanInput): PlanReport {
  const { inventory: reported, only } = input;
  const deployed = input.parent?.plan ?? nothingDeployed;
  const oversized = excuseDeployed(checkSizes, input.intent, () => [deployed.intent]);
  if (isBlocking(oversized)) return refused(oversized);
  const inForce = { ...deployedAddresses(deployed.policies), names: namesIn(deployed.intent) };
  const written = withEnrolledNames(input.intent, reported);
  const unchanged = exceptNamed(unchangedClusters(written, deployed, reported), only ?? []);
  // Applying the whole file without changes is the way to deploy new secrets and addresses everywhere.
  const isRefresh =
    !only && [written, deployed.intent].every((each) => clusterCount(each) === unchanged.size);
  const { secrets, rotated, warnings } = chooseSecretVersions(
    reported.secrets ?? [],
    { intent: written, before: deployed.policies },
    (cluster) => input.keepsSecrets === true || (!isRefresh && unchanged.has(cluster)),
  );
  const known = { ...reported, inForce, secrets };
  const intent = withInterfaces(written, known);
  const bystanders = exceptNamed(unchanged, rotated);
  const placement = excuseBystanders(checkIntent({ ...input, intent, inventory: known }), intent, bystanders);
  if (isBlocking(placement.refusals)) return refused(placement.refusals);
  const checked = { ...input, intent, inventory: withoutKeepalivedVips(known, intent) };
  const kept = only ? [...bystanders] : placement.excused;
  const noted = [...placement.refusals, ...warnings.map(render)];
  const report = buildPlan(checked, kept, noted);
  if (report.plan || isRefresh) return report;
  // A bystander's policy follows its machines, and that change can be refused too.
  const { refusals, excused } = excuseBystanders(report.refusals, intent, bystanders);
  if (isBlocking(refusals)) return refused(refusals);
  const excuses = refusals.filter((each, at) => each !== report.refusals[at]);
  return buildPlan(checked, [...kept, ...excused], [...noted, ...excuses]);
}

const clusterCount = ({ wlbs, mscs }: Intent): number => Object.keys(wlbs).length + Object.keys(mscs).length;

/** The checks that need no policies. */
function checkIntent({ intent, inventory: known, parent, earlier }: PlanInput): Refusal[] {
  const inventory = withoutKeepalivedVips(known, intent);
  const deployed = parent?.plan.intent ?? null;
  const check = (subject: Intent): RefusalMessage[] => [
    ...checkControlCharacters(deployed, subject),
    ...withConflictsExplained(
      { intent: subject, inventory, deployed: deployed ?? nothingDeployed.intent },
      (checked) => [
        ...checkPlacement(checked, inventory),
        ...checkAddressConflicts(checked, inventory, deployed),
      ],
    ),
    ...checkKeepalived(subject, known, deployed),
    ...checkPostgresClashes(subject, deployed),
    ...checkMasks(subject, deployed),
  ];
  const accepted = (): Intent[] =>
    [deployed, earlier].flatMap((each) => (each ? [orderedLike(each, intent)] : []));
  return [...checkProtected(deployed, intent).map(render), ...excuseDeployed(check, intent, accepted)];
}

/** Compiles and checks the policies. The clusters in `keys` keep their deployed ones. */
function buildPlan(input: PlanInput, keys: readonly ClusterKey[], warnings: readonly Refusal[]): PlanReport {
  const { inventory, parent, only } = input;
  const before = parent?.plan.policies ?? {};
  const deployed = parent?.plan.intent ?? null;
  const { intent, kept } = keepDeployed(new Set(keys), input.intent, parent?.plan ?? nothingDeployed);
  const wall = wallOf(intent, inventory, kept);
  const compiled = withLegacyWall(compilePolicies(intent, inventory, kept), { before, wall });
  const all = { ...releasePolicies(before, inventory, wall), ...compiled };
  const observers = newObservers({ intent, inventory, only }, all);
  const spare = { service: "none", wall } as const;
  const services = {
    ...(only ? withOthersKept(all, before, only) : all),
    ...Object.fromEntries(observers.map((node) => [node, spare])),
  };
  const policies = withRepositories(services, { intent, inventory, before }, spare);
  const found = [
    ...checkR32(before, policies, inventory),
    ...checkClusterWideChanges(before, policies),
    ...checkPolicySizes(before, compiled),
    ...checkLostProtection(before, policies, inventory),
    ...checkTrials(before, policies),
    ...checkPairRenames(deployed, intent),
    ...checkBackupKeys(before, policies),
    ...checkAffectedUsers(deployed, intent),
  ].map(render);
  const refusals = [...checkKeptAddresses(intent, inventory, kept).map(render), ...warnings, ...found];
  if (isBlocking(refusals)) return refused(refusals);
  const described = changesBetween(before, policies).map((one) =>
    observers.includes(one.node) && !getOwn(policies, one.node)?.repositories
      ? { ...one, lines: [render(change("observer"))] }
      : one,
  );
  const changes = withResent(described, { before, policies, inventory });
  const plan: Plan = { parent: parent?.hash ?? null, intent, policies: sorted(policies), changes };
  const endings = [
    ...removalsBetween(before, policies),
    ...droppedFields(deployed ?? nothingDeployed.intent, intent),
    ...endedProtections(before, policies),
    ...abandonedBackups(before, policies),
    ...interruptedClusters(before, policies),
  ].map(render);
  const summary =
    changes.length === 0 && deployed && !hasSameServiceSettings(deployed, intent)
      ? say("only-services-change")
      : say("nodes-change", changes.length, Object.keys(policies).length);
  const maskedLines = maskedChanges(before, policies);
  return { refusals, plan, endings, maskedLines, summary: render(summary), ...(only ? { only } : {}) };
}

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
      const old = getOwn(before, node);
      if (isInClusters(policy, only) || isInClusters(old, only)) return [[node, policy] as const];
      if (old === undefined) return [];
      return [[node, hasSameService(old, policy) ? policy : { ...old, wall: policy.wall }] as const];
    }),
  );
}

/** Version 0.1 gave every node the addresses of both tiers. Keep those lists while they are correct, to avoid a needless change. */
function withLegacyWall(policies: Policies, { before, wall }: { before: Policies; wall: Wall }): Policies {
  const isFormer = ({ vips, mscsAddresses }: Wall) => vips.length > 0 && mscsAddresses.length > 0;
  return Object.fromEntries(
    Object.entries(policies).map(([node, policy]) => {
      const old = getOwn(before, node);
      const isKept = old && old.service !== "none" && isFormer(old.wall) && isSameJson(old.wall, wall);
      return [node, isKept ? { ...policy, wall: old.wall } : policy];
    }),
  );
}

function reasonsToResend(
  { isStray, needsCertificate, needsDatabaseTls }: InventoryNode,
  policy: NodePolicy,
): Message[] {
  if (isStray) return [change("stray")];
  const reasons: Message[] = needsCertificate ? [change("certificate")] : [];
  if (!needsDatabaseTls) return reasons;
  const isServer = policy.service === "mscs" && databaseSubject(policy.mscs) !== null;
  return [...reasons, isServer ? change("database-certificate") : change("database-ca", databaseCaFile)];
}

/** Some nodes get the planned policy even if the diff is empty. */
function withResent(
  changes: NodeChange[],
  { before, policies, inventory }: { before: Policies; policies: Policies; inventory: Inventory },
): NodeChange[] {
  const described = new Set(changes.map(({ node }) => node));
  const rest = inventory.nodes.flatMap((node): NodeChange[] => {
    const { name } = node;
    const policy = getOwn(policies, name);
    if (described.has(name) || policy === undefined) return [];
    const lines = reasonsToResend(node, policy).map(render);
    if (lines.length === 0) return [];
    return [{ node: name, before: getOwn(before, name)?.service ?? null, after: policy.service, lines }];
  });
  return [...changes, ...rest].sort((a, b) => (a.node < b.node ? -1 : 1));
}

function refused(refusals: Refusal[]): PlanReport {
  const count = refusals.filter(({ severity }) => severity === "error").length;
  return { refusals, plan: null, summary: render(say("refused", count)) };
}

/**
 * Gives a `none` policy to enrolled nodes that had a role, and to stray nodes, whose role is unknown. Nodes that are no longer
 * enrolled get no policy.
 */
function releasePolicies(before: Policies, inventory: Inventory, wall: Wall): Policies {
  return Object.fromEntries(
    inventory.nodes
      .filter(({ name, isStray }) => isStray || Object.hasOwn(before, name))
      .map(({ name }) => [name, { service: "none", wall } as const]),
  );
}

function sorted<T>(record: Record<string, T>): Record<string, T> {
  return Object.fromEntries(Object.entries(record).sort(([a], [b]) => (a < b ? -1 : 1)));
}
