/** The fleet file, plans and deployments for a limited role, which can change only its own clusters and their current nodes. */

import { isSameJson, isSameName, type Refusal } from "@bulkhead/core/fleet";
import { coversCluster, outOfScope, type RoleScope } from "@bulkhead/core/people";
import type { Intent } from "@bulkhead/core/plan";
import { maskedLinesOf } from "@bulkhead/core/stored";
import type { DeploymentView, PlanView, Services } from "../context.ts";
import { forbid } from "../refusal-error.ts";
import { foreignBackups } from "./backups.ts";
import { isOwnObject, type Members, scopeAmong } from "./fleet.ts";
import { foreignChecks } from "./outside-checks.ts";

const emptyIntent: Intent = { wlbs: {}, mscs: {} };

export function scopedDeployServices(
  all: Services,
  territory: () => RoleScope,
): Pick<Services, "intent" | "plans" | "deployments"> {
  const intentOf = (yaml: string) => all.intent.parse(yaml);
  const inForce = async () => (await intentOf((await all.intent.current()).yaml)) ?? emptyIntent;
  /** Formatted from scratch, because comments may mention other clusters. */
  const ownText = async (yaml: string, own: RoleScope) =>
    await all.intent.format(partOf((await intentOf(yaml)) ?? emptyIntent, own.clusters));
  const withText = async (plan: Omit<PlanView, "yaml">): Promise<PlanView> => ({
    ...plan,
    yaml: await all.intent.format(plan.report.plan?.intent ?? emptyIntent),
  });
  const shown = (view: DeploymentView) => ownDeployment(view, territory());
  return {
    intent: {
      ...all.intent,
      async current() {
        const { yaml, planHash } = await all.intent.current();
        return { yaml: await ownText(yaml, territory()), planHash };
      },
    },
    plans: {
      async create(actor, order) {
        const own = territory();
        const wanted = await intentOf(order.yaml);
        // The result for an invalid file reveals nothing beyond that file.
        if (wanted === null) return await all.plans.create(actor, { yaml: order.yaml });
        const only = order.only?.length ? order.only : membersOf(wanted).map(({ name }) => name);
        if (only.length === 0) forbid(outOfScope(own, "This file would remove every cluster"));
        const other = only.find((name) => !coversCluster(own, name));
        if (other !== undefined) forbid(outOfScope(own, `${other} is outside your role`));
        const [part, present] = [partOf(wanted, only), await inForce()];
        requireOwnNodes(part, present, own);
        const view = await all.plans.create(actor, {
          ...order,
          only,
          refusals: foreignParts(part, present, own),
        });
        const { takesBack } = view;
        const merged = takesBack?.merged ? await ownText(takesBack.merged, own) : null;
        const plan = ownPlan(view, own);
        return {
          ...plan,
          yaml: order.yaml,
          only,
          report: {
            ...plan.report,
            endings: view.report.endings ?? [],
            refusals: hideOtherClusters(view.report.refusals, own),
          },
          ...(takesBack ? { takesBack: { ...takesBack, merged } } : {}),
        };
      },
      async get(id) {
        const view = await all.plans.get(id);
        return view?.report.plan ? await withText(ownPlan(view, territory())) : null;
      },
      async *list(page) {
        const own = territory();
        for await (const view of all.plans.list(page)) {
          const plan = ownPlan(view, own);
          if (plan.report.plan?.changes.length) yield await withText(plan);
        }
      },
    },
    deployments: {
      async apply(actor, order) {
        const own = territory();
        const view = await all.plans.get(order.planId);
        if (view?.report.plan) {
          const [wanted, present] = [(await intentOf(view.yaml)) ?? view.report.plan.intent, await inForce()];
          // The controller takes only these clusters from the plan if others have changed since.
          const isOwn = view.report.only?.every((name) => coversCluster(own, name)) ?? false;
          if (!isOwn && !isSameJson(restOf(wanted, own), restOf(present, own)))
            forbid(
              outOfScope(
                own,
                view.stale
                  ? "Other clusters have changed since this plan was created, so create a new plan"
                  : "This plan also changes other clusters",
              ),
            );
          requireOwnNodes(partOf(wanted, own.clusters), present, own);
          const [foreign] = foreignParts(partOf(wanted, own.clusters), present, own);
          if (foreign) forbid(foreign);
        }
        const result = await all.deployments.apply(actor, { ...order, within: own.clusters });
        return "refusals" in result
          ? { refusals: hideOtherClusters(result.refusals, own) }
          : ownDeployment(result, own);
      },
      async get(id) {
        const view = await all.deployments.get(id);
        return view && ("refusals" in view ? view : shown(view));
      },
      async undoFile(id) {
        const own = territory();
        const file = await all.deployments.undoFile(id);
        if (!file) return null;
        const view = await all.deployments.get(id);
        const isOwn =
          "refusals" in file
            ? view !== null && "nodes" in view && isWhollyOwn(view, own)
            : !file.removesCluster && file.clusters.every((name) => coversCluster(own, name));
        if (!isOwn) forbid(outOfScope(own, "Undoing this deployment takes an admin of the whole fleet"));
        return "refusals" in file ? file : { ...file, yaml: await ownText(file.yaml, own) };
      },
      async list({ limit, before }) {
        const own = territory();
        const found: DeploymentView[] = [];
        for (let last = before; found.length < limit;) {
          const views = await all.deployments.list({ limit: 100, before: last });
          found.push(
            ...views.map((view) => ownDeployment(view, own)).filter(({ nodes }) => nodes.length > 0),
          );
          last = views.at(-1)?.id ?? null;
          if (last === null) break;
        }
        return found.slice(0, limit);
      },
      async *live(id, signal) {
        for await (const view of all.deployments.live(id, signal)) yield shown(view);
      },
    },
  };
}

