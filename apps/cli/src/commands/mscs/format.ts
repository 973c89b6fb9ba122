/** Formats pairs for the terminal. All times come from the snapshot, never from the clock. */

import type { DriftAnswer, FailoverView, FleetSnapshot, MscsSnapshot } from "@bulkhead/api";
import {
  groupLinkTexts,
  instanceCondition,
  isAllOnline,
  lagText,
  needsFencing,
  placeOf,
  roleText,
  serviceCondition,
  stillProtected,
} from "@bulkhead/api/conditions";
import { outputText, shellWord } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import type { FailoverRecord, ResourceView } from "@bulkhead/core/mscs";
import { serviceId } from "@bulkhead/core/services";
import { placeLines } from "../../causes-text.ts";
import { ago, machineWord, type ServicesAt, stateLines, table } from "../../output.ts";
import { isTerminal } from "../../terminal.ts";
import { commandText } from "./wait.ts";

/** The summary: nodes, groups and resources. */
export function groupsText(pair: MscsSnapshot, fleet: FleetSnapshot): string {
  return [
    ...(isTerminal()
      ? [...terminalHead(pair, fleet), ""]
      : [...headLines(pair, fleet), ...problemLines(pair, stateLines(pair.name, fleet))]),
    groupTable(pair, fleet),
  ].join("\n");
}

/** The full status of a pair. */
export function showText(pair: MscsSnapshot, fleet: FleetSnapshot): string {
  const { at } = fleet;
  const { protection, view, drift, acts: operations, failovers } = pair;
  const others = stillProtected(pair);
  const head = isTerminal()
    ? [
        ...terminalHead(pair, fleet),
        "",
        protectionText(pair),
        ...(others.length > 0 ? [`  Still protected: ${others.join(", ")}`] : []),
        ...protection.why
          .filter((line) => !pair.causes.some(({ text, cure }) => `${text} ${cure}`.includes(line)))
          .map((line) => `  ${line}`),
      ]
    : [
        ...headLines(pair, fleet),
        protectionText(pair),
        ...protection.why.map((line) => `  ${line}`),
        ...(others.length > 0 ? [`still protected: ${others.join(", ")}`] : []),
        ...problemLines(pair, [...stateLines(pair.name, fleet), ...protection.why]),
      ];
  return [
    ...head,
    "",
    groupTable(pair, fleet),
    ...linkLines(pair),
    ...failureLogLines(pair),
    "",
    nodeTable(pair, fleet),
    "",
    quorumText(pair),
    ...(view?.networks ?? []).map(networkText),
    ...drift.map((line) => `drift: ${line}`),
    ...operations
      .slice(0, 5)
      .map((operation) => `operation: ${ago(operation.startedAt, at)}, ${operationText(operation)}`),
    ...failovers
      .slice(0, 5)
      .map((record) => `failover: ${ago(record.startedAt, at)}, ${failoverText(record)}`),
  ].join("\n");
}

function protectionText({ protection }: MscsSnapshot): string {
  if (protection.isUnknown) return "protected: unknown";
  return protection.isProtected ? "protected: yes" : "NOT PROTECTED";
}

function terminalHead(pair: MscsSnapshot, fleet: FleetSnapshot): string[] {
  const { name, nodes, witness } = pair;
  const stateOf = (node: string): string => `${node} ${machineWord(fleet, node)}`;
  const members = [
    ...nodes.map((node) => stateOf(node.name)),
    witness ? stateOf(witness.node) : "no witness",
  ];
  return [`${name}: ${members.join(", ")}`, ...ageLine(pair, fleet.at), ...placeLines(fleet, name)];
}

/** One line for each replica of a group, also if it is current. */
export function lagLines({ view }: MscsSnapshot, group: string): string[] {
  const resources = view?.groups.find(({ name }) => name === group)?.resources ?? [];
  return resources.flatMap(({ name, instances = [] }) =>
    instances
      .filter(({ role }) => role === "replica")
      .map((replica) => {
        const isKnown = replica.state === "online" && (replica.lagBytes ?? replica.lagS) !== undefined;
        return `Replication lag: ${lagText(replica) ?? (isKnown ? "none" : "unknown")} (${name} on ${replica.node})`;
      }),
  );
}

function headLines(pair: MscsSnapshot, fleet: FleetSnapshot): string[] {
  const { name, nodes, witness, view } = pair;
  const states = nodes.map((node) => `${node.name} ${nodeState(view, node.name)}`);
  const witnessText =
    witness === null ? "no witness" : `witness ${witness.node} ${witness.online ? "online" : "offline"}`;
  return [
    `${name}: ${states.join(", ")}, ${witnessText}`,
    ...ageLine(pair, fleet.at),
    ...stateLines(name, fleet),
  ];
}

