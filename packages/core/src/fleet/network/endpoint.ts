/** Parses an address with a port. */
import { canonicalAddress } from "./addresses.ts";

export interface Endpoint {
  address: string;
  port: number;
}

export function parsePort(text: string): number | null {
  const port = Number(text);
  return /^\d{1,5}$/.test(text) && port <= 65_535 ? port : null;
}

/** Parses `192.0.2.1:80` or `[2001:db8::1]:80`. Returns null for anything else. */
export function parseEndpoint(text: string): Endpoint | null {
  const [, bracketed, plain, portText = ""] = /^(?:\[([^\]]+)\]|([^:[\]]+)):(\d+)$/.exec(text.trim()) ?? [];
  const address = canonicalAddress(bracketed ?? plain ?? "");
  const port = parsePort(portText);
  return address === null || port === null ? null : { address, port };
}
