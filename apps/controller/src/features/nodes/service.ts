/** The `nodes` part of the API context: machine facts, logs, enrollment tokens, replacement, revocation and new controller addresses. */

import type { KeyObject } from "node:crypto";
import type {
  Actor,
  ApiContext,
  Missing,
  NewToken,
  SharedTokenRequest,
  TokenRequest,
  TokenStatus,
} from "@bulkhead/api";
import type { Refusal } from "@bulkhead/core/fleet";
import { type Db, sha256 } from "@bulkhead/db";
import { formatToken, keyFingerprint, newTokenSecret } from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import { eventBy, refusalDetail } from "../../base/audit-events.ts";
import { admitIssuer, credentialId } from "../people/credentials.ts";
import type { CloneTracker } from "./cloned-machines.ts";
import { addressesKey, type ControllerAddresses } from "./controller-addresses.ts";
import { readAddresses } from "./controller-urls.ts";
import {
  type EnrollmentTarget,
  enrolledName,
  enrollmentTarget,
  stillOnlineRefusal,
  unknownRefusal,
} from "./enrollment-targets.ts";
import type { AgentHub } from "./links/hub.ts";
import { machineFacts } from "./machine-facts.ts";
import { fetchLogs, type LogSources } from "./node-logs.ts";
import { usageReader } from "./node-usage.ts";
import type { SafetyCheck } from "./safety-check.ts";
import { surveyMachine, testFencing } from "./survey.ts";

export interface NodesServiceOptions extends LogSources {
  db: Pick<Db, "change" | "audit" | "nodes">;
  hub: AgentHub;
  clones: CloneTracker;
  safety: SafetyCheck;
  addresses: ControllerAddresses;
  signingKey: KeyObject;
  clock: Clock;
  /** The address at which machines reach this controller, without a trailing slash. */
  baseUrl: string;
  /** The key pin for a certificate that machines do not trust by default; otherwise null. */
  keyPin: string | null;
}

export function nodesService(options: NodesServiceOptions): ApiContext["nodes"] {
  return {
    facts: (name) => machineFacts(options, name),
    usage: usageReader(options),
    logs: (query) => fetchLogs(options, query),
    createToken(actor, order) {
      if (!("name" in order)) return makeToken(options, actor, { order, place: null });
      const name = enrolledName(order.name, options.fleetCache);
      return makeToken(options, actor, { order: { ...order, name }, place: enrollmentTarget(name, options) });
    },
    survey: (names, address, url) =>
      Promise.all(names.map((name) => surveyMachine(options, name, { address, url }))),
    testFencing: (actor, request) => testFencing(options, actor, request),
    tokenStatus: (id) => tokenStatus(options, id),
    replace: (actor, order) =>
      replace(options, actor, { ...order, name: enrolledName(order.name, options.fleetCache) }),
    revoke: (actor, name) => revoke(options, actor, enrolledName(name, options.fleetCache)),
    setControllers: (actor, urls) => setControllers(options, actor, urls),
    installCommand: () => installCommand(options),
  };
}

async function replace(
  options: NodesServiceOptions,
  actor: Actor,
  order: TokenRequest & { confirm: boolean },
): Promise<NewToken | Refusal> {
  const { db, fleetCache, clock } = options;
  const place = enrollmentTarget(order.name, options, order.confirm);
  const refusal =
    place.row === null
      ? unknownRefusal(order.name, fleetCache)
      : place.replaces === null
        ? stillOnlineRefusal(place.row, options)
        : null;
  // Only a warning: the machine serves until its successor enrolls, which may be hours from now.
  const unsafe = place.isReporting ? options.safety.refusal(order.name, "machine") : null;
  const warning = unsafe ? ` ${unsafe.message}. ${unsafe.reason}` : "";
  if (refusal) refusal.reason += warning;
  if (place.note !== null) place.note += warning;
  if (!refusal) return await makeToken(options, actor, { order, place });
  await db.audit.append(
    eventBy(actor, {
      at: clock.nowMs(),
      action: "node.create-token",
      object: { kind: "node", name: order.name },
      outcome: "refused",
      detail: refusalDetail([refusal]),
    }),
  );
  return refusal;
}

