/** `bulkhead status`: shows whether clients are served. */
import type { FleetSnapshot, OutsideAttempt } from "@bulkhead/api";
import { proofText } from "@bulkhead/core/drills/text";
import { escapeControls, findName, formatList, howToFix } from "@bulkhead/core/fleet";
import { ago, duration, plural } from "@bulkhead/core/format";
import { isAlert } from "@bulkhead/core/problems";
import {
  coverageText,
  type Service,
  type ServiceState,
  worstServicesFirst,
  worstState,
} from "@bulkhead/core/services";
import type { Command } from "commander";
import { Failure } from "../failure.ts";
import { print, table } from "../output.ts";
import type { Session } from "../session.ts";

/** Higher is worse. As in every command, 1 means that the request failed, and 2 is a usage error. */
const exitCodes: Record<ServiceState, number> = { up: 0, off: 3, unknown: 4, degraded: 5, down: 6 };

export function addStatus(program: Command, session: Session): void {
  program
    .command("status")
    .argument("[name]", "only this cluster, pair or service")
    .description(
      "show the state of every service; exits by the worst: 0 up, 3 off, 4 unknown, 5 degraded, 6 down",
    )
    .action(async (name: string | undefined) => {
      const fleet = await session.api().fleet.snapshot.query({ brief: true });
      const services = worstServicesFirst(servicesNamed(fleet.services, name));
      const text = session.json() ? "" : await statusReport(session, fleet, { name, services });
      print(session.json(), services, () => text);
      process.exitCode = exitCodes[worstState(services) ?? "up"];
    });
}

export async function statusReport(
  session: Session,
  fleet: FleetSnapshot,
  { name, services }: { name: string | undefined; services: readonly Service[] },
): Promise<string> {
  const alerts = name === undefined ? fleet.problems.filter(isAlert).length : 0;
  // A released controller has no outside checks.
  const [one] = name?.includes("/") ? services.filter(({ outside }) => outside) : [];
  const attempts = one ? await session.api().history.outsideChecks.query({ service: one.id }) : [];
  const checks = attempts.length > 0 ? `\n\n${checksText(attempts, fleet.at)}` : "";
  const proofs =
    name === undefined
      ? ""
      : `\n\n${services.map((each) => `${each.id}: ${proofText(each)} ${each.backup?.message ?? ""}`.trim()).join("\n")}`;
  return `${statusText(services, { at: fleet.at, alerts })}${checks}${proofs}`;
}

export function servicesNamed(
  services: readonly Service[] | undefined,
  name: string | undefined,
): readonly Service[] {
  if (services === undefined)
    throw new Failure("This controller does not report services. Upgrade it to 0.3 or later.");
  if (name === undefined) return services;
  const found = services.filter(({ id, cluster }) => findName([id, cluster], name));
  if (found.length > 0) return found;
  throw new Failure(`No service matches "${escapeControls(name)}". To list them, run bulkhead status.`);
}

/** Services with the same hint share a line. */
function hintsOf(services: readonly Service[]): string[] {
  const byHint = new Map<string, string[]>();
  for (const service of services) {
    const hint = coverageText(service) && service.outside?.hint;
    if (hint) byHint.set(hint, [...(byHint.get(hint) ?? []), service.id]);
  }
  return [...byHint].map(([hint, ids]) => `${formatList(ids)}: Outside checks: ${escapeControls(hint)}`);
}

function checksText(attempts: readonly OutsideAttempt[], now: number): string {
  const rows = attempts.map(({ observer, target, nodes, at, outcome, text, ms }) => [
    observer,
    target,
    outcome === "passed" && nodes.length > 4 ? plural(nodes.length, "host") : nodes.join(", "),
    ago(at, now),
    outcome === "passed" ? `${ms} ms` : "",
    escapeControls(text),
  ]);
  return table(["OBSERVER", "TARGET", "NODES", "CHECKED", "TIME", "RESULT"], rows);
}

function statusText(services: readonly Service[], { at, alerts }: { at: number; alerts: number }): string {
  if (services.length === 0) return "No services. Deploy a fleet file with a port rule or a group.";
  const rows = services.map((service) => {
    const { id, title, tier, state, since, reason } = service;
    const coverage = coverageText(service);
    return [
      tier === "wlbs" ? `${id} (${title.slice(title.indexOf(" ") + 1).replace(/ \(.*/, "")})` : id,
      state,
      duration(at - since),
      escapeControls(coverage === null ? reason : `${reason}; ${coverage}`),
    ];
  });
  const fixes = services.flatMap(({ id, fix, log = [] }) => [
    ...log.map((line) => `${id}: log: ${escapeControls(line)}`),
    ...(fix === null ? [] : [`${id}: ${howToFix} ${fix}`]),
  ]);
  return [
    table(["SERVICE", "STATE", "FOR", "DETAILS"], rows),
    [...fixes, ...hintsOf(services)].join("\n"),
    alerts > 0 ? `The fleet has ${plural(alerts, "problem")}. See bulkhead problems.` : "",
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}
