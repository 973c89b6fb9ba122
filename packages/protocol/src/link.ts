/**
 * The agent link: JSON text frames over a WebSocket that the agent opens to `/agent/link`. The sequence is:
 * controller `challenge` -> agent `hello` (signs the nonce) -> controller `welcome` (signs the agent's nonce)
 * -> messages in both directions. Both ends validate everything, and an invalid message closes the link. Unknown
 * fields are dropped, because a newer agent may send more.
 */
import { machineRoleNames, platformKinds } from "@bulkhead/core/fleet";
import {
  address,
  base64Text,
  count,
  foreignPair,
  idText,
  longValue,
  mscsStatus,
  name,
  objectRef,
  prefixLength,
  refusal,
  rows,
  sentence,
  service,
  signature,
  stampSchema,
  wlbsStatus,
} from "@bulkhead/core/schema";
import * as z from "zod";
import { commandVerbs } from "./command-verbs.ts";
import { keepalivedFacts } from "./keepalived.ts";
import { argumentLengthMax } from "./limits.ts";
import { installedVersion } from "./releases.ts";

/** An Ed25519-signed payload. `payload` is the signed bytes in base64, so both ends verify identical bytes. */
export const bundleEnvelope = z.object({ payload: base64Text, signature, keyId: idText });
export type BundleEnvelope = z.infer<typeof bundleEnvelope>;

/** `reason` is a sentence that says why a reboot is required, or why that is unknown. */
const pendingReboot = z.object({
  state: z.enum(["required", "none", "unknown"]),
  reason: sentence.nullable(),
});
export type PendingReboot = z.infer<typeof pendingReboot>;

const systemFacts = z.object({
  /** `PRETTY_NAME` of /etc/os-release. */
  name: z.string().max(256),
  /** Differs after every boot. Unlike `bootedAt`, it does not change when the clock is set. */
  bootId: name,
  /** Epoch milliseconds, by the node's clock. */
  bootedAt: count,
  reboot: pendingReboot,
  /** Omitted if systemd-detect-virt fails. */
  platform: z
    .object({
      kind: z.enum(platformKinds),
      technology: name.nullable(),
      hasWatchdog: z.boolean(),
      hasSbd: z.boolean(),
    })
    .exactOptional(),
});
export type SystemFacts = z.infer<typeof systemFacts>;

const inventoryReport = z.object({
  machineId: idText,
  hostname: z.string().max(256),
  agentVersion: z.string().max(64),
  kernel: z.string().max(256),
  /** Absent from inventories that were stored before 0.3, like `cards`. */
  system: systemFacts.exactOptional(),
  /** `isDynamic` is set if the address has a lifetime, because it came from DHCP or a router advertisement. */
  addresses: rows(
    z.object({ interface: name, address, prefixLength, isDynamic: z.boolean().exactOptional() }),
  ),
  /** The names of all NICs except `lo`, with or without an address. */
  cards: rows(name).exactOptional(),
  /** The agent's directory in `/opt/bulkhead/releases`. Omitted if it is installed elsewhere. */
  release: name.exactOptional(),
  /** The role that the machine was last prepared for. */
  preparedAs: z.enum(machineRoleNames).exactOptional(),
  /** Set by the controller, when the machine has said that its agent was removed. */
  isUninstalled: z.literal(true).exactOptional(),
  /** The last update, if it was rolled back. */
  failedUpdate: z.object({ release: name, problem: sentence }).exactOptional(),
  /** The application's version. Omitted until a release has reached the host. */
  installed: installedVersion.exactOptional(),
  /** The settings with which the application was last started. Omitted if the host has none. */
  settingsId: name.exactOptional(),
  /** Omitted unless a disk is nearly full. */
  lowDisks: z
    .array(
      z.object({
        path: longValue,
        lacks: z.enum(["space", "inodes"]),
        usedPercent: count,
        isFull: z.boolean(),
      }),
    )
    .max(64)
    .exactOptional(),
  /** The mount points whose writes wait. Omitted if there are none, like `outdatedServers`. */
  stalledDisks: z.array(longValue).max(64).exactOptional(),
  outdatedServers: z
    .array(
      z.object({
        program: longValue,
        unit: longValue.nullable(),
        resource: longValue.nullable(),
        ports: z.array(count).max(64),
        file: longValue,
      }),
    )
    .max(64)
    .exactOptional(),
  /** Present while the agent cannot look for such servers. */
  outdatedScanError: sentence.exactOptional(),
  servicesSeen: z.array(service).max(2),
  /** Omitted unless keepalived runs, starts at boot, or was stopped by a switch. */
  keepalived: keepalivedFacts.exactOptional(),
  /** A Pacemaker cluster on this node that Bulkhead did not set up, if any. Checked every few seconds. */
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
  /** The command's outcome: a WMI status code by name, or an error in reaching the host. */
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
  /** The stamp of the first observation that shows the effect. Absent for a query. */
  stamp: stampSchema.exactOptional(),
});
export type CommandResult = z.infer<typeof commandResult>;
export type CommandCode = CommandResult["code"];

