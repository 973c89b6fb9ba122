/**
 * The agent link: JSON text frames over one WebSocket (`/agent/link`), agent dials. Order:
 * controller `challenge` -> agent `hello` (signs the nonce) -> controller `welcome` (signs the agent's nonce)
 * -> frames in both directions. Everything is validated on both ends; a bad frame closes the link. Unknown fields of frames are dropped:
 * a newer agent may say more.
 */
import {
  address,
  base64Text,
  count,
  foreignPair,
  idText,
  mscsStatus,
  name,
  objectRef,
  prefixLength,
  refusal,
  rows,
  sentence,
  service,
  signature,
  wlbsStatus,
} from "@bulkhead/core/schema";
import * as z from "zod";
import { commandVerbs } from "./command-verbs.ts";
import { argumentLengthMax } from "./limits.ts";

/** `payload` is base64 of the signed bytes, so that both ends verify the very same bytes. Ed25519. */
export const bundleEnvelope = z.object({ payload: base64Text, signature, keyId: idText });
export type BundleEnvelope = z.infer<typeof bundleEnvelope>;

const inventoryReport = z.object({
  machineId: idText,
  hostname: z.string().max(256),
  agentVersion: z.string().max(64),
  kernel: z.string().max(256),
  /** `isDynamic`: the address has a lifetime, because DHCP or a router gave it. */
  addresses: rows(
    z.object({ interface: name, address, prefixLength, isDynamic: z.boolean().exactOptional() }),
  ),
  /** Names of all network cards but `lo`, with or without an address; absent: an agent that does not tell. */
  cards: rows(name).exactOptional(),
  /** What of policies it knows beyond version 0.1.0, see `agent-features.ts` of core. */
  understands: rows(name).exactOptional(),
  /** Its folder below `/opt/bulkhead/releases`. Absent: it cannot update itself, because it is older or was not installed there. */
  release: name.exactOptional(),
  /** The last update, if the agent went back to the release that it had. */
  failedUpdate: z.object({ release: name, problem: sentence }).exactOptional(),
  servicesSeen: z.array(service).max(2),
  /** An engine on this node that Bulkhead has not set up; absent or null = none. Looked at every few seconds. */
  foreignPair: foreignPair.nullable().exactOptional(),
});
export type InventoryReport = z.infer<typeof inventoryReport>;
export type FailedUpdate = NonNullable<InventoryReport["failedUpdate"]>;

const statusReport = z.discriminatedUnion("service", [
  z.object({ service: z.literal("wlbs"), wlbs: wlbsStatus }),
  z.object({ service: z.literal("mscs"), mscs: mscsStatus }),
  z.object({
    service: z.literal("witness"),
    witness: z.object({ running: z.boolean(), lastError: sentence.nullable() }),
  }),
  z.object({ service: z.literal("none") }),
]);
export type StatusReport = z.infer<typeof statusReport>;

const commandResult = z.object({
  /** How a command ended: the WMI status codes as words, and what can go wrong on the way to the host. */
  code: z.enum([
    "ok",
    "already",
    "drain-stop",
    "stopped",
    "draining",
    "suspended",
    "bad-params",
    "refused",
    "failed",
    "timeout",
    "not-found",
  ]),
  message: z.string().max(65_536),
  data: z.unknown().exactOptional(),
  refusal: refusal.exactOptional(),
});
export type CommandResult = z.infer<typeof commandResult>;
export type CommandCode = CommandResult["code"];

/** `http(s)://host[:port]`, as in the agent's settings. */
const controllerUrl = z.url({ protocol: /^https?$/ }).max(2048);

const controllerUrls = z.array(controllerUrl).max(32);

/** All that makes an agent do something, beside a bundle. */
export const order = z.discriminatedUnion("type", [
  /**
   * Where this controller is reached, best address first. The agent keeps what it has until it has
   * come by one of these. This frame and the next are only for agents whose hello names a speaker; others cut the link for them.
   */
  z.object({ type: z.literal("addresses"), controllers: controllerUrls.min(1) }),
  /** The last word before the controller closes the link for good: the agent shows it, and dials again only after minutes. */
  z.object({ type: z.literal("farewell"), refusal }),
  z.object({
    type: z.literal("command"),
    id: idText,
    verb: z.enum(commandVerbs),
    // A policy as JSON is the longest.
    args: z.record(name, z.string().max(argumentLengthMax)),
  }),
]);
export type Order = z.infer<typeof order>;

