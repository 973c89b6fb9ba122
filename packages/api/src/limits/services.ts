/** The services as a limited role has them: lists hold only what is its own, and what belongs to others is not found. */
import { auditFilterText } from "@bulkhead/core/audit";
import { findName, isSameName } from "@bulkhead/core/fleet";
import type { Incident } from "@bulkhead/core/incidents";
import { clustersText, outOfReach, reaches } from "@bulkhead/core/people";
import type { Missing, Services } from "../context.ts";
import { forbid } from "../refusal-error.ts";
import { ownDeploying } from "./deploy.ts";
import { isOwnIncident, ownFleet, ownNews, territoryOf } from "./fleet.ts";

const pageMax = 500;

export function ownServices(all: Services, clusters: readonly string[]): Services {
  const territory = () => territoryOf(all.fleet.snapshot(), clusters);
  const audit: Services["audit"] = {
    ...all.audit,
    targets: () => [],
    list: (query) => all.audit.list({ ...query, within: territory() }),
    summary: (filter) => all.audit.summary({ ...filter, within: territory() }),
    whyNone: async (filter) =>
      `No event about ${clustersText({ clusters })} fits: ${auditFilterText(filter)}.`,
  };
  return {
    ...all,
    ...ownDeploying(all, territory),
    fleet: {
      ...all.fleet,
      snapshot: () => ownFleet(all.fleet.snapshot(), clusters),
      changes: (signal) => ownNews(all.fleet.changes(signal), clusters),
      async *live(signal) {
        for await (const snapshot of all.fleet.live(signal)) yield ownFleet(snapshot, clusters);
      },
    },
    audit,
    controllers: { ...all.controllers, list: () => [] },
    incidents: ownIncidents({ ...all, audit }, clusters),
    mscs: ownPairs(all, clusters),
    work: ownWork(all, clusters),
  };
}

function ownIncidents({ incidents, audit }: Services, clusters: readonly string[]): Services["incidents"] {
  return {
    ...incidents,
    async list(query) {
      const found: Incident[] = [];
      for (let { before } = query; found.length < query.limit; ) {
        const page = await incidents.list({ ...query, before, limit: pageMax });
        found.push(...page.filter((incident) => isOwnIncident(incident, clusters)));
        if (page.length < pageMax) break;
        before = page.at(-1)?.beganAt ?? 0;
      }
      return found.slice(0, query.limit);
    },
    async get(id) {
      const view = await incidents.get(id);
      if ("missing" in view || !isOwnIncident(view.incident, clusters))
        return { missing: `incident ${id}`, cure: "See which there are: bulkhead incidents" };
      const beforeSeq = (view.deeds.at(-1)?.seq ?? 0) + 1;
      const readable = new Set((await audit.list({ beforeSeq, limit: pageMax })).map(({ seq }) => seq));
      return { ...view, deeds: view.deeds.filter(({ seq }) => readable.has(seq)) };
    },
  };
}

function ownPairs({ mscs, plans }: Services, clusters: readonly string[]): Services["mscs"] {
  /** The service would tell what else the plan has, or why it was refused. */
  const notInPlan = async (pair: string, planId: string | null): Promise<Missing | null> => {
    if (planId === null) return null;
    const pairs = Object.keys((await plans.get(planId))?.report.plan?.intent.mscs ?? {});
    return findName(pairs, pair)
      ? null
      : { missing: `MSCS pair ${pair} in plan ${planId}`, cure: "Choose another plan." };
  };
  return {
    ...mscs,
    foreign: async () => [],
    async whatIf(input) {
      const planId = input.question.kind === "plan" ? input.question.planId : null;
      return (await notInPlan(input.cluster, planId)) ?? (await mscs.whatIf(input));
    },
    validate: async (actor, input) =>
      (await notInPlan(input.cluster, input.planId)) ?? (await mscs.validate(actor, input)),
    async validation(id) {
      const report = await mscs.validation(id);
      return report && reaches({ clusters }, report.pair) ? report : null;
    },
    async validations({ cluster, ...page }) {
      const asked = clusters.filter((name) => cluster === null || isSameName(name, cluster));
      const reports = await Promise.all(asked.map((name) => mscs.validations({ cluster: name, ...page })));
      return reports
        .flat()
        .sort((a, b) => b.at - a.at || (a.id < b.id ? 1 : -1))
        .slice(0, page.limit);
    },
  };
}

function ownWork({ work, fleet }: Services, clusters: readonly string[]): Services["work"] {
  /** Work is announced by a name alone, which a node and a cluster may both have. */
  const admit = (name: string) => {
    const now = fleet.snapshot();
    const { nodes } = territoryOf(now, clusters);
    const isMeant = (each: { name: string }) => isSameName(each.name, name);
    const areOwn = [
      ...[...now.wlbs, ...now.mscs].filter(isMeant).map((each) => reaches({ clusters }, each.name)),
      ...now.nodes.filter(isMeant).map((each) => nodes.includes(each.name)),
    ];
    if (areOwn.length === 0 || areOwn.includes(false))
      forbid(outOfReach({ clusters }, `${name} is outside your role`));
  };
  return {
    async begin(actor, order) {
      admit(order.name);
      return await work.begin(actor, order);
    },
    async end(actor, name) {
      admit(name);
      const answer = await work.end(actor, name);
      return "missing" in answer ? { ...answer, cure: "No work is planned on it." } : answer;
    },
  };
}
