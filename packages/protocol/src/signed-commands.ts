/**
 * Commands are signed like policies. The handshake authenticates the peer, but a TLS-terminating proxy could inject
 * messages later. Each command includes the node, both nonces and a sequence number, so it is valid only once, on one link.
 */
import type { KeyObject } from "node:crypto";
import { count, idText, name } from "@bulkhead/core/schema";
import * as z from "zod";
import type { Handshake } from "./challenge.ts";
import { type BundleEnvelope, type LinkCommand, order, type ToAgent } from "./link.ts";
import { type Parsed, parsed, unreadable } from "./parsed.ts";
import { readText } from "./read.ts";
import { openSigned, signText } from "./signed-text.ts";

/** Keeps anything else that the controller signs from being mistaken for a command. */
const purpose = "link-order";

const signedCommand = z.object({
  purpose: z.literal(purpose),
  node: name,
  challenge: idText,
  nonce: idText,
  number: count,
  order,
});

export type CommandSigner = (command: LinkCommand) => ToAgent;
export type CommandVerifier = (envelope: BundleEnvelope) => Parsed<LinkCommand>;

/** Creates the controller's signer for one connection. */
export function createCommandSigner(handshake: Handshake, signingKey: KeyObject): CommandSigner {
  let number = 0;
  return (command) => {
    number += 1;
    const text = JSON.stringify({ purpose, ...handshake, number, order: command });
    return { type: "order", envelope: signText(text, signingKey) };
  };
}

/** Creates the agent's verifier for one connection. */
export function createCommandVerifier(handshake: Handshake, trustedKey: KeyObject): CommandVerifier {
  let last = 0;
  return (envelope) => {
    const text = openSigned(envelope, trustedKey);
    const signed = text.ok ? readText(text.value, signedCommand, { what: "command" }) : text;
    if (!signed.ok) return signed;
    const { node, challenge, nonce, number } = signed.value;
    if (node !== handshake.node || challenge !== handshake.challenge || nonce !== handshake.nonce)
      return unreadable("It is meant for another node or an earlier connection.");
    if (number <= last) return unreadable("It is a duplicate or arrived out of order.");
    last = number;
    return parsed(signed.value.order);
  };
}