export const toAgent = z.discriminatedUnion("type", [
  z.object({ type: z.literal("challenge"), nonce: idText }),
  z.object({
    type: z.literal("welcome"),
    signature,
    now: count,
    /** See `short-reports.ts`. */
    takesShortReports: z.boolean().exactOptional(),
  }),
  z.object({ type: z.literal("bundle"), envelope: bundleEnvelope }),
  /** An `Order`, see `signed-orders.ts`. */
  z.object({ type: z.literal("order"), envelope: bundleEnvelope }),
  // As they are, only for agents whose hello does not have `wantsSignedOrders`.
  ...order.options,
]);
export type ToAgent = z.infer<typeof toAgent>;

/**
 * Which machine speaks for a node, and where from. Two machines with one identity (a clone) differ in `instance`: it is
 * random and made anew at each start of the agent, so one that comes back after another was there proves that both run.
 */
const speaker = z.object({
  instance: idText,
  machineId: idText,
  hostname: z.string().max(256),
  /** Its own address on this link; behind a proxy the controller does not see it otherwise. */
  address: z.string().max(64),
  /** The address of the controller that it has dialled, from its settings. */
  controller: z.string().max(2048),
});
export type Speaker = z.infer<typeof speaker>;

/** Leaves room in the database's 32-bit column. An overflow would also fail the writes of other nodes in the same transaction. */
const reportedGeneration = count.max(2 ** 30);

export const toController = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("hello"),
    node: name,
    nonce: idText,
    signature,
    appliedGeneration: reportedGeneration,
    /** Hex SHA-256 of the signed bytes of the bundle it runs: two databases may have made two of one generation. */
    appliedDigest: idText.exactOptional(),
    /** Absent: an agent of the first release. */
    speaker: speaker.exactOptional(),
    /** It takes no others, so nothing is won by removing this on the way. Absent: it cannot read signed ones. */
    wantsSignedOrders: z.boolean().exactOptional(),
    /** If the welcome allows them. */
    sendsShortReports: z.boolean().exactOptional(),
    /**
     * It only wants to know whether this is its controller and knows it; it is welcomed and hangs up, and the node's link stays as it
     * is.
     */
    isQuestion: z.boolean().exactOptional(),
  }),
  /** What the agent's settings hold now, which of the new addresses have just proved themselves, and why it could not be kept. */
  z.object({
    type: z.literal("addresses"),
    controllers: controllerUrls,
    reached: controllerUrls,
    problem: sentence.nullable(),
  }),
  z.object({ type: z.literal("inventory"), inventory: inventoryReport }),
  z.object({ type: z.literal("status"), at: count, status: statusReport }),
  z.object({
    type: z.literal("bundleResult"),
    generation: reportedGeneration,
    accepted: z.boolean(),
    refusal: refusal.nullable(),
  }),
  z.object({ type: z.literal("commandResult"), id: idText, result: commandResult }),
  z.object({
    type: z.literal("event"),
    at: count,
    kind: name,
    message: sentence,
    objects: rows(objectRef),
  }),
]);
export type ToController = z.infer<typeof toController>;

/** `POST /agent/enrol`. Keys are SPKI, base64 DER. */
export const enrolRequest = z.object({
  token: z.string().min(1).max(256),
  inventory: inventoryReport,
  signingKey: base64Text.max(1024),
  sealingKey: base64Text.max(1024),
});
export type EnrolRequest = z.infer<typeof enrolRequest>;

export const enrolResponse = z.object({
  node: name,
  controllerKey: base64Text.max(1024),
  /** The agent compares it with the fingerprint inside the token: base64url SHA-256 of the DER, first 22 characters. */
  keyId: idText,
});
export type EnrolResponse = z.infer<typeof enrolResponse>;
