/** The services for a limited role: lists are filtered, and other clusters' objects are reported as not found. */
import { auditFilterText } from "@bulkhead/core/audit";
import { findName, isSameName } from "@bulkhead/core/fleet";
import type { Incident } from "@bulkhead/core/incidents";
import { clustersText, coversCluster, outOfScope } from "@bulkhead/core/people";
import type { Missing, Services } from "../context.ts";
import type { IncidentView } from "../context-incidents.ts";
import { forbid } from "../refusal-error.ts";
import { scopedDeployServices } from "./deploy.ts";
import { filteredFleet, isOwnIncident, ownFleet, scopeOf } from "./fleet.ts";
import { ownJobs } from "./jobs.ts";
import { ownNodes } from "./nodes.ts";

const pageMax = 500;

export function ownServices(all: Services, clusters: readonly string[]): Services {
  const territory = () => scopeOf(all.fleet.snapshot(), clusters);
  const audit: Services["audit"] = {
    ...all.audit,
    targets: () => [],
    list: (query) => all.audit.list({ ...query, within: territory() }),
    summary: (filter) => all.audit.summary({ ...filter, within: territory() }),
    whyNone: async (filter) =>
      `No event about ${clustersText({ clusters })} matches: ${auditFilterText(filter)}.`,
  };
  return {
    ...all,
    ...scopedDeployServices(all, territory),
    fleet: filteredFleet(all.fleet, (fleet) => ownFleet(fleet, clusters)),
    audit,
    controllers: { ...all.controllers, list: () => [] },
    incidents: ownIncidents({ ...all, audit }, clusters),
    ...ownJobs(all, clusters),
    mscs: ownPairs(all, clusters),
    nodes: ownNodes(all.nodes, territory),
    work: ownMaintenance(all, clusters),
  };
}

function ownIncidents({ incidents, audit }: Services, clusters: readonly string[]): Services["incidents"] {
  const ownView = async (id: string): Promise<IncidentView | Missing> => {
    const view = await incidents.get(id);
    if (!("missing" in view) && isOwnIncident(view.incident, clusters)) return view;
    return { missing: `incident ${id}`, fix: "To list incidents, run: bulkhead incidents" };
  };
  return {
    async acknowledge(actor, id) {
      const view = await ownView(id);
      return "missing" in view ? view : await incidents.acknowledge(actor, id);
    },
    async addNote(actor, note) {
      const view = await ownView(note.id);
      return "missing" in view ? view : await incidents.addNote(actor, note);
    },
    async list(query) {
      const found: Incident[] = [];
      for (let { before } = query; found.length < query.limit;) {
        const page = await incidents.list({ ...query, before, limit: pageMax });
        found.push(...page.filter((incident) => isOwnIncident(incident, clusters)));
        if (page.length < pageMax) break;
        before = page.at(-1)?.beganAt ?? 0;
      }
      const last = found[query.limit - 1];
      return found.filter(({ beganAt }) => last === undefined || beganAt >= last.beganAt);
    },
    async get(id) {
      const view = await ownView(id);
      if ("missing" in view) return view;
      const beforeSeq = (view.deeds.at(-1)?.seq ?? 0) + 1;
      const readable = new Set((await audit.list({ beforeSeq, limit: pageMax })).map(({ seq }) => seq));
      return { ...view, deeds: view.deeds.filter(({ seq }) => readable.has(seq)) };
    },
  };
}

function ownPairs({ mscs, plans }: Services, clusters: readonly string[]): Services["mscs"] {
  /** The service's own error would reveal the plan's other pairs or its refusals. */
  const notInPlan = async (pair: string, planId: string | null): Promise<Missing | null> => {
    if (planId === null) return null;
    const pairs = Object.keys((await plans.get(planId))?.report.plan?.intent.mscs ?? {});
    return findName(pairs, pair)
      ? null
      : { missing: `MSCS pair ${pair} in plan ${planId}`, fix: "Choose another plan." };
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
      return report && coversCluster({ clusters }, report.pair) ? report : null;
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

function ownMaintenance({ work, fleet }: Services, clusters: readonly string[]): Services["work"] {
  /** A maintenance window has only a name, which a node and a cluster can share. */
  const admit = (name: string) => {
    const now = fleet.snapshot();
    const { nodes } = scopeOf(now, clusters);
    const isMeant = (each: { name: string }) => isSameName(each.name, name);
    const areOwn = [
      ...[...now.wlbs, ...now.mscs].filter(isMeant).map((each) => coversCluster({ clusters }, each.name)),
      ...now.nodes.filter(isMeant).map((each) => nodes.includes(each.name)),
    ];
    if (areOwn.length === 0 || areOwn.includes(false))
      forbid(outOfScope({ clusters }, `${name} is outside your role`));
  };
  return {
    async begin(actor, order) {
      admit(order.name);
      return await work.begin(actor, order);
    },
    async end(actor, name) {
      admit(name);
      const answer = await work.end(actor, name);
      return "missing" in answer ? { ...answer, fix: "It has no maintenance window." } : answer;
    },
  };
}
