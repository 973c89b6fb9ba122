/**
 * Resets the connections that no host has any longer (docs/internals/decisions/0027). Such a packet is passed to the TCP stack, which
 * answers with a reset only if this host doesn't have the connection either. Pure.
 */
import { KEY_COUNT, keyAffinity, type PlaneRule } from "@bulkhead/core/wlbs";
import {
  bucketText,
  flowOf,
  hashInput,
  hashText,
  type RenderContext,
  rulesOn,
  type Target,
} from "./context.ts";
import { bucketSpec } from "./marks.ts";
import { rulePortsText } from "./ports.ts";

/** A connection's key in each direction. */
const tuples = {
  request: (ip: string): string => `${ip} saddr . tcp sport . tcp dport`,
  reply: (ip: string): string => `${ip} daddr . tcp dport . tcp sport`,
};

/**
 * `lost`: its reset may leave. `unknown`: the stack has no socket for it, on a port on which conntrack cannot tell that. It outlasts the
 * longest pause between two retransmissions.
 */
const timeouts = { lost: "1s", unknown: "130s" };

/** Declares a set of connections, and returns a test and an insertion for packets in this direction. */
export function connectionSet(
  { inet }: RenderContext,
  kind: keyof typeof timeouts,
  { isIpv6, direction }: { isIpv6: boolean; direction: keyof typeof tuples },
): { has: string; add: string } {
  const name = `${kind}${isIpv6 ? 6 : 4}`;
  const type = `${isIpv6 ? "ipv6_addr" : "ipv4_addr"} . inet_service . inet_service`;
  const spec = `{ type ${type}; size 65536; flags dynamic,timeout; timeout ${timeouts[kind]}; }`;
  inet.set({ kind: "set", name, spec, elements: null });
  const tuple = tuples[direction](isIpv6 ? "ip6" : "ip");
  return { has: `${tuple} @${name}`, add: `update @${name} { ${tuple} }` };
}

/** A set with one element or none, because changing an element is faster than changing a rule. */
function returnUnless({ inet }: RenderContext, name: string, isOn: boolean): string {
  inet.set({ kind: "set", name, spec: "{ type mark; }", elements: isOn ? ["0"] : [] });
  return `meta mark & 0 != @${name} return`;
}

/**
 * A socket in TIME_WAIT, from an earlier connection with the same ports, would answer with an ACK instead of a reset. `wildcard` has no
 * value for such a socket, and `transparent` has one for every socket.
 */
export const timeWaitLines = ["socket wildcard <= 1 return", "socket transparent <= 1 reject with tcp reset"];

/** Returns the name of a chain that lets the packet cause a reset. */
function resetChain(context: RenderContext, { isIpv6 }: Target): string {
  const { inet, facts } = context;
  const name = `reset${isIpv6 ? 6 : 4}`;
  if (inet.has(name)) return name;
  if (facts.hasSocketLookup && !inet.has("time_wait")) inet.chain("time_wait", timeWaitLines);
  inet.chain(name, [
    connectionSet(context, "lost", { isIpv6, direction: "request" }).add,
    ...(facts.hasSocketLookup ? ["ct state invalid jump time_wait"] : []),
    "accept",
  ]);
  return name;
}

/** Returns the name of a chain that accepts a stray in an owned bucket if no other host has its connection, and otherwise returns. */
export function lostChain(context: RenderContext, vip: Target): string {
  const { inet, plane } = context;
  const elements = (plane.resets?.sparedKeys ?? []).map(String);
  inet.set({ kind: "set", name: "spared_keys", spec: `{ typeof symhash mod ${KEY_COUNT}; }`, elements });
  const pass = resetChain(context, vip);
  const isUnlisted = (rule: PlaneRule | null): string =>
    `${hashText(hashInput(keyAffinity(rule), vip.isIpv6), plane.hashSeed, KEY_COUNT)} != @spared_keys`;
  const ruleLines = rulesOn(vip, "tcp").flatMap((rule) => {
    if (rule.table === null) return [];
    const name = `spared${rule.table}`;
    inet.set({
      kind: "set",
      name,
      spec: bucketSpec,
      elements: (plane.tables[rule.table]?.spared ?? []).map(String),
    });
    const match = `tcp dport ${rulePortsText(rule)}`;
    const bucket = bucketText(context, flowOf(plane, vip, rule));
    return [`${match} ${bucket} != @${name} ${isUnlisted(rule)} goto ${pass}`, `${match} return`];
  });
  const name = `lost_t${vip.index}`;
  inet.chain(name, [
    returnUnless(context, "resetting", plane.resets !== undefined),
    ...ruleLines,
    returnUnless(context, "resetting_unruled", plane.resets?.unruled === true),
    `${isUnlisted(null)} goto ${pass}`,
  ]);
  return name;
}
