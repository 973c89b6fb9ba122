/** Finds services whose failure would go unnoticed, or that depend on one host. */
import { formatList } from "../fleet/index.ts";
import { probesOf } from "../probes/index.ts";
import type { Place } from "../problems/index.ts";
import { isServed, type Service } from "../services/index.ts";
import type { PortRule } from "../wlbs/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

const placeOf = ({ tier, cluster }: Service): Place => ({ kind: tier, name: cluster });

/** `rule` is undefined for a group, whose resources Pacemaker always monitors. */
export function serviceRisks(service: Service, rule: PortRule | undefined): Risk[] {
  if (rule?.mode === "disabled") return [];
  return [...(rule ? [...singleHost(service), ...noProbe(service, rule)] : []), ...noOutsideCheck(service)];
}

function singleHost(service: Service): Risk[] {
  const { name, id, nodes } = service;
  const [only, other] = nodes.filter(({ health }) => !["off", "fails", "lost"].includes(health));
  if (only === undefined || other !== undefined) return [];
  return [
    createRisk("single-host", placeOf(service), {
      service: name,
      message: `${id} is down if ${only.node} fails: no other host can serve it.`,
      evidence: nodes.map(({ node, health, detail }) => `${node}: ${detail ?? health}`),
      fix:
        nodes.length > 1
          ? "Return the other hosts to service."
          : "Add a second host, with a weight above 0 for this rule.",
    }),
  ];
}

function noProbe(service: Service, rule: PortRule): Risk[] {
  if (probesOf(rule).length > 0) return [];
  return [
    createRisk("no-probe", placeOf(service), {
      service: rule.name,
      message: `If the server of ${service.id} fails on a host, that host keeps its clients.`,
      evidence: [`${service.id} has no probe.`],
      fix: `Add a probe to ${service.id} in the fleet file.`,
    }),
  ];
}

function noOutsideCheck(service: Service): Risk[] {
  const { name, id, outside } = service;
  // A service that is not served has a problem.
  if (!isServed(service)) return [];
  const { state = "unchecked", uncovered = [], hint = null } = outside ?? {};
  const hasNone = state === "unchecked" || state === "off";
  if (!hasNone && uncovered.length === 0) return [];
  return [
    createRisk("no-outside-check", placeOf(service), {
      service: name,
      severity: hasNone ? "warning" : "note",
      message: `A firewall or route could block ${id} unnoticed: it is not checked from outside${hasNone ? "" : ` on ${formatList(uncovered)}`}.`,
      evidence: [
        state === "off"
          ? "The fleet file sets outsideCheck: false."
          : (hint ?? "No observer has reached it."),
      ],
      fix:
        state === "off"
          ? "Remove that setting."
          : "Monitor it with another tool and accept this risk. Or set its outsideCheck, unless its server bans clients that don't log in.",
    }),
  ];
}
