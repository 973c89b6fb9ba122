/** The context from which every part of the ruleset is rendered, and shared nft expressions. Pure. */
import { createHash } from "node:crypto";
import type { Affinity, DataPlane, PlaneRule } from "@bulkhead/core/wlbs";
import { type HostFacts, isIpv6 } from "./facts.ts";
import type { TableBuilder } from "./table.ts";

export interface RenderContext {
  plane: DataPlane;
  facts: HostFacts;
  arp: TableBuilder;
  inet: TableBuilder;
  netdev: TableBuilder;
}

/** Virtual IPs of one address family that are covered by the same rules, and therefore share chains. */
export interface Target {
  /** Used in chain names. */
  index: number;
  isIpv6: boolean;
  addresses: string[];
  /** In data plane order. The first matching rule wins. */
  rules: PlaneRule[];
}

/** A port rule, or the traffic that matches no rule, in one address family. */
export interface Flow {
  isIpv6: boolean;
  /** Null for traffic that matches no rule. */
  rule: PlaneRule | null;
  /** Used in chain names, for example "r0_4" or "u_6". */
  id: string;
}

/** Marks a draining bucket's packet from ingress to prerouting, where the mark is cleared before routing. */
export const drainingMark = "0x40000000";
export const otherMarks = "0xbfffffff";

/** Matches the first packet of a TCP connection. */
export const isSyn = "tcp flags & (fin|syn|rst|ack) == syn";
export const isNoSyn = "tcp flags & (fin|syn|rst|ack) != syn";

export const bucketGroupCount = 16;

export function targetsOf(plane: DataPlane): Target[] {
  const targets = new Map<string, Target>();
  for (const { address } of plane.vips) {
    const rules = plane.rules.filter(({ vip }) => vip === null || vip === address);
    const key = `${isIpv6(address)} ${rules.map((rule) => plane.rules.indexOf(rule)).join(" ")}`;
    const target = targets.get(key) ?? { index: targets.size, isIpv6: isIpv6(address), addresses: [], rules };
    target.addresses.push(address);
    targets.set(key, target);
  }
  return [...targets.values()];
}

/** The virtual IPs of one address family. */
export function addressesOf({ vips }: DataPlane, ofIpv6: boolean): string[] {
  return vips.map(({ address }) => address).filter((address) => isIpv6(address) === ofIpv6);
}

/** The rules that apply to a target for this protocol. */
export function rulesOn({ rules }: Target, protocol: "tcp" | "udp"): PlaneRule[] {
  return rules.filter((rule) => [protocol, "both"].includes(rule.protocol));
}

export function flowOf(plane: DataPlane, at: { isIpv6: boolean }, rule: PlaneRule | null): Flow {
  const name = rule ? `r${plane.rules.indexOf(rule)}` : "u";
  return { isIpv6: at.isIpv6, rule, id: `${name}_${at.isIpv6 ? 6 : 4}` };
}

/** Every flow that has counters. */
export function flowsOf(plane: DataPlane): Flow[] {
  return [false, true]
    .filter((ofIpv6) => addressesOf(plane, ofIpv6).length > 0)
    .flatMap((ofIpv6) => [...plane.rules, null].map((rule) => flowOf(plane, { isIpv6: ofIpv6 }, rule)));
}

/** Derives counter names from the rule's name, because the next policy may give its index to another rule. */
export function flowKey({ isIpv6: ofIpv6, rule }: Flow): string {
  return digest(`${ofIpv6 ? 6 : 4} ${rule ? `rule ${rule.name}` : "rest"}`);
}

/** At ingress: `a`ccepted, `d`rained, `f`oreign. In prerouting: strays among the accepted (`sa`) and drained (`sd`). */
export type CountKind = "a" | "d" | "f" | "sa" | "sd";

/** Counts per flow, and per virtual IP if the family has several. A single VIP's count is the sum of the flows. */
export function countText(
  { plane }: RenderContext,
  builder: TableBuilder,
  { flow, kind }: { flow: Flow; kind: CountKind },
): string {
  const count = builder.counter(`${kind}_${flowKey(flow)}`);
  const addresses = addressesOf(plane, flow.isIpv6);
  if (addresses.length < 2) return count;
  const name = `${kind}_vips${flow.isIpv6 ? 6 : 4}`;
  const elements = addresses.map((address) => {
    const counter = vipCounter(kind, address);
    builder.counter(counter);
    return `${address} : "${counter}"`;
  });
  const type = flow.isIpv6 ? "ipv6_addr" : "ipv4_addr";
  builder.set({ kind: "map", name, spec: `{ type ${type} : counter; }`, elements });
  return `${count} counter name ${flow.isIpv6 ? "ip6" : "ip"} daddr map @${name}`;
}

/** The counter name for a virtual IP that has its own counter. */
export function vipCounter(kind: CountKind, address: string): string {
  return `${kind}v_${digest(address)}`;
}

/** The name of the set of clients that a rule remembers. */
export function stickyName(rule: PlaneRule, ofIpv6: boolean): string {
  return `sticky${ofIpv6 ? 6 : 4}_${digest(`${rule.affinity} ${rule.name}`)}`;
}

/** A hash of 12 hex digits. */
export function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}

/** The hash input, which `bucketOf` in core/wlbs reproduces byte for byte. */
export function hashInput(affinity: Affinity, ofIpv6: boolean): string {
  const address = clientKey(affinity, ofIpv6);
  return affinity === "none" ? `${address} . th sport` : address;
}

/** The key that identifies a client under an affinity: its address or its network. */
export function clientKey(affinity: Affinity, ofIpv6: boolean): string {
  if (affinity !== "network") return ofIpv6 ? "ip6 saddr" : "ip saddr";
  return ofIpv6 ? "ip6 saddr & ffff:ffff:ffff:ffff::" : "ip saddr & 255.255.255.0";
}

/** A packet's bucket, or its group if `count` is smaller. The hash is scaled, so a group is a range of buckets. */
export function bucketText(context: RenderContext, { isIpv6: ofIpv6, rule }: Flow, count = 4096): string {
  return hashText(hashInput(rule?.affinity ?? "single", ofIpv6), context.plane.hashSeed, count);
}

export function hashText(input: string, seed: number, count = 4096): string {
  return `jhash ${input} mod ${count} seed 0x${seed.toString(16).padStart(8, "0")}`;
}

/** Formats one value as is, and several as an anonymous set. */
export function anyOf(items: readonly string[]): string {
  return items.length === 1 ? (items[0] ?? "") : `{ ${items.join(", ")} }`;
}