async function makeToken(
  options: NodesServiceOptions,
  actor: Actor,
  { order, place }: { order: TokenRequest | SharedTokenRequest; place: EnrollmentTarget | null },
): Promise<NewToken> {
  const { db, clock, signingKey } = options;
  const secret = newTokenSecret();
  const tokenHash = sha256(secret);
  const id = credentialId({ tokenHash });
  const [node, limit] = "name" in order ? [order.name, {}] : [null, { machines: order.machines }];
  const at = clock.nowMs();
  const gives = place?.replaces ? { replaces: place.replaces, replacesRunning: place.isReporting } : limit;
  const validUntil = await db.change(async (tx) => {
    const { issuer, accessEndsAt } = await admitIssuer(tx, actor, "enrolment-token");
    const expiresAt = Math.min(at + order.ttlMinutes * 60_000, accessEndsAt);
    await tx.nodes.createToken({ tokenHash, node, issuedAt: at, expiresAt, ...issuer, ...gives });
    tx.audit.append(
      eventBy(actor, {
        at,
        action: "node.create-token",
        object: node === null ? { kind: "enrolment-token", name: id } : { kind: "node", name: node },
        outcome: "done",
        detail: {
          tokenId: id,
          expiresAt: new Date(expiresAt).toISOString(),
          ...gives,
          ...(order.role && { role: order.role }),
        },
      }),
    );
    return expiresAt;
  });
  const token = formatToken({ secret, keyId: keyFingerprint(signingKey), role: order.role });
  return {
    id,
    token,
    installCommand: installCommand(options),
    expiresAt: validUntil,
    note: place?.note ?? null,
  };
}

async function tokenStatus({ db, clock }: NodesServiceOptions, id: string): Promise<TokenStatus | Missing> {
  const token = await db.nodes.token(id);
  if (token === null)
    return { missing: `Enrollment token ${id}`, fix: 'List the tokens with "bulkhead credentials".' };
  const { isRevoked, ...status } = token;
  if (isRevoked) return { state: "revoked", ...status };
  if (status.enrolled.length >= status.machines) return { state: "used", ...status };
  return { state: status.expiresAt <= clock.nowMs() ? "expired" : "open", ...status };
}

/** The script prompts for the token, which keeps it out of command lines and shell history. */
function installCommand({ baseUrl, keyPin }: NodesServiceOptions): string {
  // With the pin, curl accepts only this key, so -k can skip the CA check.
  const trust = keyPin === null || !baseUrl.startsWith("https:") ? "" : `-k --pinnedpubkey ${keyPin} `;
  return `curl -fsSL ${trust}${baseUrl}/install.sh | sudo sh`;
}

async function revoke(options: NodesServiceOptions, actor: Actor, name: string): Promise<Refusal | null> {
  const { db, clock, hub, fleetCache, live, clones } = options;
  const at = clock.nowMs();
  const refusal = await db.change(async (tx) => {
    const said = await tx.nodes.revoke(name, at);
    tx.audit.append(
      eventBy(actor, {
        at,
        action: "node.revoke",
        object: { kind: "node", name },
        outcome: said ? "refused" : "done",
        detail: said ? refusalDetail([said]) : {},
      }),
    );
    return said;
  });
  if (refusal) return refusal;
  await fleetCache.refresh();
  hub.drop(name, "this node's enrollment was revoked");
  live.forget(name);
  clones.forget(name);
  return null;
}

async function setControllers(
  { db, clock, addresses }: NodesServiceOptions,
  actor: Actor,
  texts: readonly string[],
): Promise<string[] | Refusal> {
  const urls = readAddresses(texts);
  await db.change(async (tx) => {
    if (Array.isArray(urls)) await tx.settings.set(addressesKey, JSON.stringify(urls));
    tx.audit.append(
      eventBy(actor, {
        at: clock.nowMs(),
        action: "nodes.set-controllers",
        object: { kind: "fleet", name: "fleet" },
        outcome: Array.isArray(urls) ? "done" : "refused",
        detail: Array.isArray(urls) ? { urls, from: [...addresses.urls], to: urls } : refusalDetail([urls]),
      }),
    );
  });
  if (Array.isArray(urls)) addresses.replace(urls);
  return urls;
}
