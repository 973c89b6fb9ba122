/** Finds services whose failure would go unnoticed, or that depend on one host. */
import { defineMessages, formatList } from "../fleet/index.ts";
import { probesOf } from "../probes/index.ts";
import { isServed, type Service } from "../services/index.ts";
import type { PortRule } from "../wlbs/index.ts";
import { createRisk, type RiskScope } from "./create.ts";
import type { Risk } from "./risk.ts";

const say = defineMessages({
  "single-host": ({ id, nodes, isWorker }: Service, only: string) => ({
    message: `${id} is down if ${only} fails: no other host can serve it.`,
    evidence: nodes.map(({ node, health, detail }) => `${node}: ${detail ?? health}`),
    fix:
      nodes.length > 1
        ? "Return the other hosts to service."
        : `Add a second host${isWorker ? "" : ", with a weight above 0 for this rule"}.`,
  }),
  "no-probe": (id: string) => ({
    message: `If the server of ${id} fails on a host, that host keeps its clients.`,
    evidence: [`${id} has no probe.`],
    fix: `Add a probe to ${id} in the fleet file.`,
  }),
  /** `uncovered` is null if no check runs at all. */
  "no-outside-check": ({ id, outside }: Service, uncovered: readonly string[] | null) => ({
    message: `A firewall or route could block ${id} unnoticed: it is not checked from outside${uncovered === null ? "" : ` on ${formatList(uncovered)}`}.`,
    ...(outside?.state === "off"
      ? { evidence: ["The fleet file sets outsideCheck: false."], fix: "Remove that setting." }
      : {
          evidence: [outside?.hint ?? "No observer has reached it."],
          fix: "Monitor it with another tool and accept this risk. Or set its outsideCheck, unless its server bans clients that don't log in.",
        }),
  }),
});

/** `rule` is undefined for a worker, and for a group, whose resources Pacemaker always monitors. */
export function serviceRisks(service: Service, rule: PortRule | undefined): Risk[] {
  if (rule?.mode === "disabled") return [];
  const scope = { place: { kind: service.tier, name: service.cluster }, service: service.name };
  if (service.isWorker) return singleHost(service, scope);
  const ofRule = rule ? [...singleHost(service, scope), ...noProbe(service, scope, rule)] : [];
  return [...ofRule, ...noOutsideCheck(service, scope)];
}

function singleHost(service: Service, scope: RiskScope): Risk[] {
  const [only, other] = service.nodes.filter(({ health }) => !["off", "fails", "lost"].includes(health));
  if (only === undefined || other !== undefined) return [];
  return [createRisk("single-host", scope, say("single-host", service, only.node))];
}

function noProbe({ id }: Service, scope: RiskScope, rule: PortRule): Risk[] {
  return probesOf(rule).length > 0 ? [] : [createRisk("no-probe", scope, say("no-probe", id))];
}

function noOutsideCheck(service: Service, scope: RiskScope): Risk[] {
  // A service that is not served has a problem.
  if (!isServed(service)) return [];
  const { state = "unchecked", uncovered = [] } = service.outside ?? {};
  const hasNone = state === "unchecked" || state === "off";
  if (!hasNone && uncovered.length === 0) return [];
  const text = say("no-outside-check", service, hasNone ? null : uncovered);
  return [createRisk("no-outside-check", { ...scope, severity: hasNone ? "warn" : "note" }, text)];
}