function nodeState(view: MscsSnapshot["view"], node: string): string {
  const seen = view?.nodes.find(({ name }) => name === node);
  if (!seen) return "unknown";
  return seen.pause === null ? seen.state : `${seen.state} (${seen.pause})`;
}

/** The pair's problems and their fixes, without those that `shown` already lists. */
function problemLines({ causes }: MscsSnapshot, shown: readonly string[] = []): string[] {
  const isListed = (text: string) => shown.some((line) => `${line}.`.includes(text));
  const blocks = causes.flatMap(({ text, cure }) => {
    if (cure === null || isListed(cure)) return isListed(text) ? [] : [text];
    // A fix follows its own problem, even if that repeats a line.
    return [`${text}\n  How to fix: ${cure}`];
  });
  return [...new Set(blocks)]
    .flatMap((block) => block.split("\n"))
    .filter((line, at) => at > 0 || line !== shown.at(-1));
}

/** Nodes report every second. The age of the last report is shown once it exceeds this. */
const staleAfterMs = 4_000;

function ageLine({ viewAt, viewFrom }: MscsSnapshot, at: number): string[] {
  if (viewAt === null || at - viewAt <= staleAfterMs) return [];
  return [`last report: ${viewFrom}, ${ago(viewAt, at)}`];
}

/** A group has the state of its service. Its resources, and a group that is not a service, have Pacemaker's. */
export function groupTable(snapshot: MscsSnapshot, { services }: ServicesAt, only?: string): string {
  const { name: pair, view, groups } = snapshot;
  const names = only ? [only] : new Set([...(view?.groups ?? []), ...groups].map(({ name }) => name));
  const rows = [...names].flatMap((name) => {
    const seen = view?.groups.find((group) => group.name === name);
    const service = services.find(({ id }) => id === serviceId(pair, name));
    const state = service?.state ?? (seen ? groupState(seen) : "unknown");
    const why = serviceCondition(services, pair, name).why ?? "";
    // On a terminal, the reason is above the table.
    const [label, reason] = service && isTerminal() ? [service.id, ""] : [name, why];
    return [
      [label, "group", state, (seen && placeOf(seen)) ?? "-", reason],
      ...(seen?.resources.flatMap(resourceRows) ?? []),
    ];
  });
  return table(["group", "type", "state", "owner", "reason"], rows);
}

/** A resource that runs on both nodes has a further row for each of them. */
function resourceRows(resource: ResourceView): string[][] {
  const { name, type, trial, owner, runs, instances = [] } = resource;
  const state = trial === undefined ? groupState(resource) : `${groupState(resource)} (on trial)`;
  return [
    [`  ${name}`, type, state, runs === "both" ? "both" : (owner ?? "-"), warningText(resource)],
    ...instances.map((instance) => [
      "",
      "",
      `  ${instance.state}`,
      `  ${instance.node}`,
      [roleText(instance), instanceCondition(instance).why].filter(Boolean).join("; "),
    ]),
  ];
}

function linkLines(pair: MscsSnapshot): string[] {
  return pair.groups.flatMap(({ name }) => {
    const texts = groupLinkTexts(pair, name);
    return texts.length === 0 ? [] : [`${name}: ${texts.join(" ")}`];
  });
}

/** The log of each resource that is not running because it failed. */
function failureLogLines({ view }: MscsSnapshot): string[] {
  return (view?.groups ?? []).flatMap((group) =>
    group.resources.flatMap(({ name, failureLog, ...resource }) =>
      failureLog === undefined || isAllOnline(resource)
        ? []
        : [
            "",
            `last log lines of ${group.name}/${name}:`,
            ...failureLog.map((line) => `  ${outputText(line)}`),
          ],
    ),
  );
}

/** Lists the current warning first, then past failures. */
function warningText({ failCount, lastFailure, warning }: ResourceView): string {
  const failures =
    failCount > 0 ? `${failCount}${lastFailure === null ? "" : `: ${outputText(lastFailure)}`}` : "";
  return [warning === undefined ? "" : `warning: ${warning}`, failures]
    .filter((text) => text !== "")
    .join("; ");
}

function groupState({ state, isOrderedOffline }: { state: string; isOrderedOffline: boolean }): string {
  return isOrderedOffline && state === "offline" ? "offline (manual)" : state;
}

