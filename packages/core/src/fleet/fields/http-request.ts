/** The schema of an HTTP or HTTPS request and its expected response, for probes and outside checks. */
import { defaultsTo, type Field, type FieldError, type IntentOf, optional, required } from "./field.ts";

export const httpFields = [
  {
    name: "path",
    title: "Path",
    help: "The path of the GET request.",
    kind: "text",
    length: [1, 1024],
    pattern: { source: "^\\/[\\x21-\\x7e]*$", says: "write the path of the request, for example /healthz" },
    values: "a path such as `/healthz`",
    ...required,
  },
  {
    name: "host",
    title: "Host header",
    help: "The value of the request's Host header.",
    kind: "text",
    length: [1, 253],
    pattern: {
      source: "^[A-Za-z0-9._:[\\]-]+$",
      says: "write a host name or an address for the Host header",
    },
    values: "a name or an address, with or without a port",
    ...optional,
  },
  {
    name: "status",
    title: "Status codes",
    help: "The status codes that count as healthy.",
    kind: "either",
    options: [{ kind: "number" }, { kind: "text" }],
    check: checkStatus,
    values: "a code from 100 to 599, or a range of codes",
    ...defaultsTo("200-399"),
  },
  {
    name: "contains",
    title: "Expected text",
    help: "The response body must contain this string.",
    kind: "text",
    length: [1, 1024],
    ...optional,
  },
] as const satisfies readonly Field[];

export const tlsFields = [
  {
    name: "serverName",
    title: "Server name",
    help: "The name sent as SNI. The certificate must match it, unless authority is any.",
    kind: "text",
    length: [1, 253],
    pattern: {
      source: "^(?=.*[A-Za-z])[A-Za-z0-9_]([A-Za-z0-9._-]*[A-Za-z0-9])?$",
      says: "write the name on the certificate, for example shop.example.com",
    },
    values: "a host name",
    ...optional,
    empty: "the name in `host`",
  },
  {
    name: "authority",
    title: "Certificate authority",
    help: "any: the certificate is not verified. system: it is verified against the host's trust store. A path: it is verified against that CA file on the host, of at most 2 MB.",
    kind: "text",
    length: [1, 1024],
    pattern: {
      source: "^(any|system|\\/[^\\0\\n\"'`$\\\\]*)$",
      says: "write any (no verification), system (the host's trust store), or the path to your CA certificate",
    },
    values: "`any`, `system` or an absolute path",
    ...defaultsTo("any"),
  },
] as const satisfies readonly Field[];

interface TlsNames {
  authority: string;
  serverName?: string;
  host?: string;
}

export interface HttpExpectation {
  path: string;
  /** The Host header; null uses the address. */
  host: string | null;
  statusMin: number;
  statusMax: number;
  /** Searched for in the first 64 KiB of the body. */
  bodyContains: string | null;
  /** Absent for plain HTTP. */
  tls?: {
    /** Sent as SNI and verified against the certificate; null does neither. */
    serverName: string | null;
    /** Which CAs to trust: any, the system store, or those in a file. */
    authority: "any" | "system" | { file: string };
  };
}

export function httpExpectationOf(
  request: IntentOf<typeof httpFields> & Partial<IntentOf<typeof tlsFields>>,
): HttpExpectation {
  const { path, host, status, contains, serverName = null, authority } = request;
  const range = statusRange(status);
  if (!range) throw new Error("The request was not validated");
  const plain = { path, host, ...range, bodyContains: contains };
  if (authority === undefined) return plain;
  const trusted = authority === "any" || authority === "system" ? authority : { file: authority };
  return { ...plain, tls: { serverName: serverNameOf(serverName, host), authority: trusted } };
}

function checkStatus(status: string | number): FieldError[] {
  if (statusRange(status) !== null) return [];
  const fix = "Write one code from 100 to 599, or a range such as 200-399.";
  return [{ message: "status is not an HTTP status code or range", fix }];
}

export function checkServerName({ authority, serverName, host }: TlsNames): FieldError[] {
  if (authority === "any" || serverNameOf(serverName ?? null, host ?? null) !== null) return [];
  const fix = "Set serverName to the name on the certificate.";
  const message = "a server name is required to verify the certificate";
  return [{ path: ["serverName"], about: ["missing"], message, fix }];
}

/** The first and last status code, or null if the value is not a range within 100-599. */
function statusRange(status: string | number): { statusMin: number; statusMax: number } | null {
  const [, first = "", last = first] = /^(\d{3})(?:-(\d{3}))?$/.exec(String(status)) ?? [];
  const [statusMin, statusMax] = [Number(first), Number(last)];
  return statusMin >= 100 && statusMin <= statusMax && statusMax <= 599 ? { statusMin, statusMax } : null;
}

/** Defaults to the name in the Host header. An address is not a name. */
export function serverNameOf(serverName: string | null, host: string | null): string | null {
  const name = serverName ?? host?.replace(/:\d+$/, "") ?? "";
  return /^[A-Za-z0-9_.-]*[A-Za-z][A-Za-z0-9_.-]*$/.test(name) ? name : null;
}