function foreignParts(wanted: Intent, deployed: Intent, own: RoleScope): Refusal[] {
  return [...foreignChecks(wanted, deployed, own), ...foreignBackups(wanted, deployed, own)];
}

function filtered({ wlbs, mscs }: Intent, isKept: (name: string) => boolean): Intent {
  const kept = <T>(tier: Record<string, T>) =>
    Object.fromEntries(Object.entries(tier).filter(([name]) => isKept(name)));
  return { wlbs: kept(wlbs), mscs: kept(mscs) };
}

const partOf = (intent: Intent, clusters: readonly string[]): Intent =>
  filtered(intent, (name) => coversCluster({ clusters }, name));
const restOf = (intent: Intent, own: RoleScope): Intent =>
  filtered(intent, (name) => !coversCluster(own, name));

function membersOf({ wlbs, mscs }: Intent): Members[] {
  return [
    ...Object.entries(wlbs).map(([name, { hosts }]) => ({ name, nodes: Object.keys(hosts) })),
    ...Object.entries(mscs).map(([name, { nodes, witness }]) => ({
      name,
      nodes: witness === null ? nodes : [...nodes, witness],
    })),
  ];
}

/** Adding a machine to a cluster allows running code on it as root, so a limited role cannot add machines. */
function requireOwnNodes(wanted: Intent, deployed: Intent, own: RoleScope): void {
  const nodesOf = (intent: Intent) => membersOf(intent).flatMap(({ nodes }) => nodes);
  const given = nodesOf(partOf(deployed, own.clusters));
  const taken = nodesOf(wanted).find((node) => !given.some((name) => isSameName(name, node)));
  if (taken !== undefined) forbid(outOfScope(own, `Node ${taken} is not in any of your clusters`));
}

/** A conflict with another cluster still blocks the plan, but does not reveal that cluster's name. */
export function hideOtherClusters(refusals: readonly Refusal[], own: RoleScope): Refusal[] {
  return refusals.flatMap((refusal) => {
    const owners = [...refusal.objects, ...(refusal.mentions ?? [])].map((object) =>
      isOwnObject(own, object),
    );
    if (!owners.includes(false)) return [refusal];
    if (refusal.severity === "warn") return [];
    const names = refusal.objects.filter(
      ({ kind }, at) => owners[at] || (kind === "address" && owners.includes(true)),
    );
    const what = names.map(({ name }) => name).join(", ") || "this plan";
    return [
      {
        ...outOfScope(own, `Something outside your role conflicts with ${what}`),
        rule: refusal.rule,
        objects: names,
      },
    ];
  });
}

function ownPlan(view: PlanView, now: RoleScope): Omit<PlanView, "yaml"> {
  const { id, hash, createdAt, createdBy, stale, report, validations } = view;
  const whole = report.plan?.intent ?? emptyIntent;
  const intent = partOf(whole, now.clusters);
  const own = scopeAmong(membersOf(whole), now.clusters);
  const changes = (report.plan?.changes ?? []).filter(({ node, after }) =>
    (after === "none" ? now : own).nodes.includes(node),
  );
  const count =
    changes.length === 1 ? "1 of your nodes changes" : `${changes.length || "None"} of your nodes change`;
  return {
    id,
    hash,
    createdAt,
    createdBy,
    stale,
    problems: [],
    report: {
      refusals: hideOtherClusters(report.refusals, own).filter(({ objects }) =>
        objects.some((object) => isOwnObject(own, object)),
      ),
      // Every policy lists the addresses of the other tier.
      plan: report.plan && { parent: report.plan.parent, intent, policies: {}, changes },
      endings: (report.endings ?? []).filter(({ cluster }) => coversCluster(now, cluster)),
      ...(report.maskedLines && {
        maskedLines: Object.fromEntries(
          changes.map((change) => [change.node, maskedLinesOf(report, change)]),
        ),
      }),
      summary: report.plan ? count : report.summary,
    },
    ...(validations ? { validations: validations.filter(({ pair }) => coversCluster(now, pair)) } : {}),
  };
}

function isWhollyOwn({ nodes }: DeploymentView, own: RoleScope): boolean {
  return nodes.length > 0 && nodes.every(({ node }) => own.nodes.includes(node));
}

function ownDeployment(view: DeploymentView, own: RoleScope): DeploymentView {
  if (isWhollyOwn(view, own)) return view;
  const nodes = view.nodes.filter(({ node }) => own.nodes.includes(node));
  const isOwn = ({ cluster }: { cluster: string }) => coversCluster(own, cluster);
  const services = view.services?.filter(isOwn) ?? [];
  const problems = services.filter(({ result }) => result !== "working").map(({ text }) => text);
  const outside =
    "This deployment also affects nodes outside your role. A fleet-wide admin can see the details.";
  return {
    ...view,
    // Both may name other clusters.
    summary: null,
    comment: null,
    services,
    rollbacks: view.rollbacks?.filter(isOwn) ?? [],
    ...(view.failedRestarts && { failedRestarts: view.failedRestarts.filter(isOwn) }),
    ...(view.queue
      ? {
          queue: {
            ...view.queue,
            text: "Queued behind an earlier job on a cluster that this deployment affects.",
          },
        }
      : {}),
    nodes,
    why: view.why && view.nodes.length > 0 ? [...problems, outside].join(" ") : view.why,
  };
}
