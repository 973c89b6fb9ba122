/**
 * Heartbeat datagrams: a header, a body, and an HMAC-SHA-256 over both. VRRP's unsigned advertisements let any host on
 * the segment take a cluster down. Here, a datagram that is not signed with a cluster key only increments a counter.
 *
 * Header, 28 bytes: magic "BHHB", version 2, type (see TYPE), host ID, 0, key id (u32), incarnation (u48),
 * sequence number (u32), send time (u48, Unix ms). The body follows, then the first 16 bytes of the HMAC.
 */
import { hash, timingSafeEqual } from "node:crypto";
import type { MemberId, WlbsMessage } from "@bulkhead/core/wlbs";
import {
  readDrains,
  readExceptions,
  readHoldings,
  writeDrains,
  writeExceptions,
  writeHoldings,
} from "./announce-body.ts";
import { Reader, Writer } from "./bytes.ts";
import { extensionAsDrains, extensionOrDrains } from "./extension-pages.ts";
import { writeHeartbeat } from "./heartbeat-body.ts";
import { HeartbeatCache } from "./heartbeat-cache.ts";
import { ReplayGuard } from "./replay.ts";
import { SenderClocks } from "./sender-clocks.ts";
import { readLayout, readTable, writeLayout, writeTable } from "./table-body.ts";
import type { Sender } from "./wire-format.ts";

const MAGIC = 0x42484842;
/** Version 1 had one table for all rules. Its hosts cannot form a cluster with ours. */
const VERSION = 2;
const TYPE = {
  beat: 1,
  table: 2,
  layout: 3,
  drains: 4,
  /** See `extension-pages.ts` for these two. */
  records: 4,
  "connection-list": 4,
  exceptions: 5,
  holdings: 6,
  challenge: 7,
  response: 8,
} as const;
const HEADER_BYTES = 28;
/** The header bytes before the sequence number and time, which are constant per message type and incarnation. */
const FIXED_BYTES = 18;
const HOST_ID_AT = 6;
const MAC_BYTES = 16;
const KEY_BYTES_MIN = 16;
/** SHA-256's block and digest sizes, and the pad bytes from RFC 2104. */
const [BLOCK_BYTES, DIGEST_BYTES, INNER_PAD, OUTER_PAD] = [64, 32, 0x36, 0x5c];
/** Fits in one Ethernet frame with room for tunnel headers. No Bulkhead host sends more. */
export const HEARTBEAT_BYTES_MAX = 1300;
/** A recorded datagram is useless after this long, by our clock and by its sender's. */
const MAX_AGE_MS = 30_000;

/** `key` is at least 16 bytes, in base64. */
export interface HeartbeatKey {
  id: number;
  key: string;
}

export type HeartbeatRejection =
  | "too-short"
  | "too-long"
  | "not-a-heartbeat"
  | "wrong-version"
  | "unknown-key"
  | "bad-signature"
  | "stale"
  | "replayed"
  | "reordered"
  | "malformed";

export type HeartbeatVerdict =
  | { ok: true; message: WlbsMessage }
  /**
   * For a stale datagram, `skewMs` is how far the sender's clock is ahead of ours (negative if behind). `handshake` is a challenge or a
   * response, which only the codec needs. The caller sends `reply` to the sender.
   */
  | { ok: false; reason: HeartbeatRejection | "handshake"; skewMs?: number; reply?: Uint8Array };

interface Header extends Sender {
  type: number;
  keyId: number;
  sentAtMs: number;
}

function refuse(reason: HeartbeatRejection): HeartbeatVerdict {
  return { ok: false, reason };
}

/**
 * HMAC-SHA-256 built from two one-shot hashes (RFC 2104). At hundreds of signatures a second, garbage-collecting
 * `createHmac` objects would cost more than the hashing itself.
 */
class Signer {
  /** The padded key, followed by the data to sign. */
  readonly #inner = Buffer.alloc(BLOCK_BYTES + HEARTBEAT_BYTES_MAX, INNER_PAD);
  readonly #outer = Buffer.alloc(BLOCK_BYTES + DIGEST_BYTES, OUTER_PAD);
  readonly #mac = Buffer.alloc(MAC_BYTES);

  constructor(key: Buffer) {
    const short = key.length > BLOCK_BYTES ? hash("sha256", key, "buffer") : key;
    for (const [i, byte] of short.entries()) {
      this.#inner[i] = byte ^ INNER_PAD;
      this.#outer[i] = byte ^ OUTER_PAD;
    }
  }

