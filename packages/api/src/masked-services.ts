/** The services for a role that cannot deploy: anything that looks like a secret is masked, including data from earlier versions. */

import type { AuditRecord } from "@bulkhead/core/audit";
import { mask, maskUrl } from "@bulkhead/core/fleet";
import type { AdoptionReport } from "@bulkhead/core/mscs";
import type { Intent } from "@bulkhead/core/plan";
import {
  hiddenFile,
  isSecretFact,
  mapStrings,
  maskLiterals,
  maskProblem,
  mayHoldSecret,
  withoutLiteralsOf,
} from "@bulkhead/core/secrets";
import { maskChange, maskedLinesOf } from "@bulkhead/core/stored";
import type { PlanView, Services } from "./context.ts";

export function maskedServices(all: Services): Services {
  const { intent, plans, mscs, audit, incidents } = all;
  return {
    ...all,
    intent: {
      ...intent,
      async current() {
        const current = await intent.current();
        return { ...current, yaml: await maskedFile(all, current.yaml) };
      },
    },
    plans: {
      ...plans,
      async get(id) {
        const view = await plans.get(id);
        return view && (await maskedPlan(all, view));
      },
      async *list(page) {
        for await (const view of plans.list(page)) yield await maskedPlan(all, view);
      },
    },
    mscs: {
      ...mscs,
      async drift(cluster) {
        const answer = await mscs.drift(cluster);
        if (!("lines" in answer)) return answer;
        const lines = answer.lines.map(({ object, wanted, found }) =>
          isSecretFact(object, [wanted, found])
            ? { object, wanted: wanted && mask, found: found && mask }
            : { object, wanted, found },
        );
        return { ...answer, lines };
      },
      async adoption(node) {
        const answer = await mscs.adoption(node);
        return "fleetFile" in answer ? await maskedAdoption(all, answer) : answer;
      },
    },
    audit: {
      ...audit,
      list: async (query) => (await audit.list(query)).map(maskedRecord),
      summary: async (filter) => maskUrls(await audit.summary(filter)),
    },
    incidents: {
      ...incidents,
      async get(id) {
        const view = await incidents.get(id);
        return "missing" in view ? view : { ...view, deeds: view.deeds.map(maskedRecord) };
      },
    },
  };
}

/** A file with a secret is formatted from scratch, because comments, anchors and escapes can repeat it in other spellings. */
async function maskedFile({ intent }: Services, yaml: string, known?: Intent | null): Promise<string> {
  const parsed = known === undefined ? await intent.parse(yaml) : known;
  if (parsed === null) return mayHoldSecret(yaml) ? hiddenFile : yaml;
  const masked = withoutLiteralsOf(parsed, maskLiterals(parsed));
  return masked === parsed && !mayHoldSecret(yaml) ? yaml : await intent.format(masked);
}

async function maskedPlan(all: Services, view: PlanView): Promise<PlanView> {
  const { report, problems } = view;
  const yaml = await maskedFile(all, view.yaml, problems.length > 0 ? null : report.plan?.intent);
  const plan = report.plan && {
    ...maskLiterals(report.plan),
    changes: report.plan.changes.map((change) => ({ ...change, lines: maskedLinesOf(report, change) })),
  };
  return {
    ...view,
    yaml,
    report: withoutLiteralsOf(report.plan?.intent, { ...report, plan }),
    problems: yaml === hiddenFile ? problems.map(maskProblem) : problems,
  };
}

async function maskedAdoption(all: Services, report: AdoptionReport): Promise<AdoptionReport> {
  const masked = (items: AdoptionReport["kept"]) =>
    items.map(({ object, text }) => ({
      object,
      text: isSecretFact(object, [text]) ? mask : maskChange(text),
    }));
  const { fleetFile, changes, kept } = report;
  // The report has only the `mscs` part of a file.
  const version = "version: 1\n";
  const file = fleetFile && (await maskedFile(all, version + fleetFile)).replace(version, "");
  return { ...report, changes: masked(changes), kept: masked(kept), fleetFile: file };
}

const maskUrls = <T>(data: T): T =>
  mapStrings(data, (text) => (/^https?:\/\//i.test(text) ? maskUrl(text) : text));

/** Only events from earlier versions need masking. Their hashes still refer to the stored events. */
function maskedRecord(record: AuditRecord): AuditRecord {
  const { action, object, detail } = record;
  if (object.kind === "audit-target" || object.kind === "contact") return maskUrls(record);
  if (action === "deployment.apply") return { ...record, detail: mapStrings(detail, maskChange) };
  const { problems } = detail;
  if (action !== "plan.create" || !Array.isArray(problems) || !mayHoldSecret(JSON.stringify(problems)))
    return record;
  return { ...record, detail: { ...detail, problems: (problems as PlanView["problems"]).map(maskProblem) } };
}
