/** Compiles the gates that make new connections wait while a group stops or starts (docs/internals/decisions/0017). */
import { withDependencies } from "../commands/objects.ts";
import { isServer, resourceType } from "../resources/types.ts";
import type { MscsGroup, MscsPolicy } from "../types.ts";
import {
  type CibClone,
  type CibGate,
  type CibGroup,
  type CibOrder,
  type CibPrimitive,
  resourceId,
} from "./cib-model.ts";
import { groupParts, plainPart } from "./compile-clone.ts";
import { orderAfter } from "./compile-links.ts";
import { agentName } from "./guarded-agents.ts";

export const addressAgentName = "ocf:bulkhead:ip-address";
export const gateAgent = "ocf:bulkhead:gate";

/**
 * Allows an operation to hold an address. Unlike a parameter, a meta attribute can be added without a
 * restart, and a gate that was removed from the CIB stops without it.
 */
const holdMeta = { "bulkhead-hold": "true" };

/** The stock agent of an adopted pair cannot hold its address. */
function isAddress({ agent }: CibPrimitive): boolean {
  return agentName(agent) === addressAgentName;
}

const ipOf = ({ attributes }: CibPrimitive): string => attributes["ip"] ?? "";

/** Names contain no dots, so this cannot be the ID of a member. */
export const gateId = (address: string): string => `${address}.gate`;

/** A group with the holds in its members' operations, and one gate per address. */
interface GatedGroup {
  group: CibGroup;
  /** Only those that change. */
  clones: CibClone[];
  gates: CibGate[];
}

interface GateContext {
  policy: MscsPolicy;
  clones: readonly CibClone[];
  /** The CIB IDs of the isolated resources on trial. Clients of an established address never wait for them. */
  onTrial: readonly string[];
}

/**
 * PostgreSQL writes a checkpoint before it stops, which can take long, and serves clients meanwhile. So if it
 * is the only server, it begins the hold instead of the gate, and ends it as soon as it accepts connections.
 */
export function withGates(group: CibGroup, { policy, clones, onTrial }: GateContext): GatedGroup {
  const nodes = policy.nodes.map(({ node }) => node);
  const source = policy.groups.find(({ name }) => name === group.id);
  const [server, ...needs] = source ? onlyServer(source, policy.engine) : [];
  const addresses = group.members.filter(isAddress);
  const database = group.members.find(
    ({ id, agent }) =>
      id === server && !onTrial.includes(id) && agentName(agent) === "ocf:bulkhead:postgresql",
  );
  const holder = source?.resources.some((item) => isServer(item) && resourceType(item.type).holdsClients)
    ? clones.find(({ primitive }) => primitive.id === server)
    : undefined;
  const own = addresses.filter(
    ({ id }) => (database ?? holder) && needs.includes(id) && !onTrial.includes(id),
  );
  const ownMeta = { "bulkhead-addresses": own.map(ipOf).join(" ") };
  const members = group.members.map((member) => {
    if (isAddress(member)) return withMeta(member, ["start"], holdMeta);
    return member === database && own.length > 0 ? withMeta(member, ["start", "stop"], ownMeta) : member;
  });
  const gates = addresses.map((address) => {
    const gate = gatePrimitive(address, nodes);
    return {
      primitive: own.includes(address) ? gate : withMeta(gate, ["stop"], holdMeta),
      address: address.id,
      after: members
        .map(({ id }) => id)
        .filter((id) => id !== address.id && (onTrial.includes(address.id) || !onTrial.includes(id))),
    };
  });
  const changed =
    holder && own.length > 0
      ? [{ ...holder, primitive: withMeta(holder.primitive, ["promote", "demote"], ownMeta) }]
      : [];
  return { group: { ...group, members }, clones: changed, gates };
}

/**
 * A gate opens after the group's clones. It also closes while a primary restarts in place, because the server
 * is read-only until it is promoted again.
 */
export function gateOrders(group: string, gates: readonly CibGate[], policy: MscsPolicy): CibOrder[] {
  const source = policy.groups.find(({ name }) => name === group);
  const clones = source ? groupParts(source, policy.engine).filter(({ id }) => id !== group) : [];
  return gates.flatMap(({ primitive }) =>
    clones.map((clone) => ({
      ...orderAfter(plainPart(primitive.id), clone),
      ...(clone.isPromotable ? {} : { isOptional: true as const }),
    })),
  );
}

/** The CIB IDs of the group's server and then of its dependencies. Empty unless there is exactly one server. */
function onlyServer(group: MscsGroup, engine: MscsPolicy["engine"]): string[] {
  const [server, ...others] = group.resources.filter(isServer);
  if (server === undefined || others.length > 0) return [];
  return withDependencies(group, server.name).map((name) => resourceId(group.name, name, engine));
}

function withMeta(member: CibPrimitive, names: string[], meta: Record<string, string>): CibPrimitive {
  const operations = member.operations.map((item) => (names.includes(item.name) ? { ...item, meta } : item));
  return { ...member, operations };
}

function gatePrimitive(address: CibPrimitive, nodes: readonly string[]): CibPrimitive {
  return {
    id: gateId(address.id),
    agent: { class: "ocf", provider: "bulkhead", type: "gate" },
    attributes: { address: ipOf(address), nodes: nodes.join(" ") },
    meta: { "resource-stickiness": "0" },
    operations: [
      { name: "start", intervalS: 0, timeoutS: 20 },
      { name: "stop", intervalS: 0, timeoutS: 20, onFail: "ignore" },
      { name: "monitor", intervalS: 2, timeoutS: 20, onFail: "ignore" },
    ],
  };
}
