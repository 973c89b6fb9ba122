/** Judges the trial of planned settings and clients on a scratch server. */
import { readFile } from "node:fs/promises";
import { bytes } from "@bulkhead/core/format";
import type { DatabaseFinding, DatabaseStatus } from "@bulkhead/core/mscs";
import type { Target } from "../server/database.ts";
import type { ScratchFacts, Trial } from "./scratch-server.ts";

export const error = (message: string, fix: string): DatabaseFinding => ({ isError: true, message, fix });
export const warning = (message: string, fix: string): DatabaseFinding => ({ isError: false, message, fix });

const correct = "Correct it in the fleet file.";

/** The controller merges equal findings of both nodes, so a message names its node only if the fix is there. */
export async function trialFindings(node: string, target: Target, trial: Trial): Promise<DatabaseFinding[]> {
  if (trial.outcome === "started")
    return [
      ...settingFindings(trial.facts),
      ...(trial.hasTls ? clientFindings(target, trial.facts) : []),
      ...memoryFindings(node, target, { ...trial.facts, meminfo: await readFile("/proc/meminfo", "utf8") }),
    ];
  return [
    trial.outcome === "rejected"
      ? error(
          `PostgreSQL would not run with these settings: ${trial.cause}.`,
          "Correct the setting, or install what it needs on both nodes.",
        )
      : warning(
          `The settings were not tried on ${node}, because a temporary server cannot be created: ${trial.cause}.`,
          "Check the load of that node, and that /tmp has 100 MB free.",
        ),
  ];
}

function settingFindings({ rejected, values }: ScratchFacts): DatabaseFinding[] {
  const needs = [
    values["wal_level"] === "minimal" && "wal_level replica or logical",
    Number(values["max_wal_senders"]) < 2 && "max_wal_senders of at least 2",
    Number(values["max_replication_slots"]) < 1 && "max_replication_slots of at least 1",
  ].filter((need) => need !== false);
  return [
    ...rejected.map((name) => error(`PostgreSQL rejects the name or the value of ${name}.`, correct)),
    ...needs.map((need) => error(`Replication needs ${need}.`, correct)),
  ];
}

function clientFindings({ clients }: Target, { invalidClients, values }: ScratchFacts): DatabaseFinding[] {
  const findings = invalidClients.map(({ line, error: cause }) =>
    error(
      `PostgreSQL cannot use the line "${clients[line - 1] ?? ""}": ${cause}.`,
      values["ssl"] === "on"
        ? correct
        : "Set ssl, ssl_cert_file and ssl_key_file, or write host instead of hostssl.",
    ),
  );
  if (values["ssl_ca_file"] === "" && clients.some((line) => /\scert\s*$/.test(line)))
    findings.push(
      error("PostgreSQL has no CA to verify the certificates of clients with.", "Set ssl_ca_file."),
    );
  return findings;
}

/** The kernel grants shared memory that it doesn't have, and kills the server once that is used. */
function memoryFindings(
  node: string,
  { settings }: Target,
  { sharedBytes, meminfo }: ScratchFacts & { meminfo: string },
): DatabaseFinding[] {
  const sizeOf = (name: string): number =>
    Number(new RegExp(`^${name}: +(\\d+)`, "m").exec(meminfo)?.[1] ?? 0) * 1024;
  const [total, huge] = [sizeOf("MemTotal"), sizeOf("Hugetlb")];
  const need = `PostgreSQL would take ${bytes(sharedBytes)} of shared memory`;
  if (/^(on|t|true|y|yes|1)$/i.test(settings["huge_pages"] ?? "") && sharedBytes > huge)
    return [
      error(
        `${need}, but ${node} has ${bytes(huge)} of huge pages.`,
        "Raise vm.nr_hugepages, or set huge_pages to try.",
      ),
    ];
  if (sharedBytes <= total * 0.6) return [];
  const finding = sharedBytes > total * 0.9 ? error : warning;
  return [
    finding(
      `${need}, and ${node} has ${bytes(total)}.`,
      "Lower shared_buffers. A quarter of the memory is usual.",
    ),
  ];
}

/** `status` was read with the planned settings in place of the current ones. */
export function statusFindings(
  node: string,
  { settings }: Target,
  status: DatabaseStatus,
): DatabaseFinding[] {
  const findings = status.overrides.map(({ name, by, reset }) =>
    warning(
      `The declared ${name} is overridden on ${node} by ${by}.`,
      `In psql on ${by === "ALTER SYSTEM" ? node : "the primary"}, run: ${reset}`,
    ),
  );
  const limit = Number(settings["max_connections"]);
  if (limit <= status.connections)
    findings.push(
      warning(
        `${node} has ${status.connections} connections now, and max_connections would be ${limit}.`,
        "Raise it, or make the clients' pools smaller first.",
      ),
    );
  return findings;
}
