/** The files of a support bundle that come from the controller. */
import { release } from "node:os";
import { maskedServices } from "@bulkhead/api";
import { errorText, logLineText } from "@bulkhead/core/fleet";
import { type Masker, mapStrings, maskLiterals } from "@bulkhead/core/secrets";
import { productVersion } from "../../base/paths.ts";
import { safeLine, withFields } from "../nodes/log-lines.ts";
import type { Sources } from "./sources.ts";

export interface FileSource {
  path: string;
  description: string;
  read(): Promise<string>;
}

const latest = { limit: 50, before: null };

/** Masks each string before it is quoted, so that the result is still valid JSON. What programs printed was masked when it arrived. */
export function jsonText(data: unknown, masked: Masker): string {
  // Most strings are names and states that occur many times.
  const done = new Map<string, string>();
  const safe = mapStrings(maskLiterals(data), (text) => {
    const result = done.get(text) ?? masked(text, "bulkhead");
    done.set(text, result);
    return result;
  });
  return `${JSON.stringify(safe, null, 2)}\n`;
}

export function fleetFiles(sources: Sources, masked: Masker): FileSource[] {
  const { fleet, nodes, deployments, jobs, incidents, audit } = maskedServices(sources.services);
  const json = (path: string, description: string, read: () => unknown): FileSource => ({
    path,
    description,
    read: async () => jsonText(await read(), masked),
  });
  return [
    json("controller.json", "versions, settings, standby controllers and deliveries", () => about(sources)),
    {
      path: "controller.log",
      description: "the controller's latest log lines since it started",
      read: async () => controllerLog(sources, masked),
    },
    {
      path: "fleet.yaml",
      description: "the applied fleet file, without its comments",
      read: () => fleetFile(sources, masked),
    },
    json(
      "status.json",
      "the live state of all services, clusters and pairs, and the problems",
      fleet.snapshot,
    ),
    json("nodes.json", "each node's system and network interfaces, as last reported", () =>
      fleet.snapshot().nodes.map((node) => ({ ...node, ...nodes.facts(node.name) })),
    ),
    json("deployments.json", `the last ${latest.limit} deployments`, () => deployments.list(latest)),
    json("jobs.json", `the last ${latest.limit} jobs`, () => jobs.list(latest)),
    json("incidents.json", `the last ${latest.limit} incidents`, () => incidents.list(latest)),
    json("audit.json", "the last 500 audit events, except sign-ins", async () =>
      // A failed sign-in records what was typed as the address, which can be a password.
      (await audit.list({ limit: 500 })).filter(({ action }) => !action.startsWith("session.")),
    ),
  ];
}

function about({
  services,
  health,
  publicUrl,
  certificate,
  trustedProxies,
  isDatabaseEmbedded,
}: Sources): object {
  return {
    version: productVersion(),
    runtime: `Node.js ${process.version} on Linux ${release()} ${process.arch}`,
    uptimeS: Math.round(process.uptime()),
    memoryBytes: process.memoryUsage.rss(),
    database: isDatabaseEmbedded ? "embedded" : "external",
    problem: health.message,
    publicUrl,
    tls: certificate === null ? "none" : certificate.authority ? "own" : "files",
    trustedProxies,
    controllers: services.controllers.list(),
    contacts: services.contacts
      .list()
      .map(({ name, kind, least, warning, failing }) => ({ name, kind, least, warning, failing })),
    auditTargets: services.audit
      .targets()
      .map(({ type, format, sentSeq, failing }) => ({ type, format, sentSeq, failing })),
    auditFault: services.audit.integrity().fault,
  };
}

function controllerLog({ recentLog }: Sources, masked: Masker): string {
  const lines = recentLog.records().map(({ at, level, message, fields: { err, ...fields } }) => {
    const error = err === undefined ? "" : `\n${(err instanceof Error && err.stack) || errorText(err)}`;
    const text = safeLine(`${withFields(message, fields)}${error}`, (line) => masked(line, "bulkhead"));
    return `${logLineText({ at, level, source: "controller", message: text }, new Date(at).toISOString())}\n`;
  });
  return lines.join("");
}

/** Written from the parsed file, because a comment can contain anything. */
async function fleetFile({ fleetCache, services }: Sources, masked: Masker): Promise<string> {
  const intent = fleetCache.applied?.plan.intent;
  if (!intent) return "# No fleet file has been applied.\n";
  return await services.intent.format(
    mapStrings(maskLiterals(intent), (text, { kind }) =>
      masked(text, kind === "other" ? "bulkhead" : "other"),
    ),
  );
}
