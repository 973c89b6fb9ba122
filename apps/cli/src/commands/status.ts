/** `bulkhead status`: shows whether clients are served. */

import type { FleetSnapshot, OutsideAttempt } from "@bulkhead/api";
import { proofText } from "@bulkhead/core/drills/text";
import { escapeControls, findName, formatList, howToFix } from "@bulkhead/core/fleet";
import { ago, duration, plural } from "@bulkhead/core/format";
import { byRootCause, isAlert } from "@bulkhead/core/problems";
import {
  coverageText,
  type Service,
  type ServiceState,
  worstServicesFirst,
  worstState,
} from "@bulkhead/core/services";
import type { Command } from "commander";
import { fixLines, logLines } from "../causes-text.ts";
import { Failure } from "../failure.ts";
import { printReport, table } from "../output.ts";
import type { Session } from "../session.ts";
import { isTerminal } from "../terminal.ts";
import { watchServices } from "./status-watch.ts";
import { versionLines } from "./wlbs/versions.ts";

/** Higher is worse. As in every command, 1 means that the request failed, and 2 is a usage error. */
const exitCodes: Record<ServiceState, number> = { up: 0, off: 3, unknown: 4, degraded: 5, down: 6 };

export function addStatus(program: Command, session: Session): void {
  program
    .command("status")
    .argument("[name]", "only this cluster, pair or service")
    .description(
      "show the state of every service; exits by the worst: 0 up, 3 off, 4 unknown, 5 degraded, 6 down",
    )
    .option("-w, --watch", "keep running, and print each change; with --json, one service per line", false)
    .action(async (name: string | undefined, { watch }: { watch: boolean }) => {
      const fleet = await session.api().fleet.snapshot.query({ brief: true });
      const services = worstServicesFirst(servicesNamed(fleet.services, name));
      const text = session.json() ? "" : await statusReport(session, fleet, { name, services });
      if (!watch || !session.json()) printReport(session.json(), services, () => text);
      if (watch) await watchServices(session, session.json() ? [] : services, (one) => hasName(one, name));
      process.exitCode = exitCodes[worstState(services) ?? "up"];
    });
}

export async function statusReport(
  session: Session,
  fleet: FleetSnapshot,
  { name, services }: { name: string | undefined; services: readonly Service[] },
): Promise<string> {
  const alerts = name === undefined ? byRootCause(fleet.problems.filter(isAlert)).length : 0;
  const [one] = name?.includes("/") ? services.filter(({ outside }) => outside) : [];
  const attempts = one ? await session.api().history.outsideChecks.query({ service: one.id }) : [];
  const checks = attempts.length > 0 ? `\n\n${checksText(attempts, fleet.at)}` : "";
  const proofs =
    name === undefined
      ? ""
      : `\n\n${services.map((each) => `${each.id}: ${proofText(each)} ${each.backup?.message ?? ""}`.trim()).join("\n")}`;
  const versions = (fleet.versions ?? fleet.wlbs)
    .filter((front) => name !== undefined && services.some(({ cluster }) => cluster === front.name))
    .flatMap(versionLines);
  return [`${statusText(services, { at: fleet.at, alerts })}${checks}${proofs}`, ...versions].join("\n");
}

const hasName = ({ id, cluster }: Service, name: string | undefined): boolean =>
  name === undefined || Boolean(findName([id, cluster], name));

export function servicesNamed(services: readonly Service[], name: string | undefined): readonly Service[] {
  if (name === undefined) return services;
  const found = services.filter((one) => hasName(one, name));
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

/** Services with the same fix share it. One that fails because of another in the list needs none. */
function repairTexts(services: readonly Service[]): string[] {
  const roots = services.filter(
    ({ fix, log, rootCause }) => (fix !== null || log) && !services.some(({ id }) => id === rootCause),
  );
  return [...Map.groupBy(roots, ({ fix, log }) => JSON.stringify([fix, log])).values()].map((same) =>
    [
      `${formatList(same.map(({ id }) => id))}:`,
      ...logLines(same[0]),
      ...fixLines(same[0]?.fix ?? null),
    ].join("\n"),
  );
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
    const { id, ports, tier, state, since, reason } = service;
    if (service.setupStep !== undefined && isTerminal())
      return [id, "setting up", duration(at - since), escapeControls(service.setupStep)];
    const coverage = coverageText(service);
    return [
      tier === "wlbs" && !isTerminal() ? `${id} (${ports ?? "worker"})` : id,
      state,
      duration(at - since),
      escapeControls(coverage === null ? reason : `${reason}; ${coverage}`),
    ];
  });
  const started = services.filter(({ setupStep }) => setupStep === undefined);
  const fixes = started.flatMap(({ id, fix, log = [] }) => [
    ...log.map((line) => `${id}: log: ${escapeControls(line)}`),
    ...(fix === null ? [] : [`${id}: ${howToFix} ${fix}`]),
  ]);
  return [
    table(["SERVICE", "STATE", "FOR", "DETAILS"], rows),
    ...(isTerminal()
      ? [...repairTexts(started), ...hintsOf(services)]
      : [[...fixes, ...hintsOf(services)].join("\n")]),
    alerts > 0 ? `The fleet has ${plural(alerts, "problem")}. See bulkhead problems.` : "",
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}
