/** The schema of a port rule. */
import {
  type Cidr,
  canonicalAddress,
  defaultsTo,
  defineMessages,
  type Field,
  type FieldError,
  isIpv4,
  isServerUnit,
  type Message,
  networkOf,
  optional,
  parseCidr,
  required,
  type Shape,
  serviceFields,
} from "../fleet/index.ts";
import { probeField, probesField } from "../probes/fields.ts";
import { hooksField } from "./hook-fields.ts";
import { readPorts, type WrittenPorts, writePorts } from "./port-list.ts";
import { portText, type RulePorts } from "./rule-ports.ts";

const portEntry = {
  kind: "either",
  options: [{ kind: "number" }, { kind: "text" }],
} as const satisfies Shape;

export const ruleFields = [
  {
    name: "vip",
    title: "Virtual IP",
    help: "The virtual IP that the rule applies to.",
    kind: "text",
    check: checkVip,
    codec: {
      read: (text: string): string | null => (text === "all" ? null : canonicalAddress(text)),
      write: (vip: string | null): string => vip ?? "all",
    },
    stored: { kind: "text", length: [2, 64], isNullable: true },
    values: "an address, or `all`",
    empty: "all virtual IPs",
    ...defaultsTo("all"),
  },
  {
    name: "ports",
    title: "Ports",
    help: "The ports that the rule covers. They share their probes, and fail and drain together. Rules in a cluster must not overlap.",
    kind: "either",
    options: [portEntry, { kind: "list", item: portEntry }],
    error: "write one port or a range, or a list of them: 80, 8080-8090, [80, 443]",
    check: checkPorts,
    codec: { read: (written: WrittenPorts): RulePorts => readPorts(written) as RulePorts, write: writePorts },
    storedAs: ["startPort", "endPort", "morePorts"],
    text: portText,
    values: "0 to 65535: a port, a range, or a list of up to 32 such as `[21, 20000-20999]`",
    ...required,
  },
  {
    name: "protocol",
    title: "Protocol",
    help: "The protocol that the rule covers.",
    kind: "choice",
    choices: ["tcp", "udp", "both"],
    ...defaultsTo("both"),
    isAlwaysWritten: true,
  },
  {
    name: "mode",
    title: "Filtering mode",
    help: "multiple: the hosts share the clients by load weight. single: one host serves all clients, by handling priority. disabled: the ports are blocked.",
    kind: "choice",
    choices: ["multiple", "single", "disabled"],
    ...defaultsTo("multiple"),
  },
  {
    name: "affinity",
    title: "Affinity",
    help: "Which connections go to the same host, in multiple mode. none: each connection is balanced separately. single: all connections of one client address. network: all connections of one /24, or IPv6 /64, network.",
    kind: "choice",
    choices: ["none", "single", "network"],
    ...defaultsTo("single"),
    isAlwaysWritten: true,
  },
  {
    name: "affinityTimeoutMin",
    title: "Extended affinity",
    help: "A client stays on its host for this long after its last packet, even when hosts join or leave. 0 turns it off.",
    kind: "number",
    range: [0, 240],
    unit: "min",
    ...defaultsTo(0),
  },
  {
    name: "failback",
    title: "Failback",
    help: "In single mode, clients move back to a higher-priority host when it returns. If off, they stay until their current host fails or drains.",
    kind: "flag",
    ...defaultsTo(true),
    isSparse: true,
  },
  {
    name: "forwardLocal",
    title: "Forward local clients",
    help: "In single mode, a program that connects to the virtual IP from another host of the cluster reaches the serving host. If off, it reaches its own host.",
    kind: "flag",
    ...defaultsTo(false),
    isSparse: true,
  },
  {
    name: "sources",
    title: "Allowed sources",
    help: "Only clients in these networks can reach the rule's ports. Packets from other clients are dropped, even on open connections.",
    kind: "list",
    item: {
      kind: "text",
      check: checkSource,
      codec: {
        read: (text: string): string => cidrText(sourceOf(text) as Cidr),
        write: (text: string): string => text,
      },
      stored: { kind: "text", length: [4, 64] },
    },
    length: [1, 256],
    belowMin: "write at least one network, or remove sources to allow all clients",
    values: "1 to 256 networks or addresses, IPv4 or IPv6",
    ...optional,
    empty: "all clients",
    isSparse: true,
  },
  {
    name: "weights",
    title: "Load weights",
    help: "In multiple mode, each host gets clients in proportion to its weight. The default is 50. A host with weight 0 gets no clients.",
    kind: "map",
    key: "node",
    item: { kind: "number", range: [0, 100] },
    ...optional,
    empty: "equal load",
    isCompiled: true,
  },
  {
    name: "priorities",
    title: "Handling priorities",
    help: "In single mode, the running host with the lowest number serves all clients.",
    kind: "map",
    key: "node",
    item: { kind: "number", range: [1, 32] },
    ...optional,
    empty: "the host IDs",
    isCompiled: true,
  },
  {
    name: "unit",
    title: "Server unit",
    help: "The systemd unit that serves the ports. Alerts name it, and operators can read its log and restart it. It is not a probe.",
    kind: "text",
    check: checkUnit,
    values: "the name of a systemd service or socket, such as `nginx.service`",
    ...optional,
    empty: "none",
    isSparse: true,
  },
  {
    name: "reloadOnDrain",
    title: "Reload on drain",
    help: "While a host drains, its agent reloads the server unit. nginx, Apache and HAProxy then close kept connections between requests.",
    kind: "flag",
    ...defaultsTo(false),
    isSparse: true,
  },
  {
    name: "drainIdleS",
    title: "Idle limit in a drain",
    help: "While a host drains, its agent closes each connection that has carried no data for this long, such as a quiet WebSocket.",
    kind: "number",
    range: [1, 3600],
    unit: "s",
    ...optional,
    empty: "no limit",
    isSparse: true,
    minAgentLevel: 2,
  },
  probeField,
  probesField,
  hooksField,
  ...serviceFields,
] as const satisfies readonly Field[];

