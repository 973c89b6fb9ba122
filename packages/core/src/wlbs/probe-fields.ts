/** The schema of a port rule's health probes, and the codec between their written form and the policy's. */
import {
  type Field,
  type FieldError,
  type IntentOf,
  optional,
  policyFields,
  required,
  type Shape,
  valuesOf,
} from "../fleet/index.ts";
import type { Probe } from "./policy-schema.ts";
import {
  checkCommand,
  commandFields,
  commandLine,
  groupField,
  userField,
  type WrittenCommand,
} from "./program-fields.ts";
import { probeText } from "./rule-text.ts";

/** The fields that all probe kinds share. */
export const probeFields = [
  {
    name: "periodMs",
    title: "Period",
    help: "The time between attempts.",
    kind: "number",
    range: [100, 60_000],
    unit: "ms",
    fallback: 1000,
    isRequired: false,
  },
  {
    name: "rise",
    title: "Rise",
    help: "The number of consecutive successes after which the service is considered healthy.",
    kind: "number",
    range: [1, 10],
    fallback: 2,
    isRequired: false,
  },
  {
    name: "fall",
    title: "Fall",
    help: "The number of consecutive failures after which the service is considered unhealthy. The rule then drains on this host.",
    kind: "number",
    range: [1, 10],
    fallback: 2,
    isRequired: false,
  },
  {
    name: "whenAllFail",
    title: "When all fail",
    help: "What happens if the probe fails on all hosts. serve: all hosts keep serving. stop: no host serves the ports.",
    kind: "choice",
    choices: ["serve", "stop"],
    fallback: "serve",
    isRequired: false,
  },
  {
    name: "timeoutMs",
    title: "Timeout",
    help: "The time limit for one attempt. It cannot exceed the period.",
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

/** The fields of HTTP and HTTPS probes. */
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
    help: "any: the certificate is not verified. system: it is verified against the host's trust store. A path: it is verified against that CA file on the host.",
    kind: "text",
    length: [1, 1024],
    pattern: {
      source: "^(any|system|\\/[^\\0\\n\"'`$\\\\]*)$",
      says: "write any (no verification), system (the host's trust store), or the path to your CA certificate",
    },
    values: "`any`, `system` or an absolute path",
    fallback: "any",
    isRequired: false,
  },
] as const satisfies readonly Field[];

const scriptUser = "a user for script probes";

export const scriptFields = [
  ...commandFields,
  { ...userField, later: scriptUser },
  { ...groupField, later: scriptUser },
] as const satisfies readonly Field[];

export const unitFields = [
  {
    name: "name",
    title: "Unit",
    help: "The systemd unit. Without a suffix, it is a service.",
    kind: "text",
    length: [1, 255],
    pattern: { source: "^\\w[\\w:.@\\\\-]*$", says: "write the name of a unit, for example haproxy" },
    values: "a unit name",
    ...required,
  },
] as const satisfies readonly Field[];

export const processFields = [
  {
    name: "name",
    title: "Process name",
    help: "The name of the program, as killall and pidof take it.",
    kind: "text",
    length: [1, 255],
    pattern: { source: "^[^/]+$", says: "write the program's name without its path, for example haproxy" },
    values: "a name without a path",
    ...required,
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
    help: "Healthy if a GET request over TLS gets the expected response.",
    kind: "object",
    fields: [...requestFields, ...tlsFields, ...probeFields],
    check: (written: Timing & Names): FieldError[] => [...checkTimeout(written), ...checkServerName(written)],
    ...optional,
    later: "health probes over HTTPS",
  },
  {
    name: "script",
    title: "Script probe",
    help: "Healthy if the program exits with status 0.",
    kind: "object",
    fields: [...scriptFields, ...probeFields],
    check: (written: Timing & WrittenCommand): FieldError[] => [
      ...checkTimeout(written),
      ...checkCommand(written),
    ],
    ...optional,
  },
  {
    name: "unit",
    title: "Unit probe",
    help: "Healthy if the systemd unit is active or reloading.",
    kind: "object",
    fields: [...unitFields, ...probeFields],
    check: checkTimeout,
    ...optional,
    later: "health probes for a systemd unit",
  },
  {
    name: "process",
    title: "Process probe",
    help: "Healthy if a process with this name runs. Zombies and stopped processes do not count.",
    kind: "object",
    fields: [...processFields, ...probeFields],
    check: checkTimeout,
    ...optional,
    later: "health probes for a process",
  },
] as const satisfies readonly Field[];