  /** Signs at most `HEARTBEAT_BYTES_MAX` bytes. The result is valid until the next call. */
  macOf(bytes: Uint8Array): Uint8Array {
    this.#inner.set(bytes, BLOCK_BYTES);
    // String digests stay on the V8 heap, whereas each Buffer would need a separate allocation.
    const inner = hash("sha256", this.#inner.subarray(0, BLOCK_BYTES + bytes.length), "binary");
    this.#outer.write(inner, BLOCK_BYTES, "binary");
    this.#mac.write(hash("sha256", this.#outer, "binary"), "binary");
    return this.#mac;
  }
}

function readKeys(keys: readonly HeartbeatKey[]): Map<number, Signer> {
  const read = keys.map(({ id, key }) => ({ id, secret: Buffer.from(key, "base64") }));
  const weak = read.find(({ secret }) => secret.length < KEY_BYTES_MIN);
  if (weak)
    throw new RangeError(
      `Heartbeat key ${weak.id} is ${weak.secret.length} bytes long; it must be at least 16.`,
    );
  return new Map(read.map(({ id, secret }) => [id, new Signer(secret)]));
}

function readHeader(bytes: Uint8Array): Header | HeartbeatRejection {
  if (bytes.length < HEADER_BYTES + MAC_BYTES) return "too-short";
  if (bytes.length > HEARTBEAT_BYTES_MAX) return "too-long";
  const input = new Reader(bytes);
  if (input.u32() !== MAGIC) return "not-a-heartbeat";
  if (input.u8() !== VERSION) return "wrong-version";
  const [type, hostId, reserved] = [input.u8(), input.u8(), input.u8()];
  const [keyId, incarnation, seq, sentAtMs] = [input.u32(), input.u48(), input.u32(), input.u48()];
  if (reserved !== 0 || hostId < 1 || hostId > 32) return "malformed";
  return { type, hostId, keyId, incarnation, seq, sentAtMs };
}

function writeBody(message: WlbsMessage): Uint8Array {
  switch (message.kind) {
    case "beat":
      return writeHeartbeat(message);
    case "layout":
      return writeLayout(message);
    case "table":
      return writeTable(message);
    case "drains":
      return writeDrains(message);
    case "records":
    case "connection-list":
      return writeDrains(extensionAsDrains(message));
    case "exceptions":
      return writeExceptions(message);
    case "holdings":
      return writeHoldings(message);
  }
}

/** The cluster that a datagram names, which every body begins with. Nothing is verified, so use it only to explain a rejection. */
export function claimedCluster(bytes: Uint8Array): string | null {
  const name = new Reader(bytes, HEADER_BYTES).text();
  return /^[\w.-]{1,63}$/.test(name) ? name : null;
}

/** Encodes, signs, verifies and decodes one cluster's heartbeats, and tracks sequence numbers to detect replays. */
export class HeartbeatCodec {
  #keys: Map<number, Signer>;
  readonly #guard = new ReplayGuard();
  readonly #cache = new HeartbeatCache({
    fixedBytes: FIXED_BYTES,
    headerBytes: HEADER_BYTES,
    hostIdAt: HOST_ID_AT,
  });
  readonly #clocks = new SenderClocks();
  readonly #maxAgeMs: number;
  /** The sender of the last encoded message. */
  #self: MemberId | null = null;

  /** `keys` are newest first: the first one signs, and all are accepted. Throws RangeError for a key under 16 bytes. */
  constructor(options: { keys: readonly HeartbeatKey[]; maxAgeMs?: number }) {
    this.#keys = readKeys(options.keys);
    this.#maxAgeMs = options.maxAgeMs ?? MAX_AGE_MS;
  }

  /** To rotate keys without a gap, give all hosts [old, new], then [new, old], then [new]. */
  setKeys(keys: readonly HeartbeatKey[]): void {
    this.#keys = readKeys(keys);
  }

  /** Encodes one datagram at wall-clock time `wallMs`. Throws Error without a key, RangeError for an overlong name. */
  encode(message: WlbsMessage, wallMs: number): Uint8Array {
    const { hostId, incarnation, seq } = message;
    this.#self = { hostId, incarnation };
    return this.#sign({ type: TYPE[message.kind], hostId, incarnation, seq }, writeBody(message), wallMs);
  }

  #sign(from: Sender & { type: number }, body: Uint8Array, wallMs: number): Uint8Array {
    const signer = this.#keys.entries().next();
    if (signer.done)
      throw new Error("The cluster has no heartbeat key. Apply its policy again to deliver one.");
    const [keyId, secret] = signer.value;
    const header = new Writer().u32(MAGIC).u8(VERSION).u8(from.type).u8(from.hostId).u8(0);
    header.u32(keyId).u48(from.incarnation).u32(from.seq).u48(Math.floor(wallMs));
    const signed = header.raw(body).done();
    return Buffer.concat([signed, secret.macOf(signed)]);
  }

  /**
   * Never throws, and verifies the signature before parsing the body. If `reader` is the receiving host's ID, only the
   * acknowledgment for that host is current: while heartbeats repeat, the others keep their cached sequence numbers.
   * Pass 0 to decode everything.
   */
  decode(bytes: Uint8Array, wallMs: number, reader = 0): HeartbeatVerdict {
    const header = readHeader(bytes);
    if (typeof header === "string") return refuse(header);
    const secret = this.#keys.get(header.keyId);
    if (!secret) return refuse("unknown-key");
    const signed = bytes.subarray(0, bytes.length - MAC_BYTES);
    if (!timingSafeEqual(secret.macOf(signed), bytes.subarray(bytes.length - MAC_BYTES))) {
      return refuse("bad-signature");
    }
    if (header.type === TYPE.challenge || header.type === TYPE.response)
      return this.#shakeHands(header, signed, wallMs);
    const skewMs = header.sentAtMs - wallMs;
    const isFresh = (aheadMs: number): boolean => Math.abs(skewMs - aheadMs) <= this.#maxAgeMs;
    if (!isFresh(0) && !isFresh(this.#clocks.aheadMs(header) ?? 0)) {
      const nonce = reader > 0 ? this.#clocks.challenge(header.hostId, wallMs) : null;
      if (nonce === null) return { ok: false, reason: "stale", skewMs };
      const body = new Writer()
        .text(claimedCluster(signed) ?? "")
        .u8(header.hostId)
        .digest(nonce)
        .done();
      const reply = this.#sign(
        { type: TYPE.challenge, hostId: reader, incarnation: 0, seq: 0 },
        body,
        wallMs,
      );
      return { ok: false, reason: "stale", skewMs, reply };
    }
    const message = this.#readBody(header, signed, reader);
    if (!message) return refuse("malformed");
    const arrival = this.#guard.accept(header, header.type === TYPE.beat);
    return arrival === "new" ? { ok: true, message } : refuse(arrival);
  }

  /**
   * Returns the sender if the datagram repeats its last authentic heartbeat apart from sequence numbers, time and
   * signature, and null otherwise. Verifies nothing, so use it only to decide whether `decode` can be deferred.
   */
  repeatedBy(bytes: Uint8Array): MemberId | null {
    if (bytes.length < HEADER_BYTES + MAC_BYTES) return null;
    return this.#cache.repeatedBy(bytes.subarray(0, bytes.length - MAC_BYTES));
  }

  /** Both bodies are the cluster, the ID of the challenged host, and the number. */
  #shakeHands(header: Header, signed: Uint8Array, wallMs: number): HeartbeatVerdict {
    const input = new Reader(signed, HEADER_BYTES);
    const [, hostId, nonce] = [input.text(), input.u8(), input.digest()];
    if (!input.endedExactly()) return refuse("malformed");
    if (header.type === TYPE.response) this.#clocks.recordResponse(header, nonce, wallMs);
    else if (this.#self?.hostId === hostId && this.#clocks.mayRespond(header.hostId, wallMs)) {
      const from = { type: TYPE.response, hostId, incarnation: this.#self.incarnation, seq: 0 };
      return {
        ok: false,
        reason: "handshake",
        reply: this.#sign(from, signed.subarray(HEADER_BYTES), wallMs),
      };
    }
    return { ok: false, reason: "handshake" };
  }

  #readBody(header: Header, signed: Uint8Array, reader: number): WlbsMessage | null {
    const { hostId, incarnation, seq } = header;
    const sender = { hostId, incarnation, seq };
    if (header.type === TYPE.beat) return this.#cache.read(signed, sender, reader);
    const body = signed.subarray(HEADER_BYTES);
    if (header.type === TYPE.table) return readTable(body, sender);
    if (header.type === TYPE.layout) return readLayout(body, sender);
    if (header.type === TYPE.drains) {
      const drains = readDrains(body, sender);
      return drains && extensionOrDrains(drains);
    }
    if (header.type === TYPE.holdings) return readHoldings(body, sender);
    return header.type === TYPE.exceptions ? readExceptions(body, sender) : null;
  }
}