export const ruleShape = {
  kind: "object",
  plural: "port rules",
  fields: ruleFields,
  check: (rule: WrittenRule): Message<FieldError>[] => [...checkProbes(rule), ...checkReload(rule)],
} as const satisfies Shape;

function checkVip(text: string): FieldError[] {
  if (text === "all" || canonicalAddress(text) !== null) return [];
  const fix = "Write all, or one of the cluster's virtual IPs without its prefix length.";
  return [{ message: "vip is not an IP address", fix }];
}

function checkUnit(text: string): FieldError[] {
  if (isServerUnit(text)) return [];
  const fix = "Name the service or socket that listens on the rule's ports, for example nginx.service.";
  return [{ message: `${JSON.stringify(text)} is not the systemd unit of a server`, fix }];
}

type Path = (string | number)[];

const say = defineMessages({
  "not-an-address": () => ({ message: "write a network or an address, for example 192.0.2.0/24" }),
  "host-bits-set": (text: string, source: Cidr) => ({
    message: `${text} is not a network address`,
    fix: `Write ${cidrText(networkOf(source))} for the whole network, or ${source.address} for one client.`,
  }),
  "probe-and-probes": () => ({
    path: ["probe"],
    about: ["both"],
    message: "a rule cannot have both probe and probes",
    fix: "Move the probe into the list under probes.",
  }),
  "reload-without-service": () => ({
    path: ["reloadOnDrain"],
    about: ["reload"],
    message: "reloadOnDrain needs a systemd service to reload",
    fix: "Name the rule's server, for example unit: nginx.service.",
  }),
  "probes-port-0": (path: Path) => ({
    path,
    about: ["port-0"],
    message: "the rule starts at port 0, which cannot be probed",
    fix: "Set the probe's port, for example tcp: { port: 80 }.",
  }),
  "probes-udp": (path: Path) => ({
    path,
    about: ["udp"],
    message: "the rule covers only UDP, so a TCP or HTTP probe cannot use its port",
    fix: "Set a TCP port for the probe, or use a script, unit or process probe.",
  }),
});

function checkPorts(written: WrittenPorts): Message<FieldError>[] {
  const ports = readPorts(written);
  return "code" in ports ? [ports] : [];
}

/** A single address is treated as a /32 or /128 network. */
function sourceOf(text: string): Cidr | null {
  const address = canonicalAddress(text);
  return address === null ? parseCidr(text) : { address, prefixLength: isIpv4(address) ? 32 : 128 };
}

function cidrText({ address, prefixLength }: Cidr): string {
  return `${address}/${prefixLength}`;
}

function checkSource(text: string): Message<FieldError>[] {
  const source = sourceOf(text);
  if (source === null) return [say("not-an-address")];
  return networkOf(source).address === source.address ? [] : [say("host-bits-set", text, source)];
}

type WrittenProbe = Partial<Record<"tcp" | "http" | "https", { port?: number }>>;

interface WrittenRule {
  ports: WrittenPorts;
  protocol: string;
  probe?: WrittenProbe;
  probes?: WrittenProbe[];
  unit?: string | null;
  reloadOnDrain?: boolean;
}

/** systemd cannot reload a socket. */
function checkReload({ unit, reloadOnDrain }: WrittenRule): Message<FieldError>[] {
  return reloadOnDrain && (!unit || unit.endsWith(".socket")) ? [say("reload-without-service")] : [];
}

function checkProbes(rule: WrittenRule): Message<FieldError>[] {
  const { probe, probes } = rule;
  if (probe) return probes ? [say("probe-and-probes")] : checkProbePort(rule, probe, ["probe"]);
  return (probes ?? []).flatMap((each, index) => checkProbePort(rule, each, ["probes", index]));
}

/** A probe without a port uses the rule's first port, which must be a usable TCP port. */
function checkProbePort(rule: WrittenRule, probe: WrittenProbe, path: Path): Message<FieldError>[] {
  const request = probe.tcp ?? probe.http ?? probe.https;
  if (request === undefined || request.port !== undefined) return [];
  const ports = readPorts(rule.ports);
  return [
    ...("startPort" in ports && ports.startPort === 0 ? [say("probes-port-0", path)] : []),
    ...(rule.protocol === "udp" ? [say("probes-udp", path)] : []),
  ];
}
