/**
 * Orders to a node are signed like its policies: the handshake proves who is at the other end, but not who writes into the link later,
 * as a proxy that ends TLS could. An order names its link (the node and both nonces) and its number on it, so it counts there, once.
 */
import type { KeyObject } from "node:crypto";
import { count, idText, name } from "@bulkhead/core/schema";
import * as z from "zod";
import type { Handshake } from "./challenge.ts";
import { type BundleEnvelope, type Order, order, type ToAgent } from "./link.ts";
import { type Parsed, parsed, unreadable } from "./parsed.ts";
import { readText } from "./read.ts";
import { openSigned, signText } from "./signed-text.ts";

/** Nothing else that the controller signs can be taken for an order. */
const purpose = "link-order";

const signedOrder = z.object({
  purpose: z.literal(purpose),
  node: name,
  challenge: idText,
  nonce: idText,
  number: count,
  order,
});

export function isOrder(frame: ToAgent): frame is Order {
  return order.options.some(({ shape }) => shape.type.value === frame.type);
}

/** Signs a frame that is an order, and leaves the others as they are. */
export type SignOrder = (frame: ToAgent) => ToAgent;
export type OpenOrder = (envelope: BundleEnvelope) => Parsed<Order>;

/** The controller's end of one link. */
export function orderSigner(handshake: Handshake, signingKey: KeyObject): SignOrder {
  let number = 0;
  return (frame) => {
    if (!isOrder(frame)) return frame;
    number += 1;
    const text = JSON.stringify({ purpose, ...handshake, number, order: frame });
    return { type: "order", envelope: signText(text, signingKey) };
  };
}

/** The agent's end of one link. */
export function orderOpener(handshake: Handshake, trustedKey: KeyObject): OpenOrder {
  let last = 0;
  return (envelope) => {
    const text = openSigned(envelope, trustedKey);
    const signed = text.ok ? readText(text.value, signedOrder, { what: "order" }) : text;
    if (!signed.ok) return signed;
    const { node, challenge, nonce, number } = signed.value;
    if (node !== handshake.node || challenge !== handshake.challenge || nonce !== handshake.nonce)
      return unreadable("It is for another node, or for an earlier link of this one.");
    if (number <= last) return unreadable("It has come before, or after a later one.");
    last = number;
    return parsed(signed.value.order);
  };
}