function nodeTable({ nodes, view }: MscsSnapshot, fleet: FleetSnapshot): string {
  const rows = nodes.map(({ name, online, address, secondAddress, statusAt, daemons = [], lastError }) => {
    const dead = daemons.filter(({ running }) => !running).map((daemon) => `${daemon.name} is not running`);
    return [
      name,
      isTerminal() ? machineWord(fleet, name) : nodeState(view, name),
      view?.dc === name ? "coordinator" : "",
      online ? "connected" : "not connected",
      [address, secondAddress ?? ""].filter(Boolean).join(" "),
      ago(statusAt ?? null, fleet.at),
      [...dead, lastError ?? ""].filter(Boolean).join(", "),
    ];
  });
  return table(["node", "state", "", "agent", "addresses", "reported", ""], rows);
}

function quorumText({ witness, view, groups }: MscsSnapshot): string {
  const quorum = view === null ? "unknown" : view.isQuorumForced ? "FORCED" : view.hasQuorum ? "yes" : "NO";
  const votes = view?.witness.votes ?? view?.witnessVotes ?? null;
  const vote = votes === null ? "vote unknown" : votes ? "voting" : "NOT VOTING";
  const tls = view?.witness.isTls === false ? ", without TLS" : "";
  const witnessText = witness === null ? "no witness" : `witness ${witness.node} ${vote}${tls}`;
  const devices = (view?.fencing ?? []).map(({ device, working, why }) => {
    const state = working === null ? "not checked" : working ? "working" : "NOT WORKING";
    return `fencing ${device}: ${state}${why === null ? "" : ` (${why})`}`;
  });
  const isOff = view !== null && !view.fencingEnabled;
  const fencing =
    view === null
      ? ["fencing: unknown"]
      : isOff
        ? [needsFencing(groups) ? "fencing is OFF" : "fencing is not needed"]
        : devices.length === 0
          ? ["fencing is NOT ACTIVE"]
          : devices;
  return [
    `quorum: ${quorum}, ${witnessText}`,
    ...fencing,
    ...(view?.isMaintenance ? ["IN MAINTENANCE"] : []),
  ].join("\n");
}

function networkText({
  name,
  role,
  state,
  interfaces,
}: NonNullable<MscsSnapshot["view"]>["networks"][number]) {
  const nics = interfaces.map((nic) => `${nic.node} ${nic.address} ${nic.state}`);
  return `network ${name} (${role}): ${state}, ${nics.join(", ")}`;
}

function operationText({ order, by, state, message }: MscsSnapshot["acts"][number]): string {
  return `${commandText(order)} by ${by}: ${state}, ${message}`;
}

function failoverText({ group, cause, from, to, detail }: FailoverRecord): string {
  return `${group} ${from ?? "offline"} -> ${to ?? "offline"} (${cause}): ${detail}`;
}

export function historyText(cluster: string, rows: readonly FailoverView[], withSteps: boolean): string {
  if (rows.length === 0) return `${cluster} has had no failovers.`;
  if (withSteps) return rows.map(recordText).join("\n\n");
  return table(
    ["started", "outage", "group", "from", "to", "cause", "outcome", ""],
    rows.map(({ startedAt, outage, group, from, to, cause, outcome, detail }) => [
      new Date(startedAt).toISOString(),
      outageText(outage),
      group,
      from ?? "-",
      to ?? "-",
      cause,
      outcome,
      detail,
    ]),
  );
}

function recordText(record: FailoverView): string {
  const { startedAt, outage, outcome, steps } = record;
  return [
    `${new Date(startedAt).toISOString()} ${failoverText(record)}`,
    ...steps.map(
      ({ at, node, text }) =>
        `  ${`+${((at - startedAt) / 1000).toFixed(2)} s`.padStart(9)}  ${node === null ? "" : `${node}: `}${text}`,
    ),
    `  ${outcome}${outage ? `, outage: ${outageText(outage)}` : ""}`,
  ].join("\n");
}

function outageText(outage: FailoverView["outage"]): string {
  return outage ? `${duration(outage.ms)}${outage.isOngoing ? " so far" : ""}` : "-";
}

export function driftText({ cluster, lines, foreign }: DriftAnswer): string {
  const head = lines.length === 0 ? [`The Pacemaker configuration of ${cluster} matches its policy.`] : [];
  const rows = lines.map(({ object, wanted, found }) => [object, wanted ?? "absent", found ?? "absent"]);
  const body = rows.length === 0 ? [] : [table(["object", "policy", "pacemaker"], rows)];
  const fix =
    rows.length === 0
      ? []
      : [
          `Undo these changes with bulkhead mscs revert ${shellWord(cluster)}, or write them to a fleet file with bulkhead mscs drift ${shellWord(cluster)} -o FILE.`,
        ];
  const others =
    foreign.length === 0 ? [] : [`Not managed by Bulkhead and left unchanged: ${foreign.join(", ")}`];
  return [...head, ...body, ...fix, ...others].join("\n");
}
