/**
 * The fields that port rules and groups share. Only the controller reads them, so policies don't have them. Their defaults are omitted
 * from the intent, so that the hashes of older plans still match.
 */

import { defaultsTo, type Field, type FieldError, type IntentOf, optional, required } from "./field.ts";
import { checkServerName, httpFields, tlsFields } from "./http-request.ts";
import { pgbouncerField } from "./pool-fields.ts";

const loginFields = [
  {
    name: "user",
    title: "User",
    help: "The role that logs in.",
    kind: "text",
    length: [1, 63],
    ...required,
  },
  {
    name: "database",
    title: "Database",
    help: "The database in which it runs `SELECT 1`.",
    kind: "text",
    length: [1, 63],
    ...optional,
    empty: "the user's name",
  },
  {
    name: "passwordFile",
    title: "Password file",
    help: "A file in /etc/bulkhead/passwords on each observer. Its first line is the password.",
    kind: "text",
    length: [1, 128],
    pattern: {
      source: "^\\w[\\w.-]*$",
      says: "write the name of a file in /etc/bulkhead/passwords, without its path",
    },
    values: "a file name",
    ...optional,
    empty: "no password",
  },
] as const satisfies readonly Field[];

const requestFields = [
  {
    name: "http",
    title: "HTTP request",
    help: "The check passes if a GET request gets the expected response.",
    kind: "object",
    fields: httpFields,
    ...optional,
  },
  {
    name: "https",
    title: "HTTPS request",
    help: "The check passes if a GET request over TLS gets the expected response.",
    kind: "object",
    fields: [...httpFields, ...tlsFields],
    check: checkServerName,
    ...optional,
  },
  {
    name: "postgresql",
    title: "PostgreSQL login",
    help: "The check passes if a login and a query succeed.",
    kind: "object",
    fields: loginFields,
    ...optional,
  },
] as const satisfies readonly Field[];

const outsideFields = [
  {
    name: "observers",
    title: "Observers",
    help: "The enrolled nodes that check the service: nodes of the other tier, or spare nodes.",
    kind: "list",
    item: { kind: "node" },
    length: [1, 8],
    belowMin: "write at least one node, or remove observers",
    values: "1 to 8 node names",
    ...optional,
    empty: "three nodes of the other tier",
  },
  {
    name: "port",
    title: "Port",
    help: "The TCP port to connect to.",
    kind: "port",
    ...optional,
    empty: "the service's ports",
  },
  ...requestFields,
  {
    name: "timeoutMs",
    title: "Timeout",
    help: "The time limit for one check. A longer one delays the detection of an outage.",
    kind: "number",
    range: [500, 30_000],
    unit: "ms",
    ...optional,
    empty: "2000 ms, or 3000 ms with a request",
  },
] as const satisfies readonly Field[];

export type OutsideSettings = IntentOf<typeof outsideFields>;

function checkOneRequest(written: Record<string, unknown>): FieldError[] {
  if (requestFields.filter(({ name }) => written[name] !== undefined).length <= 1) return [];
  return [
    { message: "an outside check makes only one request", fix: "Keep one of http, https and postgresql." },
  ];
}

export const usesField = {
  name: "uses",
  title: "Uses",
  help: "The port rules and groups that it needs to serve its clients. It is down while one of them is down.",
  kind: "list",
  item: {
    kind: "text",
    length: [3, 200],
    pattern: { source: "^[\\w-]+/[\\w-]+$", says: "write a service as CLUSTER/NAME, for example data/sql" },
  },
  length: [0, 32],
  values: "up to 32 services, such as `[data/sql]`",
  ...defaultsTo([]),
  isCompiled: true,
  codec: {
    read: (services: string[]): string[] | undefined => (services.length > 0 ? services : undefined),
    write: (services: string[] | undefined): string[] => services ?? [],
  },
} as const satisfies Field;

export const serviceFields = [
  usesField,
  pgbouncerField,
  {
    name: "outsideCheck",
    title: "Outside check",
    help: "How other machines of the fleet check it as clients. `false` turns the checks off.",
    kind: "either",
    options: [{ kind: "flag" }, { kind: "object", fields: outsideFields, check: checkOneRequest }],
    error: "write true, false, or settings such as { http: { path: / } }",
    values: "`true`, `false`, or settings",
    ...defaultsTo(true),
    isCompiled: true,
    codec: {
      read: (check: boolean | OutsideSettings): false | OutsideSettings | undefined =>
        check === true ? undefined : check,
      write: (check: false | OutsideSettings | undefined): boolean | OutsideSettings => check ?? true,
    },
  },
] as const satisfies readonly Field[];

export type ServiceSettings = IntentOf<typeof serviceFields>;
