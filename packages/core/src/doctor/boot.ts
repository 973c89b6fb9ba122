/** Finds programs that run now, but would be missing after a reboot. */
import { defineMessages, fullUnitName, shellWord } from "../fleet/index.ts";
import { watchdogOf } from "../mscs/index.ts";
import { probedPorts, probesOf } from "../probes/index.ts";
import {
  addressesOf,
  listenersOf,
  type PortRule,
  portText,
  singlePortsOf,
  type WlbsPolicy,
} from "../wlbs/index.ts";
import { createRisk } from "./create.ts";
import type { BootUnit, ListeningServer } from "./machine-report.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

const agentUnit = "bulkhead-agent.service";

export const activeRules = ({ rules }: WlbsPolicy): PortRule[] =>
  rules.filter(({ mode }) => mode !== "disabled");

/** The daemons of a pair's machine. On Debian, each is also the name of its package. */
export function daemonsOf({ role, policy }: Member): string[] {
  if (role === "host") return [];
  if (role === "witness") return ["corosync-qnetd"];
  return [
    "corosync",
    "pacemaker",
    ...(policy.witness ? ["corosync-qdevice"] : []),
    ...(watchdogOf(policy) ? ["sbd"] : []),
  ];
}

export function requiredUnits(member: Member): string[] {
  const probes = member.role === "host" ? activeRules(member.policy).flatMap(probesOf) : [];
  const probed = probes.flatMap(({ check }) => (check.kind === "unit" ? [check.name] : []));
  return [...new Set([agentUnit, ...daemonsOf(member), ...probed].map(fullUnitName))];
}

const rebootEffects = {
  "no-service": "will not serve",
  "no-agent": "will not report or take commands",
  "no-rejoin": "will not rejoin",
  "needs-agent": "rejoins only if its agent starts",
};

const notEnabledText = ({ unit, state }: BootUnit): string =>
  `${unit} is ${state}, and no enabled unit starts it.`;

const listenerText = ({ program, protocol, port, unit }: ListeningServer): string =>
  `${program} listens on ${protocol.toUpperCase()} port ${port}, in ${unit === "unknown" ? "no systemd unit" : unit}.`;

function enableFix(node: string, { unit, state }: BootUnit): string {
  if (state.startsWith("masked"))
    return `On ${node}, run: systemctl unmask ${shellWord(unit)} && systemctl enable ${shellWord(unit)}`;
  if (state === "static") return `On ${node}, run: systemctl add-wants multi-user.target ${shellWord(unit)}`;
  if (state === "transient" || state === "not-found")
    return `On ${node}, install a systemd unit for the program, and enable it.`;
  return `On ${node}, run: systemctl enable ${shellWord(unit)}`;
}

const say = defineMessages({
  "unit-not-enabled": (node: string, unit: BootUnit, effect: keyof typeof rebootEffects) => ({
    message: `After a reboot, ${node} ${rebootEffects[effect]}: ${unit.unit} does not start at boot.`,
    evidence: [notEnabledText(unit)],
    fix: enableFix(node, unit),
  }),
  "backend-not-enabled": (node: string, server: ListeningServer) => ({
    message: `After a reboot, ${node} may lack a backend: ${server.unit} runs now, but does not start at boot.`,
    evidence: [`It listens on ${server.protocol.toUpperCase()} port ${server.port}, and is disabled.`],
    fix: enableFix(node, server),
  }),
  "server-not-enabled": (node: string, server: ListeningServer, name: string) => ({
    message: `After a reboot, ${node} will not serve port ${server.port}: ${name} does not start at boot.`,
    evidence: [listenerText(server), notEnabledText(server)],
    fix: enableFix(node, server),
  }),
  "server-unknown": ({ node, place }: Member, rule: PortRule, server: ListeningServer | null) => ({
    message: `It is unknown whether the server of ${place.name}/${rule.name} starts at boot on ${node}.`,
    evidence: server
      ? [listenerText(server)]
      : [`No program listens on port ${portText(rule)}. It may be forwarded to a container.`],
    fix: "If it is down, start it. If a container runtime, a user's systemd or a hook starts it, check that there and accept this entry.",
  }),
});

export function unitRisks(member: Member, units: readonly BootUnit[]): Risk[] {
  return units
    .filter(({ startsAtBoot }) => startsAtBoot !== true)
    .map((found) => {
      const effect = effectOf(member, found);
      const severity = effect === "needs-agent" ? "warn" : "error";
      const text = say("unit-not-enabled", member.node, found, effect);
      return createRisk("unit-not-enabled", { ...member, key: found.unit, severity }, text);
    });
}

function effectOf({ role, policy }: Member, { unit, state }: BootUnit): keyof typeof rebootEffects {
  if (role === "host") return "no-service";
  if (unit === agentUnit) return "no-agent";
  // The agent starts the daemons only of a pair that Bulkhead set up.
  return policy.engine === "made" && state === "disabled" ? "needs-agent" : "no-rejoin";
}

export function serversOfRule(policy: WlbsPolicy, rule: PortRule, servers: readonly ListeningServer[]) {
  const addresses = addressesOf(policy, rule);
  return servers.filter((server) => listenersOf(addresses, rule, [{ ...server, queued: 0 }]).length > 0);
}

export function serverRisks(member: Member, servers: readonly ListeningServer[]): Risk[] {
  if (member.role !== "host") return [];
  const ofRules = activeRules(member.policy).flatMap((rule) => {
    const own = serversOfRule(member.policy, rule, servers);
    // The ports of a range may open on demand.
    if (own.length === 0 && singlePortsOf(rule).length > 0) return [unknownServer(member, rule, null)];
    const probed = servers.filter(
      ({ protocol, port }) => protocol === "tcp" && probedPorts(rule).includes(port),
    );
    return [...new Set([...own, ...probed])].flatMap((server) => serverRisk(member, rule, server) ?? []);
  });
  const others = servers
    .filter(({ state, startsAtBoot }) => state === "disabled" && !startsAtBoot)
    .map((server) => backendRisk(member, server));
  return [...ofRules, ...others.filter(({ id }) => !ofRules.some((risk) => risk.id === id))];
}

/** No rule names this server, but a reverse proxy may need it. */
function backendRisk({ node, place }: Member, server: ListeningServer): Risk {
  const text = say("backend-not-enabled", node, server);
  return createRisk("unit-not-enabled", { place, node, key: server.unit, severity: "warn" }, text);
}

function serverRisk(member: Member, rule: PortRule, server: ListeningServer): Risk | null {
  const { unit, state, startsAtBoot, program, port } = server;
  if (startsAtBoot) return null;
  if (startsAtBoot === null) return unknownServer(member, rule, server);
  const key = state === "transient" ? program : unit;
  // A port range also covers programs that have nothing to do with the service.
  const severity = [...singlePortsOf(rule), ...probedPorts(rule)].includes(port) ? "error" : "warn";
  const text = say("server-not-enabled", member.node, server, key);
  return createRisk("unit-not-enabled", { ...member, key, severity }, text);
}

function unknownServer(member: Member, rule: PortRule, server: ListeningServer | null): Risk {
  const scope = { ...member, service: rule.name, key: "boot" };
  return createRisk("not-checked", scope, say("server-unknown", member, rule, server));
}
