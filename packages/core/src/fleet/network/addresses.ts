/**
 * IP addresses in canonical form: no prefix length, and IPv4-mapped IPv6 converted to IPv4. Parsing is stricter than in
 * ipaddr.js, because the canonical form goes into policies and plan hashes.
 */
import ipaddr from "ipaddr.js";

export interface Cidr {
  /** Canonical address. */
  address: string;
  prefixLength: number;
}

/** The canonical form of an IPv4 or IPv6 address, or null if it is invalid. */
export function canonicalAddress(text: string): string | null {
  const address = parseAddress(text);
  return address === null ? null : canonicalText(address);
}

/** Parses `a.b.c.d/n` or `x::y/n`. Returns null if it is malformed or has no prefix length. */
export function parseCidr(text: string): Cidr | null {
  const [addressText, prefixText, rest] = text.split("/");
  if (addressText === undefined || prefixText === undefined || rest !== undefined) return null;
  const address = canonicalAddress(addressText);
  if (address === null || !/^\d{1,3}$/.test(prefixText)) return null;
  // A mapped address (::ffff:a.b.c.d/120) is folded to IPv4, so its prefix loses the 96 mapping bits.
  const isMapped = isIpv4(address) && addressText.includes(":");
  const prefixLength = Number(prefixText) - (isMapped ? 96 : 0);
  return prefixLength < 0 || prefixLength > (isIpv4(address) ? 32 : 128) ? null : { address, prefixLength };
}

/** For example "10.0.0.1:80" or "[fd00::1]:80". */
export function endpointText({ address, port }: { address: string; port: number }): string {
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

export function isIpv4(canonical: string): boolean {
  return !canonical.includes(":");
}

/** Whether the address is in the subnet. Different address families never match. */
export function inSubnet(address: string, subnet: Cidr): boolean {
  const [ip, base] = [parseAddress(address), parseAddress(subnet.address)];
  return ip !== null && base !== null && ip.kind() === base.kind() && ip.match(base, subnet.prefixLength);
}

/** Whether two subnets in CIDR notation share an address. False if either is malformed. */
export function subnetsOverlap(a: string, b: string): boolean {
  const [one, other] = [parseCidr(a), parseCidr(b)];
  if (one === null || other === null) return false;
  return inSubnet(one.address, other) || inSubnet(other.address, one);
}

/** The network that contains an address: 10.77.0.50/24 gives 10.77.0.0/24. */
export function networkOf({ address, prefixLength }: Cidr): Cidr {
  const ip = parseAddress(address);
  if (ip === null) return { address, prefixLength };
  const family = ip.kind() === "ipv4" ? ipaddr.IPv4 : ipaddr.IPv6;
  const network = family.networkAddressFromCIDR(`${ip.toString()}/${prefixLength}`);
  return { address: canonicalText(network), prefixLength };
}

/** Returns the four bytes, or null. Rejects leading zeros, which some parsers read as octal. */
export function parseIpv4(text: string): [number, number, number, number] | null {
  const parts = /^(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})\.(0|[1-9]\d{0,2})$/.exec(text);
  if (parts === null) return null;
  const [a, b, c, d] = [Number(parts[1]), Number(parts[2]), Number(parts[3]), Number(parts[4])];
  return Math.max(a, b, c, d) > 255 ? null : [a, b, c, d];
}

/** Returns the eight groups, or null. Rejects zone IDs, which cannot be compared between machines. */
export function parseIpv6(text: string): number[] | null {
  // ipaddr.js would read ::1.2.3.4 as ::ffff:1.2.3.4, and accept leading zeros in the IPv4 part.
  const hex = text.replace(/(?<=:)[^:]*\.[^:]*$/, (dotted) => {
    const bytes = parseIpv4(dotted);
    if (bytes === null) return "invalid";
    const [a, b, c, d] = bytes;
    return `${((a << 8) | b).toString(16)}:${((c << 8) | d).toString(16)}`;
  });
  return !hex.includes("%") && ipaddr.IPv6.isValid(hex) ? ipaddr.IPv6.parse(hex).parts : null;
}

type Address = ipaddr.IPv4 | ipaddr.IPv6;

function parseAddress(text: string): Address | null {
  const bytes = parseIpv4(text);
  if (bytes !== null) return new ipaddr.IPv4(bytes);
  const groups = parseIpv6(text);
  return groups === null ? null : new ipaddr.IPv6(groups);
}

/** RFC 5952, except that a mapped address becomes IPv4. */
function canonicalText(address: Address): string {
  const isMapped = address instanceof ipaddr.IPv6 && address.isIPv4MappedAddress();
  return (isMapped ? address.toIPv4Address() : address).toString();
}
