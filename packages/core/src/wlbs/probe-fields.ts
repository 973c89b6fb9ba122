/** The schema of a port rule's health probe, and the codec between its written form and the policy's. */
import {
  type Field,
  type IntentOf,
  type Mistake,
  optional,
  policyFields,
  required,
  valuesOf,
} from "../fleet/index.ts";
import type { Probe } from "./policy-schema.ts";
import { probeText } from "./query/rule-text.ts";

/** What probes of all kinds have. */
export const probeFields = [
  {
    name: "periodMs",
    title: "Period",
    help: "Time between two attempts.",
    kind: "number",
    range: [100, 60_000],
    unit: "ms",
    fallback: 1000,
    isRequired: false,
  },
  {
    name: "rise",
    title: "Rise",
    help: "Successes in a row before the service counts as healthy.",
    kind: "number",
    range: [1, 10],
    fallback: 2,
    isRequired: false,
  },
  {
    name: "fall",
    title: "Fall",
    help: "Failures in a row before it counts as failing. The rule then drains on this host.",
    kind: "number",
    range: [1, 10],
    fallback: 2,
    isRequired: false,
  },
  {
    name: "whenAllFail",
    title: "When all fail",
    help: "If the probe fails on all hosts: serve keeps all of them serving, stop leaves the ports without a host.",
    kind: "choice",
    choices: ["serve", "stop"],
    fallback: "serve",
    isRequired: false,
  },
  {
    name: "timeoutMs",
    title: "Timeout",
    help: "How long one attempt may take, at most the period.",
    kind: "number",
    range: [50, 60_000],
    unit: "ms",
    ...optional,
    usual: ({ periodMs }: { periodMs: number }): number => Math.min(1000, periodMs),
    defaultText: "1000, or the period if that is shorter",
  },
] as const satisfies readonly Field[];

const port = {
  name: "port",
  title: "Port",
  help: "The TCP port to connect to. Required if the rule is for UDP only or starts at port 0.",
  kind: "port",
  ...optional,
  empty: "the first port of the rule",
} as const satisfies Field;

