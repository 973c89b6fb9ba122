/** Finds programs that run now, but would be missing after a reboot. */
import { fullUnitName } from "../fleet/index.ts";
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

export function unitRisks(member: Member, units: readonly BootUnit[]): Risk[] {
  const { node, place } = member;
  return units
    .filter(({ startsAtBoot }) => startsAtBoot !== true)
    .map((found) =>
      createRisk("unit-not-enabled", place, {
        node,
        key: found.unit,
        ...effectOf(member, found),
        evidence: [`${found.unit} is ${found.state}, and no enabled unit starts it.`],
        fix: enableFix(node, found),
      }),
    );
}

function effectOf(
  { node, role, policy }: Member,
  { unit, state }: BootUnit,
): Pick<Risk, "severity" | "message"> {
  const text = (effect: string): string =>
    `After a reboot, ${node} ${effect}: ${unit} does not start at boot.`;
  if (role === "host") return { severity: "serious", message: text("will not serve") };
  if (unit === agentUnit) return { severity: "serious", message: text("will not report or take commands") };
  // The agent starts the daemons only of a pair that Bulkhead set up.
  return policy.engine === "made" && state === "disabled"
    ? { severity: "warning", message: text("rejoins only if its agent starts") }
    : { severity: "serious", message: text("will not rejoin") };
}

function enableFix(node: string, { unit, state }: BootUnit): string {
  if (state.startsWith("masked"))
    return `On ${node}, run: systemctl unmask ${unit} && systemctl enable ${unit}`;
  if (state === "static") return `On ${node}, run: systemctl add-wants multi-user.target ${unit}`;
  if (state === "transient" || state === "not-found")
    return `On ${node}, install a systemd unit for the program, and enable it.`;
  return `On ${node}, run: systemctl enable ${unit}`;
}

export function serverRisks(member: Member, servers: readonly ListeningServer[]): Risk[] {
  if (member.role !== "host") return [];
  const ofRules = activeRules(member.policy).flatMap((rule) => {
    const addresses = addressesOf(member.policy, rule);
    const own = servers.filter(
      (server) => listenersOf(addresses, rule, [{ ...server, queued: 0 }]).length > 0,
    );
    // The ports of a range may open on demand.
    if (own.length === 0 && singlePortsOf(rule).length > 0)
      return [
        unknownServer(
          member,
          rule,
          `No program listens on port ${portText(rule)}. It may be forwarded to a container.`,
        ),
      ];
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
  const { unit, protocol, port } = server;
  return createRisk("unit-not-enabled", place, {
    node,
    key: unit,
    severity: "warning",
    message: `After a reboot, ${node} may lack a backend: ${unit} runs now, but does not start at boot.`,
    evidence: [`It listens on ${protocol.toUpperCase()} port ${port}, and is disabled.`],
    fix: enableFix(node, server),
  });
}

function serverRisk(member: Member, rule: PortRule, server: ListeningServer): Risk | null {
  const { node, place } = member;
  const { unit, state, startsAtBoot, program, protocol, port } = server;
  if (startsAtBoot) return null;
  const listens = `${program} listens on ${protocol.toUpperCase()} port ${port}, in ${unit === "unknown" ? "no systemd unit" : unit}.`;
  if (startsAtBoot === null) return unknownServer(member, rule, listens);
  return createRisk("unit-not-enabled", place, {
    node,
    key: state === "transient" ? program : unit,
    // A port range also covers programs that have nothing to do with the service.
    severity: [...singlePortsOf(rule), ...probedPorts(rule)].includes(port) ? "serious" : "warning",
    message: `After a reboot, ${node} will not serve port ${port}: ${state === "transient" ? program : unit} does not start at boot.`,
    evidence: [listens, `${unit} is ${state}, and no enabled unit starts it.`],
    fix: enableFix(node, server),
  });
}

function unknownServer({ node, place }: Member, { name }: PortRule, why: string): Risk {
  return createRisk("not-checked", place, {
    node,
    service: name,
    key: "boot",
    message: `It is unknown whether the server of ${place.name}/${name} starts at boot on ${node}.`,
    evidence: [why],
    fix: "If it is down, start it. If a container runtime, a user's systemd or a hook starts it, check that there and accept this entry.",
  });
}