/** `http(s)://host[:port]`, as in the agent's settings. */
const controllerUrl = z.url({ protocol: /^https?$/ }).max(2048);

const controllerUrls = z.array(controllerUrl).max(32);

/** Every message that tells an agent to do something, other than a bundle. It is only ever sent signed, inside an `order`. */
export const order = z.discriminatedUnion("type", [
  /**
   * The controller's addresses, in order of preference. The agent keeps its old ones until it has connected through one
   * of these.
   */
  z.object({ type: z.literal("addresses"), controllers: controllerUrls.min(1) }),
  /** Sent before the controller disconnects a node permanently. The agent shows it and waits minutes to reconnect. */
  z.object({ type: z.literal("farewell"), refusal }),
  z.object({
    type: z.literal("command"),
    id: idText,
    verb: z.enum(commandVerbs),
    // The longest argument is a policy as JSON.
    args: z.record(name, z.string().max(argumentLengthMax)),
  }),
]);
export type LinkCommand = z.infer<typeof order>;

export const toAgent = z.discriminatedUnion("type", [
  z.object({ type: z.literal("challenge"), nonce: idText }),
  z.object({
    type: z.literal("welcome"),
    signature,
    now: count,
    /** Agents of level 1 send short reports only if this is set. */
    takesChanges: z.boolean().exactOptional(),
  }),
  z.object({ type: z.literal("bundle"), envelope: bundleEnvelope }),
  /** A signed command; see `signed-commands.ts`. */
  z.object({ type: z.literal("order"), envelope: bundleEnvelope }),
]);
export type ToAgent = z.infer<typeof toAgent>;

/**
 * Identifies the machine that connects as a node. Two machines with one identity (clones) differ in `instance`, which is
 * regenerated at each agent start. An instance that returns after another one connected proves that both are running.
 */
const speaker = z.object({
  instance: idText,
  machineId: idText,
  hostname: z.string().max(256),
  /** The agent's local address on this connection, which the controller cannot see behind a proxy. */
  address: z.string().max(64),
  /** The controller address that the agent connected to, from its settings. */
  controller: z.string().max(2048),
});
export type AgentIdentity = z.infer<typeof speaker>;

/** Leaves room in the database's 32-bit column. An overflow would also fail the writes of other nodes in the same transaction. */
const reportedGeneration = count.max(2 ** 30);

export const toController = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("hello"),
    node: name,
    nonce: idText,
    signature,
    /** See `agent-level.ts` in core. Agents up to 0.6.0 send none. */
    level: count.exactOptional(),
    appliedGeneration: reportedGeneration,
    /** Hex SHA-256 of the applied bundle's signed bytes. Two databases may have issued the same generation. */
    appliedDigest: idText.exactOptional(),
    /** Omitted with `isQuestion`. */
    speaker: speaker.exactOptional(),
    /** A controller that was rolled back to 0.6.0 needs this to sign the command that rolls the agent back too. */
    wantsSignedOrders: z.boolean().exactOptional(),
    /**
     * The agent only wants to check that this is its controller and that it knows the node. It disconnects after the
     * welcome, and the node's existing link is unaffected.
     */
    isQuestion: z.boolean().exactOptional(),
    /** With `isQuestion`: the agent has just been removed from its machine. */
    isUninstalled: z.boolean().exactOptional(),
  }),
  /** The agent's stored addresses, the announced ones that it could reach, and any error in saving them. */
  z.object({
    type: z.literal("addresses"),
    controllers: controllerUrls,
    reached: controllerUrls,
    problem: sentence.nullable(),
  }),
  z.object({ type: z.literal("inventory"), inventory: inventoryReport }),
  /** `stamp` is absent until the agent's first observation. */
  z.object({
    type: z.literal("status"),
    at: count,
    status: statusReport,
    stamp: stampSchema.exactOptional(),
  }),
  z.object({
    type: z.literal("bundleResult"),
    generation: reportedGeneration,
    accepted: z.boolean(),
    refusal: refusal.nullable(),
    stamp: stampSchema.exactOptional(),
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
export const enrollRequest = z.object({
  token: z.string().min(1).max(256),
  /** Replaces the host name as the node's name, if the token has none. */
  name: z
    .string()
    .max(256)
    .regex(/^\P{C}*$/u)
    .exactOptional(),
  inventory: inventoryReport,
  signingKey: base64Text.max(1024),
  sealingKey: base64Text.max(1024),
});
export type EnrollRequest = z.infer<typeof enrollRequest>;

export const enrollResponse = z.object({
  node: name,
  controllerKey: base64Text.max(1024),
  /** The first 22 characters of the base64url SHA-256 of the DER. The agent compares it with the one in the token. */
  keyId: idText,
  /** Present if the fleet file already has the node, so that it gets its service without a deployment. */
  hasService: z.literal(true).exactOptional(),
});
export type EnrollResponse = z.infer<typeof enrollResponse>;
