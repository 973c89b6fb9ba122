/** The fields with which a fleet file declares a replicated database's settings, clients and source. */
import {
  defaultsTo,
  type Field,
  type FieldError,
  type IntentOf,
  optional,
  required,
} from "../../fleet/index.ts";
import { reportedSetting } from "../readiness/postgres-settings.ts";
import { readClientRule } from "./clients.ts";
import { isReservedSetting, settingNamePattern } from "./setting-names.ts";

/** The name of a user and database that Bulkhead creates. */
export const databaseNamePattern = /^[A-Za-z_][\w-]{0,62}$/;
export const databaseNameHint = "Enter up to 63 letters, digits, _ and -, starting with a letter.";

/** A field that only a named secret can fill. */
export const secretOnly = {
  kind: "text",
  length: [1, 200],
  pattern: {
    source: "^\\$\\{secret:[A-Za-z][\\w.-]{0,62}\\}$",
    says: 'store the value with bulkhead secrets set, and write "${secret:NAME}"',
  },
  values: "a [named secret](../guides/deployments.md#manage-secrets)",
} as const;

const readOnlySetting = "default_transaction_read_only";

function checkSettings(written: Record<string, unknown>): FieldError[] {
  const names = Object.keys(written);
  return names.flatMap((name, index): FieldError[] => {
    const error = (message: string, fix: string): FieldError[] => [{ message, fix, path: [name], about: [] }];
    if (!settingNamePattern.test(name))
      return error(
        `${name} is not the name of a setting`,
        "Write it with underscores, as in postgresql.conf.",
      );
    if (isReservedSetting(name))
      return error(`Bulkhead sets ${name} itself`, "Remove it. Replication and failover depend on it.");
    if (names.findIndex((other) => other.toLowerCase() === name.toLowerCase()) < index)
      return error(`${name} is set twice`, "Keep one of them.");
    if (
      name.toLowerCase() === readOnlySetting &&
      reportedSetting(readOnlySetting, String(written[name])) !== null
    )
      return error(
        `${name} would make every write fail`,
        `Remove it. To make one user read-only, run in psql: ALTER ROLE NAME SET ${readOnlySetting} = on;`,
      );
    return /[\n\r]/.test(String(written[name])) ? error(`${name} has a line break`, "Write one line.") : [];
  });
}

function checkClients(lines: readonly string[]): FieldError[] {
  return lines.flatMap((line, index) => {
    const rule = readClientRule(line);
    const fix = "For example: host app app 10.0.0.0/24 scram-sha-256";
    return typeof rule === "string" ? [{ message: rule, fix, path: [index], about: [] }] : [];
  });
}

const plainName = {
  kind: "text",
  length: [1, 63],
  pattern: { source: "^\\w[\\w.-]*$", says: "write a name of letters, digits, _, . and -" },
  values: "a name",
} as const;

const followFields = [
  {
    name: "hosts",
    title: "Source servers",
    help: "The name or address of every server that can be the source's primary.",
    kind: "list",
    item: {
      kind: "text",
      length: [1, 253],
      pattern: {
        source: "^([A-Za-z0-9][\\w.-]*|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]+)$",
        says: "write a host name or an address, without a port",
      },
    },
    length: [1, 8],
    values: "1 to 8 host names or addresses",
    ...required,
  },
  { name: "port", title: "Source port", help: "Their TCP port.", kind: "port", ...defaultsTo(5432) },
  {
    name: "user",
    title: "Source user",
    help: "A role with REPLICATION, which may also log in to every database.",
    ...plainName,
    ...required,
  },
  { name: "password", title: "Source password", help: "Its password.", ...secretOnly, ...required },
  {
    name: "tlsCaFile",
    title: "CA certificate of the source",
    help: "A file on both nodes. They then verify the source's certificate.",
    kind: "path",
    ...optional,
  },
  {
    name: "requireTls",
    title: "Require TLS",
    help: "If this is off and there is no tlsCaFile, the nodes also accept a source without TLS. Its data then crosses the network in clear text.",
    kind: "flag",
    ...defaultsTo(true),
    isSparse: true,
    minAgentLevel: 2,
  },
  {
    name: "willReindex",
    title: "Will reindex",
    help: "Accepts a source that may sort text differently, such as with musl or another version of glibc or ICU. You must then run REINDEX after the cutover.",
    kind: "flag",
    ...defaultsTo(false),
  },
  {
    name: "leaveBehind",
    title: "Leave behind",
    help: "What the application can do without: `unlogged:DATABASE`, `slot:NAME`, `setting:NAME` or `role:NAME`. Any other difference from the source is carried over or refused.",
    kind: "list",
    item: {
      kind: "text",
      length: [1, 200],
      pattern: {
        source: "^(unlogged|slot|setting|role):.+$",
        says: "write unlogged:DATABASE, slot:NAME, setting:NAME or role:NAME",
      },
    },
    length: [0, 500],
    values: "up to 500 entries",
    ...defaultsTo([]),
    isSparse: true,
    minAgentLevel: 2,
  },
] as const satisfies readonly Field[];

export type Source = IntentOf<typeof followFields>;

export const sourceName = ({ hosts }: Source): string => hosts.join(" or ");

export const declaredFields = [
  {
    name: "settings",
    title: "PostgreSQL settings",
    help: "Settings for both nodes, which override postgresql.conf. If one needs a restart, the deployment restarts the replica and then moves the database.",
    kind: "parameters",
    check: checkSettings,
    ...optional,
    isSparse: true,
  },
  {
    name: "clients",
    title: "Clients",
    help: "Lines of pg_hba.conf, such as `host app app 10.0.0.0/24 scram-sha-256`. If there are any, no other client can connect over TCP.",
    kind: "list",
    item: { kind: "text", length: [1, 500] },
    length: [0, 200],
    check: checkClients,
    values: "up to 200 lines",
    text: (lines: readonly string[]): string => lines.join("; ") || "those in pg_hba.conf",
    ...defaultsTo([]),
    isSparse: true,
  },
  {
    name: "follow",
    title: "Source to follow",
    help: "An outside primary. A pair without data of its own copies it, and follows it without taking writes until you cut over.",
    kind: "object",
    fields: followFields,
    text: (source: Source): string =>
      `${sourceName(source)} on port ${source.port}, as ${source.user} with ${source.password}${source.tlsCaFile ? `, verified by ${source.tlsCaFile}` : source.requireTls === false ? ", even without TLS" : ""}${source.willReindex ? ", with any collation version" : ""}${source.leaveBehind?.length ? `, without ${source.leaveBehind.join(", ")}` : ""}`,
    ...optional,
    isSparse: true,
  },
] as const satisfies readonly Field[];
