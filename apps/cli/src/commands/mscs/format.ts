/** Formats pairs for the terminal. All times come from the snapshot, never from the clock. */
import type { DriftAnswer, MscsSnapshot } from "@bulkhead/api";
import {
  groupCondition,
  groupLinkTexts,
  instanceCondition,
  isAllOnline,
  mscsClusterCondition,
  placeOf,
  roleText,
} from "@bulkhead/api/conditions";
import type { FailoverRecord, ResourceView } from "@bulkhead/core/mscs";
import { ago, conditionLine, table } from "../../output.ts";

/** The summary: nodes, groups and resources. `at` is the snapshot time in epoch milliseconds. */
export function groupsText(pair: MscsSnapshot, at: number): string {
  return [headText(pair), ...ageLine(pair, at), ...conditionLines(pair), groupTable(pair)].join("\n");
}

/** The full status of a pair. */
export function showText(pair: MscsSnapshot, at: number): string {
  const { protection, view, drift, acts: operations, failovers } = pair;
  return [
    headText(pair),
    ...ageLine(pair, at),
    protectionText(pair),
    ...protection.why.map((line) => `  ${line}`),
    ...conditionLines(pair, protection.why),
    "",
    groupTable(pair),
    ...linkLines(pair),
    ...failureLogLines(pair),
    "",
    nodeTable(pair, at),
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

function headText({ name, nodes, witness, view }: MscsSnapshot): string {
  const states = nodes.map((node) => `${node.name} ${nodeState(view, node.name)}`);
  const witnessText =
    witness === null ? "no witness" : `witness ${witness.node} ${witness.online ? "online" : "offline"}`;
  return `${name}: ${states.join(", ")}, ${witnessText}`;
}

function nodeState(view: MscsSnapshot["view"], node: string): string {
  const seen = view?.nodes.find(({ name }) => name === node);
  if (!seen) return "unknown";
  return seen.pause === null ? seen.state : `${seen.state} (${seen.pause})`;
}

/** Leaves out the fixes that end one of the lines in `shown`. */
function conditionLines(pair: MscsSnapshot, shown: readonly string[] = []): string[] {
  const isListed = (fix: string) => shown.some((line) => `${line}.`.endsWith(fix));
  const fixes = new Set(pair.causes.flatMap(({ cure }) => cure ?? []).filter((fix) => !isListed(fix)));
  const condition = mscsClusterCondition(pair);
  // The lines above already list why a pair is not protected.
  const lines = condition.word === "Not protected" ? [] : conditionLine(condition);
  return [...lines, ...[...fixes].map((fix) => `  How to fix: ${fix}`)];
}

/** Nodes report every second. The age of the last report is shown once it exceeds this. */
const staleAfterMs = 4_000;

function ageLine({ viewAt, viewFrom }: MscsSnapshot, at: number): string[] {
  if (viewAt === null || at - viewAt <= staleAfterMs) return [];
  return [`last report: ${viewFrom}, ${ago(viewAt, at)}`];
}

function groupTable(pair: MscsSnapshot): string {
  const { view, groups } = pair;
  const rows = (view?.groups ?? []).flatMap((group) => [
    [group.name, "group", groupState(group), placeOf(group) ?? "-", groupCondition(pair, group).why ?? ""],
    ...group.resources.flatMap(resourceRows),
  ]);
  const unseen = groups.filter(({ name }) => !view?.groups.some((seen) => seen.name === name));
  const missing = unseen.map(({ name }) => [name, "group", "unknown", "-", ""]);
  return table(["group", "type", "state", "owner", "reason"], [...rows, ...missing]);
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
        : ["", `last log lines of ${group.name}/${name}:`, ...failureLog.map((line) => `  ${line}`)],
    ),
  );
}

/** Lists the current warning first, then past failures. */
function warningText({ failCount, lastFailure, warning }: ResourceView): string {
  const failures = failCount > 0 ? `${failCount}${lastFailure === null ? "" : `: ${lastFailure}`}` : "";
  return [warning === undefined ? "" : `warning: ${warning}`, failures]
    .filter((text) => text !== "")
    .join("; ");
}

function groupState({ state, isOrderedOffline }: { state: string; isOrderedOffline: boolean }): string {
  return isOrderedOffline && state === "offline" ? "offline (manual)" : state;
}

function nodeTable({ nodes, view }: MscsSnapshot, at: number): string {
  const rows = nodes.map(({ name, online, address, secondAddress, statusAt, daemons = [], lastError }) => {
    const dead = daemons.filter(({ running }) => !running).map((daemon) => `${daemon.name} is not running`);
    return [
      name,
      nodeState(view, name),
      view?.dc === name ? "coordinator" : "",
      online ? "connected" : "not connected",
      [address, secondAddress ?? ""].filter(Boolean).join(" "),
      ago(statusAt ?? null, at),
      [...dead, lastError ?? ""].filter(Boolean).join(", "),
    ];
  });
  return table(["node", "state", "", "agent", "addresses", "reported", ""], rows);
}

function quorumText({ witness, view }: MscsSnapshot): string {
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
        ? ["fencing is OFF"]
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
  return `${order.verb} ${order.object.name} by ${by}: ${state}, ${message}`;
}

function failoverText({ group, cause, from, to, detail }: FailoverRecord): string {
  return `${group} ${from ?? "offline"} -> ${to ?? "offline"} (${cause}): ${detail}`;
}

export function historyText(cluster: string, rows: readonly FailoverRecord[], withSteps: boolean): string {
  if (rows.length === 0) return `${cluster} has had no failovers.`;
  if (withSteps) return rows.map(recordText).join("\n\n");
  return table(
    ["started", "duration", "group", "from", "to", "cause", "outcome", ""],
    rows.map(({ startedAt, endedAt, group, from, to, cause, outcome, detail }) => [
      new Date(startedAt).toISOString(),
      durationText(startedAt, endedAt),
      group,
      from ?? "-",
      to ?? "-",
      cause,
      outcome,
      detail,
    ]),
  );
}

function recordText(record: FailoverRecord): string {
  const { startedAt, endedAt, outcome, steps } = record;
  return [
    `${new Date(startedAt).toISOString()} ${failoverText(record)}`,
    ...steps.map(
      ({ at, node, text }) =>
        `  ${`+${((at - startedAt) / 1000).toFixed(2)} s`.padStart(9)}  ${node === null ? "" : `${node}: `}${text}`,
    ),
    `  ${outcome} after ${durationText(startedAt, endedAt)}`,
  ].join("\n");
}

function durationText(startedAt: number, endedAt: number | null): string {
  return endedAt === null ? "ongoing" : `${((endedAt - startedAt) / 1000).toFixed(1)} s`;
}

export function driftText({ cluster, lines, foreign }: DriftAnswer): string {
  const head = lines.length === 0 ? [`The Pacemaker configuration of ${cluster} matches its policy.`] : [];
  const rows = lines.map(({ object, wanted, found }) => [object, wanted ?? "absent", found ?? "absent"]);
  const body = rows.length === 0 ? [] : [table(["object", "policy", "pacemaker"], rows)];
  const cure =
    rows.length === 0
      ? []
      : [
          `Undo these changes with bulkhead mscs revert ${cluster}, or write them to a fleet file with bulkhead mscs drift ${cluster} -o FILE.`,
        ];
  const others =
    foreign.length === 0 ? [] : [`Not managed by Bulkhead and left unchanged: ${foreign.join(", ")}`];
  return [...head, ...body, ...cure, ...others].join("\n");
}
