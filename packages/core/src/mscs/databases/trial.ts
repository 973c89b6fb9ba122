/** Judges planned settings and clients, from their trial on a scratch server and from the status of the running one. */
import { error, type Finding, warning } from "../../fixes/finding.ts";
import { defineMessages, present } from "../../fleet/index.ts";
import { bytes } from "../../format/format.ts";
import type { DeclaredDatabase } from "./declared.ts";
import type { DatabaseStatus } from "./messages.ts";
import { type Difference, findingsOf } from "./move-in/findings.ts";

type Declarations = Pick<DeclaredDatabase, "settings" | "clients">;

export interface TrialFacts {
  /** The settings that the checks read. */
  values: Record<string, string>;
  /** Declared settings that an extension rejects. It only warns about them at a start. */
  rejected: string[];
  /** `line` counts from 1 in the declared clients. */
  invalidClients: { line: number; error: string }[];
  sharedBytes: number;
  /** False if the configured TLS could not be tried. */
  hasTls: boolean;
  memory: { totalBytes: number; hugePageBytes: number };
}

export type Trial<Facts = TrialFacts> =
  { outcome: "started"; facts: Facts } | { outcome: "rejected" | "untried"; cause: string };

const correct = "Correct it in the fleet file.";
const takes = (shared: number): string => `PostgreSQL would take ${bytes(shared)} of shared memory`;
const overMemory = (node: string, shared: number, total: number): [string, string] => [
  `${takes(shared)}, and ${node} has ${bytes(total)}.`,
  "Lower shared_buffers. A quarter of the memory is usual.",
];

/** The controller merges equal findings of both nodes, so a message names its node only if the fix is there. */
const say = defineMessages({
  "start-fails": (cause: string) =>
    error(
      `PostgreSQL would not run with these settings: ${cause}.`,
      "Correct the setting, or install what it needs on both nodes.",
    ),
  untried: (node: string, cause: string) =>
    warning(
      `The settings were not tried on ${node}, because a temporary server cannot be created: ${cause}.`,
      "Check the load of that node, and that /tmp has 100 MB free.",
    ),
  "setting-rejected": (name: string) =>
    error(`PostgreSQL rejects the name or the value of ${name}.`, correct),
  "replication-needs": (need: string) => error(`Replication needs ${need}.`, correct),
  "client-invalid": (line: string, cause: string, hasSsl: boolean) =>
    error(
      `PostgreSQL cannot use the line "${line}": ${cause}.`,
      hasSsl ? correct : "Turn ssl on, or write host instead of hostssl.",
    ),
  "no-client-ca": () =>
    error("PostgreSQL has no CA to verify the certificates of clients with.", "Set ssl_ca_file."),
  "few-huge-pages": (node: string, shared: number, huge: number) =>
    error(
      `${takes(shared)}, but ${node} has ${bytes(huge)} of huge pages.`,
      "Raise vm.nr_hugepages, or set huge_pages to try.",
    ),
  "memory-exceeded": (node: string, shared: number, total: number) =>
    error(...overMemory(node, shared, total)),
  "memory-tight": (node: string, shared: number, total: number) =>
    warning(...overMemory(node, shared, total)),
  overridden: (node: string, { name, by, reset }: DatabaseStatus["overrides"][number]) =>
    warning(
      `The declared ${name} is overridden on ${node} by ${by}.`,
      `In psql on ${by === "ALTER SYSTEM" ? node : "the primary"}, run: ${reset}`,
    ),
  "few-connections": (node: string, connections: number, limit: number) =>
    warning(
      `${node} has ${connections} connections now, and max_connections would be ${limit}.`,
      "Raise it, or make the clients' pools smaller first.",
    ),
});

export function trialFindings(node: string, planned: Declarations, trial: Trial): Finding[] {
  if (trial.outcome !== "started")
    return findingsOf([
      trial.outcome === "rejected" ? say("start-fails", trial.cause) : say("untried", node, trial.cause),
    ]);
  return findingsOf([
    ...judgeSettings(trial.facts),
    ...(trial.facts.hasTls ? judgeClients(planned, trial.facts) : []),
    ...judgeMemory(node, planned, trial.facts),
  ]);
}

function judgeSettings({ rejected, values }: TrialFacts): Difference[] {
  const needs = [
    values["wal_level"] === "minimal" && "wal_level replica or logical",
    Number(values["max_wal_senders"]) < 2 && "max_wal_senders of at least 2",
    Number(values["max_replication_slots"]) < 1 && "max_replication_slots of at least 1",
  ].filter((need) => need !== false);
  return [
    ...rejected.map((name) => say("setting-rejected", name)),
    ...needs.map((need) => say("replication-needs", need)),
  ];
}

function judgeClients({ clients }: Declarations, { invalidClients, values }: TrialFacts): Difference[] {
  const lacksCa = values["ssl_ca_file"] === "" && clients.some((line) => /\scert\s*$/.test(line));
  return [
    ...invalidClients.map(({ line, error: cause }) =>
      say("client-invalid", present(clients[line - 1], "the declared line"), cause, values["ssl"] === "on"),
    ),
    ...(lacksCa ? [say("no-client-ca")] : []),
  ];
}

/** The kernel grants shared memory that it doesn't have, and kills the server once that is used. */
function judgeMemory(node: string, { settings }: Declarations, facts: TrialFacts): Difference[] {
  const { sharedBytes, memory } = facts;
  if (/^(on|t|true|y|yes|1)$/i.test(settings["huge_pages"] ?? "try") && sharedBytes > memory.hugePageBytes)
    return [say("few-huge-pages", node, sharedBytes, memory.hugePageBytes)];
  if (sharedBytes <= memory.totalBytes * 0.6) return [];
  const code = sharedBytes > memory.totalBytes * 0.9 ? "memory-exceeded" : "memory-tight";
  return [say(code, node, sharedBytes, memory.totalBytes)];
}

/** `overrides` were read with the planned settings in place of the current ones. */
export function statusFindings(
  node: string,
  { settings }: Declarations,
  { overrides, connections }: Pick<DatabaseStatus, "overrides" | "connections">,
): Finding[] {
  const limit = Number(settings["max_connections"]);
  return findingsOf([
    ...overrides.map((override) => say("overridden", node, override)),
    ...(limit <= connections ? [say("few-connections", node, connections, limit)] : []),
  ]);
}