const probeShape = {
  kind: "object",
  plural: "probes",
  fields: kindFields,
  check: checkOneKind,
  codec: { read: readProbe, write: writeProbe },
} as const satisfies Shape;

export const probeField = {
  name: "probe",
  title: "Probe",
  help: "Checks whether the service behind the rule works.",
  ...probeShape,
  text: probeText,
  values: "one of `tcp`, `http`, `https`, `script`, `unit` and `process`",
  ...optional,
} as const satisfies Field;

export const probesMax = 8;

export const probesField = {
  name: "probes",
  title: "Probes",
  help: "Several probes, instead of probe. The host is healthy only if all of them pass.",
  kind: "list",
  item: probeShape,
  length: [1, probesMax],
  belowMin: "write at least one probe, or remove probes",
  check: checkWhenAllFail,
  values: `a list of 1 to ${probesMax}, each like \`probe\``,
  ...optional,
  isCompiled: true,
  later: "several probes per rule",
} as const satisfies Field;

type Kinds = IntentOf<typeof kindFields>;

interface Rule {
  startPort: number;
  protocol: string;
}

/** The request fields that are copied into the policy unchanged. */
export const plainRequestFields = policyFields(requestFields, "port", "status", "contains");

function readProbe({ tcp, http, https, script, unit, process: named }: Kinds, { startPort }: Rule): Probe {
  if (tcp) return { ...valuesOf(probeFields, tcp), check: { kind: "tcp", port: tcp.port ?? startPort } };
  if (unit) return { ...valuesOf(probeFields, unit), check: { kind: "unit", name: unit.name } };
  if (named) return { ...valuesOf(probeFields, named), check: { kind: "process", name: named.name } };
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
  if (check.kind === "unit" || check.kind === "process")
    return { [check.kind]: { ...timing, name: check.name } };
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

/** The hosts tell each other only whether a rule is healthy, not which of its probes fails. */
function checkWhenAllFail(probes: Record<string, { whenAllFail?: string } | undefined>[]): FieldError[] {
  const values = probes.flatMap((probe) => Object.values(probe)).map((kind) => kind?.whenAllFail ?? "serve");
  if (new Set(values).size <= 1) return [];
  const cure = "Write the same whenAllFail in each probe. The default is serve.";
  return [{ message: "the probes of a rule must have the same whenAllFail", cure }];
}

function checkOneKind(kinds: object): FieldError[] {
  if (Object.values(kinds).filter((kind) => kind !== undefined).length === 1) return [];
  const cure =
    "Write one of tcp: {}, http: { path: /healthz }, https: { path: /healthz }, script: { command: /path }, unit: { name: nginx } or process: { name: nginx }. For several, list them under probes.";
  return [{ message: "a probe must have exactly one kind", cure }];
}

function checkTimeout({ periodMs, timeoutMs = periodMs }: Timing): FieldError[] {
  if (timeoutMs <= periodMs) return [];
  const cure = "Set timeoutMs to periodMs or less.";
  return [{ path: ["timeoutMs"], message: "the probe's timeout is longer than its period", cure }];
}

function checkStatus(status: string | number): FieldError[] {
  if (statusRange(status) !== null) return [];
  const cure = "Write one code from 100 to 599, or a range such as 200-399.";
  return [{ message: "status is not an HTTP status code or range", cure }];
}

function checkServerName({ authority, serverName, host }: Names): FieldError[] {
  if (authority === "any" || serverNameOf(serverName ?? null, host ?? null) !== null) return [];
  const cure = "Set serverName to the name on the certificate.";
  return [{ path: ["serverName"], message: "a server name is required to verify the certificate", cure }];
}

/** The first and last status code, or null if the value is not a range within 100-599. */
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
