/** The `doctor` part of the API context. */
import { type Caller, type DoctorContext, isOwnIncident } from "@bulkhead/api";
import { judgeReadiness, passedChecks, type Risk, type RiskAcceptance } from "@bulkhead/core/doctor";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { Acceptances } from "./acceptances.ts";
import { RiskCollector } from "./collector.ts";
import type { DiskWatch } from "./disk-watch.ts";
import { select } from "./selection.ts";
import type { Sources } from "./sources.ts";

const listHint = "To list risks with their IDs, run: bulkhead doctor";

const hasId =
  (wanted: string) =>
  ({ id, formerId, currentId }: Risk | RiskAcceptance): boolean =>
    [id, formerId, currentId].includes(wanted);

export function doctorService(sources: Sources, disks: DiskWatch): DoctorContext {
  const collector = new RiskCollector(sources, disks);
  const acceptances = new Acceptances(sources);
  const acceptedFor = async ({ clusters }: Caller): Promise<RiskAcceptance[]> =>
    (await acceptances.list()).filter((one) => clusters === null || isOwnIncident(one, clusters));

  const report: DoctorContext["report"] = async (caller, { name, fresh }) => {
    const selection = select(collector.fleetOf(caller), name, caller.clusters === null);
    if ("missing" in selection) return selection;
    const { value, at } = await collector.collect(caller, selection, fresh);
    await acceptances.migrate(value);
    const { unusedAcceptances: unused, ...judged } = judgeReadiness(value, await acceptedFor(caller));
    const kinds = selection.places.map(({ kind }) => kind);
    if (selection.hasController) kinds.push("controller");
    return {
      checkedAt: at,
      covers: [
        ...selection.places.map((place) => place.name),
        ...(selection.hasController ? ["controller"] : []),
      ],
      ...judged,
      passed: selection.isWhole ? passedChecks(value, kinds) : [],
      unusedAcceptances: unused.filter(
        ({ place }) => selection.isWhole && selection.includes({ place, nodes: [], service: null }),
      ),
    };
  };

  return {
    report,
    async accept(caller, { id, reason }) {
      const found = await report(caller, { name: id.split(":")[0] ?? "", fresh: false });
      const risk = "risks" in found ? found.risks.find(hasId(id)) : undefined;
      if (risk === undefined) return { missing: `Risk ${id}`, fix: listHint };
      if (risk.source === "problem") return { refusals: [refuseProblem(risk)] };
      const { formerId, currentId = risk.id, place, severity, message } = risk;
      const acceptance = {
        id,
        ...(id !== currentId && { currentId }),
        ...(formerId && { formerId }),
        place,
        severity,
        message,
        reason,
        by: caller.name,
        at: sources.clock.nowMs(),
      };
      await acceptances.change(caller, "risk.accept", acceptance);
      return acceptance;
    },
    async unaccept(caller, id) {
      const acceptance = (await acceptedFor(caller)).find(hasId(id));
      if (acceptance === undefined) return { missing: `Accepted risk ${id}`, fix: listHint };
      await acceptances.change(caller, "risk.unaccept", acceptance);
      return acceptance;
    },
  };
}

function refuseProblem({ code, fix, repair }: Risk): Refusal {
  return createRefusal("B-risk", [], {
    message: `${code} is a current problem, and cannot be accepted`,
    reason: "The acceptance would also hide the next failure of this kind.",
    fix,
    repair,
  });
}