/** Of HTTP and HTTPS probes. */
const requestFields = [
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
  port,
  {
    name: "host",
    title: "Host header",
    help: "The value of the request's Host header.",
    kind: "text",
    length: [1, 253],
    pattern: { source: "^[A-Za-z0-9._:[\\]-]+$", says: "write the name that the Host header is to carry" },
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
    fallback: "200-399",
    isRequired: false,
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

const tlsFields = [
  {
    name: "serverName",
    title: "Server name",
    help: "The name sent as SNI. The certificate must have it, unless authority is any.",
    kind: "text",
    length: [1, 253],
    pattern: {
      source: "^(?=.*[A-Za-z])[A-Za-z0-9_]([A-Za-z0-9._-]*[A-Za-z0-9])?$",
      says: "write the name that the certificate carries, for example shop.example.com",
    },
    values: "a host name",
    ...optional,
    empty: "the name in `host`",
  },
  {
    name: "authority",
    title: "Certificate authority",
    help: "any: the certificate is not checked. system: it is checked against the host's trust store. A path: against that file on the host.",
    kind: "text",
    length: [1, 1024],
    pattern: {
      source: "^(any|system|\\/[^\\0\\n\"'`$\\\\]*)$",
      says: "write any (no certificate is checked), system (the host's own store), or the path of a file with your certificate authority",
    },
    values: "`any`, `system` or an absolute path",
    fallback: "any",
    isRequired: false,
  },
] as const satisfies readonly Field[];

export const scriptFields = [
  {
    name: "command",
    title: "Command",
    help: "The program to run, without a shell.",
    kind: "path",
    ...required,
  },
  {
    name: "args",
    title: "Arguments",
    help: "The arguments of the program.",
    kind: "list",
    item: { kind: "text", length: [0, 1024] },
    length: [0, 32],
    ...optional,
  },
] as const satisfies readonly Field[];

const kindFields = [
  {
    name: "tcp",
    title: "TCP probe",
    help: "Healthy if the port accepts a connection.",
    kind: "object",
    fields: [port, ...probeFields],
    check: checkTimeout,
    ...optional,
  },
  {
    name: "http",
    title: "HTTP probe",
    help: "Healthy if a GET request gets the expected response.",
    kind: "object",
    fields: [...requestFields, ...probeFields],
    check: checkTimeout,
    ...optional,
  },
  {
    name: "https",
    title: "HTTPS probe",
    help: "The same over TLS.",
    kind: "object",
    fields: [...requestFields, ...tlsFields, ...probeFields],
    check: (written: Timing & Names): Mistake[] => [...checkTimeout(written), ...checkServerName(written)],
    ...optional,
    later: "health probes over HTTPS",
  },
  {
    name: "script",
    title: "Script probe",
    help: "Healthy if a program exits with 0.",
    kind: "object",
    fields: [...scriptFields, ...probeFields],
    check: (written: Timing & Script): Mistake[] => [...checkTimeout(written), ...checkCommand(written)],
    ...optional,
  },
] as const satisfies readonly Field[];

export const probeField = {
  name: "probe",
  title: "Probe",
  help: "Checks whether the service behind the rule works.",
  kind: "object",
  plural: "probes",
  fields: kindFields,
  check: checkOneKind,
  codec: { read: readProbe, write: writeProbe },
  text: probeText,
  values: "one of `tcp`, `http`, `https` and `script`",
  ...optional,
} as const satisfies Field;

type Kinds = IntentOf<typeof kindFields>;

interface Rule {
  startPort: number;
  protocol: string;
}

/** The request fields that a policy has under the same name and in the same form. */
export const plainRequestFields = policyFields(requestFields, "port", "status", "contains");

function readProbe({ tcp, http, https, script }: Kinds, { startPort }: Rule): Probe {
  if (tcp) return { ...valuesOf(probeFields, tcp), check: { kind: "tcp", port: tcp.port ?? startPort } };
  if (script) {
    const check = { kind: "script", ...valuesOf(scriptFields, script), args: script.args ?? [] } as const;
    return { ...valuesOf(probeFields, script), check };
  }
  const request = http ?? https;
  const range = request && statusRange(request.status);
  if (!request || !range) throw new Error("The probe was not validated");
  const check = {
    kind: "http",
    ...valuesOf(plainRequestFields, request),
    port: request.port ?? startPort,
    ...range,
    bodyContains: request.contains,
  } as const;
  if (!https) return { ...valuesOf(probeFields, request), check };
  const { serverName, host, authority } = https;
  const tls = {
    serverName: serverNameOf(serverName ?? null, host),
    authority: authority === "any" || authority === "system" ? authority : { file: authority },
  } as const;
  return { ...valuesOf(probeFields, https), check: { ...check, tls } };
}

function writeProbe({ check, ...timing }: Probe, rule: Rule): Partial<Kinds> {
  if (check.kind === "script") {
    const isPlain = check.args.length === 0 && commandLine(check.command) === null;
    return { script: { ...timing, ...check, args: isPlain ? null : check.args } };
  }
  const port = rule.protocol !== "udp" && check.port === rule.startPort ? null : check.port;
  if (check.kind === "tcp") return { tcp: { ...timing, port } };
  const status = `${check.statusMin}-${check.statusMax}`;
  const http = { ...timing, ...check, port, status, contains: check.bodyContains };
  if (check.tls === undefined) return { http };
  const { serverName, authority } = check.tls;
  return {
    https: {
      ...http,
      serverName: serverName === serverNameOf(null, check.host) ? null : serverName,
      authority: typeof authority === "string" ? authority : authority.file,
    },
  };
}

interface Timing {
  periodMs: number;
  timeoutMs?: number;
}

interface Names {
  authority: string;
  serverName?: string;
  host?: string;
}

interface Script {
  command: string;
  args?: string[];
}

function checkOneKind(kinds: object): Mistake[] {
  if (Object.values(kinds).filter((kind) => kind !== undefined).length === 1) return [];
  const cure =
    "Write one of tcp: {}, http: { path: /healthz }, https: { path: /healthz } or script: { command: /path }.";
  return [{ message: "a probe asks in exactly one way", cure }];
}

function checkTimeout({ periodMs, timeoutMs = periodMs }: Timing): Mistake[] {
  if (timeoutMs <= periodMs) return [];
  const cure = "Write a timeoutMs of at most periodMs.";
  return [{ path: ["timeoutMs"], message: "the probe may take longer than its period", cure }];
}

function checkStatus(status: string | number): Mistake[] {
  if (statusRange(status) !== null) return [];
  const cure = "Write one code from 100 to 599, or a range such as 200-399.";
  return [{ message: "it is not a range of HTTP status codes", cure }];
}

function checkServerName({ authority, serverName, host }: Names): Mistake[] {
  if (authority === "any" || serverNameOf(serverName ?? null, host ?? null) !== null) return [];
  const cure = "Write serverName: and the name that the certificate carries.";
  return [{ path: ["serverName"], message: "a certificate is checked for a name, and none is given", cure }];
}

function checkCommand({ command, args }: Script): Mistake[] {
  const line = args === undefined ? commandLine(command) : null;
  if (line === null) return [];
  const cure = `Write command: ${line.program}, args: [${line.args.join(", ")}]. If all of it is the program's name, add args: [].`;
  return [{ path: ["command"], message: "the program and its arguments are written as one text", cure }];
}

/** First and last status code; null if the value is no range within 100-599. */
function statusRange(status: string | number): { statusMin: number; statusMax: number } | null {
  const [, first = "", last = first] = /^(\d{3})(?:-(\d{3}))?$/.exec(String(status)) ?? [];
  const [statusMin, statusMax] = [Number(first), Number(last)];
  return statusMin >= 100 && statusMin <= statusMax && statusMax <= 599 ? { statusMin, statusMax } : null;
}

/** Defaults to the name in the Host header. An address is not a name. */
function serverNameOf(serverName: string | null, host: string | null): string | null {
  const name = serverName ?? host?.replace(/:\d+$/, "") ?? "";
  return /^[A-Za-z0-9_.-]*[A-Za-z][A-Za-z0-9_.-]*$/.test(name) ? name : null;
}

/** Splits a command that seems to include its arguments; null if it does not. A program's name may contain spaces. */
function commandLine(command: string): { program: string; args: string[] } | null {
  const [, program, behind] = /^(.*?)\s+((?:[-/]|\d+(?:\s|$)).*)$/.exec(command) ?? [];
  return program === undefined || behind === undefined ? null : { program, args: behind.split(/\s+/) };
}
