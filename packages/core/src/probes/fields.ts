/** The schema of health probes, and the codec between their written form and the policy's. */
import {
  checkServerName,
  defaultsTo,
  type Field,
  type FieldError,
  httpExpectationOf,
  httpFields,
  type IntentOf,
  optional,
  policyFields,
  required,
  type Shape,
  serverNameOf,
  tlsFields,
  valuesOf,
} from "../fleet/index.ts";
import { checkCommand, commandFields, commandLine, groupField, userField } from "./program-fields.ts";
import type { Probe } from "./schema.ts";
import { probeText } from "./text.ts";

/** The fields that all probe kinds share. */
export const probeFields = [
  {
    name: "periodMs",
    title: "Period",
    help: "The time between attempts.",
    kind: "number",
    range: [100, 60_000],
    unit: "ms",
    ...defaultsTo(1000),
  },
  {
    name: "rise",
    title: "Rise",
    help: "The number of consecutive successes after which the service is considered healthy.",
    kind: "number",
    range: [1, 10],
    ...defaultsTo(2),
  },
  {
    name: "fall",
    title: "Fall",
    help: "The number of consecutive failures after which the service is considered unhealthy. The rule then drains on this host.",
    kind: "number",
    range: [1, 10],
    ...defaultsTo(2),
  },
  {
    name: "whenAllFail",
    title: "When all fail",
    help: "What happens if the probe fails on all hosts. serve: all hosts keep serving. stop: no host serves the ports.",
    kind: "choice",
    choices: ["serve", "stop"],
    ...defaultsTo("serve"),
  },
  {
    name: "timeoutMs",
    title: "Timeout",
    help: "The time limit for one attempt. If an attempt outlasts the period, the next one begins when it ends.",
    kind: "number",
    range: [50, 60_000],
    unit: "ms",
    ...optional,
    usual: ({ periodMs }: { periodMs: number }): number => Math.min(1000, periodMs),
    defaultText: "1000, or the period if that is shorter",
  },
  {
    name: "hookState",
    title: "State for hooks",
    help: "The state that hooks see after the host has lost its clients to this probe. If several probes fail, failed wins.",
    kind: "choice",
    choices: ["failed", "standby"],
    ...defaultsTo("failed"),
    isSparse: true,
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

const [pathField, ...responseFields] = httpFields;
/** The fields of HTTP and HTTPS probes. */
const requestFields = [pathField, port, ...responseFields] as const satisfies readonly Field[];

const escapes: Record<string, string> = { r: "\r", n: "\n" };

/** A line break can also be written in single quotes, or in a form. */
const lines = {
  kind: "text",
  length: [1, 1024],
  codec: {
    read: (written: string): string =>
      written.replaceAll(/\\([rn\\])/g, (_, letter: string) => escapes[letter] ?? letter),
    write: (text: string): string =>
      text.replaceAll("\\", "\\\\").replaceAll("\r", "\\r").replaceAll("\n", "\\n"),
  },
  stored: { kind: "text" },
  ...optional,
  isSparse: true,
} as const;

export const dialogFields = [
  {
    name: "send",
    title: "Send",
    help: "The text to send after connecting. Write a line break as \\r\\n.",
    ...lines,
  },
  {
    name: "expect",
    title: "Expect",
    help: "The text that the server must send within its first 64 kB.",
    ...lines,
  },
] as const satisfies readonly Field[];

export const scriptFields = [
  ...commandFields,
  { ...userField, isSparse: true },
  { ...groupField, isSparse: true },
  {
    name: "sandbox",
    title: "Sandbox",
    help: "If off, the program runs outside the agent's sandbox, like a hook. It can then use ping, sudo and all of its user's files.",
    kind: "flag",
    ...defaultsTo(true),
    isSparse: true,
  },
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

export const mountFields = [
  {
    name: "path",
    title: "Mount point",
    help: "The directory that the file system is mounted on.",
    kind: "path",
    ...required,
  },
  {
    name: "user",
    title: "User",
    help: "The user that creates the probe's file. It must exist on every host.",
    kind: "text",
    length: userField.length,
    pattern: userField.pattern,
    values: userField.values,
    ...optional,
    empty: "the directory's owner",
    isSparse: true,
  },
] as const satisfies readonly Field[];

/** The settings of one kind of probe: its own fields and check, and those that all kinds share. */
// @__NO_SIDE_EFFECTS__
function probeKind<const Fields extends readonly Field[], Written>(
  fields: Fields,
  check?: (written: Written) => FieldError[],
) {
  return {
    kind: "object",
    fields: [...fields, ...probeFields],
    check: (written: Written): FieldError[] => check?.(written) ?? [],
    ...optional,
  } as const;
}

const kindFields = [
  {
    name: "tcp",
    title: "TCP probe",
    help: "Healthy if the port accepts a connection, and the server sends the expected text.",
    ...probeKind([port, ...dialogFields], checkDialog),
  },
  {
    name: "http",
    title: "HTTP probe",
    help: "Healthy if a GET request gets the expected response.",
    ...probeKind(requestFields),
  },
  {
    name: "https",
    title: "HTTPS probe",
    help: "Healthy if a GET request over TLS gets the expected response.",
    ...probeKind([...requestFields, ...tlsFields], checkServerName),
    isSparse: true,
  },
  {
    name: "script",
    title: "Script probe",
    help: "Healthy if the program exits with status 0.",
    ...probeKind(scriptFields, checkCommand),
  },
  {
    name: "unit",
    title: "Unit probe",
    help: "Healthy if the systemd unit is active or reloading.",
    ...probeKind(unitFields),
    isSparse: true,
  },
  {
    name: "process",
    title: "Process probe",
    help: "Healthy if a process with this name runs. Zombies and stopped processes do not count.",
    ...probeKind(processFields),
    isSparse: true,
  },
  {
    name: "mount",
    title: "Mount probe",
    help: "Healthy if a file system is mounted on the directory, and an empty file can be created, synced and removed there in time.",
    ...probeKind(mountFields),
    isSparse: true,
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
  values: "one of `tcp`, `http`, `https`, `script`, `unit`, `process` and `mount`",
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
  isSparse: true,
} as const satisfies Field;

type Kinds = IntentOf<typeof kindFields>;

interface Rule {
  startPort: number;
  protocol: string;
}

/** The request fields that are copied into the policy unchanged. */
export const plainRequestFields = policyFields(requestFields, "port", "status", "contains");

function readProbe(kinds: Kinds, { startPort }: Rule): Probe {
  const { tcp, http, https, script, unit, process: named, mount } = kinds;
  if (tcp)
    return {
      ...valuesOf(probeFields, tcp),
      check: { kind: "tcp", port: tcp.port ?? startPort, ...valuesOf(dialogFields, tcp) },
    };
  if (unit) return { ...valuesOf(probeFields, unit), check: { kind: "unit", name: unit.name } };
  if (named) return { ...valuesOf(probeFields, named), check: { kind: "process", name: named.name } };
  if (mount)
    return { ...valuesOf(probeFields, mount), check: { kind: "mount", ...valuesOf(mountFields, mount) } };
  if (script) {
    const check = { kind: "script", ...valuesOf(scriptFields, script), args: script.args ?? [] } as const;
    return { ...valuesOf(probeFields, script), check };
  }
  const request = http ?? https;
  if (!request) throw new Error("The probe was not validated");
  const check = { kind: "http", port: request.port ?? startPort, ...httpExpectationOf(request) } as const;
  return { ...valuesOf(probeFields, request), check };
}

function writeProbe({ check, ...timing }: Probe, rule: Rule): Partial<Kinds> {
  if (check.kind === "unit" || check.kind === "process")
    return { [check.kind]: { ...timing, name: check.name } };
  if (check.kind === "mount") return { mount: { ...timing, ...check } };
  if (check.kind === "script") {
    const isPlain = check.args.length === 0 && commandLine(check.command) === null;
    return { script: { ...timing, ...check, args: isPlain ? null : check.args } };
  }
  const port = rule.protocol !== "udp" && check.port === rule.startPort ? null : check.port;
  if (check.kind === "tcp") return { tcp: { ...timing, ...check, port } };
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

/** The hosts tell each other only whether a rule is healthy, not which of its probes fails. */
function checkWhenAllFail(probes: Record<string, { whenAllFail?: string } | undefined>[]): FieldError[] {
  const values = probes.flatMap((probe) => Object.values(probe)).map((kind) => kind?.whenAllFail ?? "serve");
  if (new Set(values).size <= 1) return [];
  const fix = "Write the same whenAllFail in each probe. The default is serve.";
  return [{ message: "the probes of a rule must have the same whenAllFail", fix }];
}

function checkDialog({ send, expect }: IntentOf<typeof dialogFields>): FieldError[] {
  if (!send || expect) return [];
  const fix = "Set expect to a part of the server's response.";
  return [{ path: ["send"], about: ["no-expect"], message: "the probe sends text, but expects none", fix }];
}

function checkOneKind(kinds: object): FieldError[] {
  if (Object.values(kinds).filter((kind) => kind !== undefined).length === 1) return [];
  const fix =
    "Write one of tcp: {}, http: { path: /healthz }, https: { path: /healthz }, script: { command: /path }, unit: { name: nginx } or process: { name: nginx }. For several, list them under probes.";
  return [{ message: "a probe must have exactly one kind", fix }];
}
