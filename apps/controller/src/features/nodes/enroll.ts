/** `POST /agent/enrol` enrolls a machine as a node with an enrollment token. `/agent/enrol/check` only tries that. */
import type { KeyObject } from "node:crypto";
import { type Refusal, refusalLine } from "@bulkhead/core/fleet";
import { type Db, RefusedByDatabase, sha256 } from "@bulkhead/db";
import {
  type EnrollRequest,
  type EnrollResponse,
  keyFingerprint,
  parseEnrollRequest,
  parseToken,
  publicKeyText,
  readPublicKey,
} from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import { credentialId } from "../people/credentials.ts";

export type EnrollOutcome =
  | { status: 200; body: EnrollResponse }
  | { status: 400 | 409; body: { message: string; refusal: Refusal | null } };

export interface Enroller {
  db: Pick<Db, "change" | "audit">;
  signingKey: KeyObject;
  clock: Clock;
  /** Whether the node's current machine is online. */
  isReporting(node: string): boolean;
  hasService(node: string): boolean;
  /** Called after a node enrolls, so that its previous identity is no longer accepted. */
  onEnrolled(node: string): Promise<void>;
}

export interface EnrollOrigin {
  from: string;
  /** Answers like an enrollment, but leaves the token and the nodes as they are. */
  isTrial: boolean;
}

/** Rolls a successful trial back. */
class TrialEnd extends Error {}

export async function enroll(
  text: string,
  { from, isTrial }: EnrollOrigin,
  enroller: Enroller,
): Promise<EnrollOutcome> {
  const request = parseEnrollRequest(text);
  if (!request.ok) return malformed(request.problem);
  const token = parseToken(request.value.token);
  if (!token.ok) return malformed(token.problem);
  const keys = [
    readPublicKey(request.value.signingKey, "ed25519"),
    readPublicKey(request.value.sealingKey, "x25519"),
  ];
  for (const key of keys) if (!key.ok) return malformed(key.problem);
  const made = await makeNode(request.value, { secret: token.value.secret, from, isTrial }, enroller);
  if ("refusal" in made) {
    await auditRefused(made.refusal, { from, machineId: request.value.inventory.machineId }, enroller);
    return { status: 409, body: { message: refusalLine(made.refusal), refusal: made.refusal } };
  }
  if (!isTrial) await enroller.onEnrolled(made.node);
  const { signingKey } = enroller;
  return {
    status: 200,
    body: {
      node: made.node,
      controllerKey: publicKeyText(signingKey),
      keyId: keyFingerprint(signingKey),
      ...(enroller.hasService(made.node) && { hasService: true }),
    },
  };
}

/** A refusal rolls the transaction back and is audited separately. */
async function makeNode(
  request: EnrollRequest,
  origin: EnrollOrigin & { secret: string },
  { db, clock, isReporting }: Enroller,
): Promise<{ node: string } | { refusal: Refusal }> {
  const { inventory, signingKey, sealingKey } = request;
  const now = clock.nowMs();
  const tokenHash = sha256(origin.secret);
  try {
    return await db.change(async (tx) => {
      const result = await tx.nodes.enrol({
        tokenHash,
        now,
        machineId: inventory.machineId,
        signingKey,
        sealingKey,
        inventory,
        name: request.name,
        hostname: inventory.hostname,
        isReporting,
      });
      if ("refusal" in result) throw new RefusedByDatabase(result.refusal);
      const { name } = result.node;
      if (origin.isTrial) throw new TrialEnd(name);
      tx.audit.append({
        at: now,
        actor: { kind: "node", id: name, name },
        action: "node.enrol",
        object: { kind: "node", name },
        outcome: "done",
        detail: {
          machineId: inventory.machineId,
          from: origin.from,
          agentVersion: inventory.agentVersion,
          tokenId: credentialId({ tokenHash }),
          ...(result.replaced ? { replaced: result.replaced.machineId } : {}),
        },
      });
      return { node: name };
    });
  } catch (error) {
    if (error instanceof TrialEnd) return { node: error.message };
    if (error instanceof RefusedByDatabase) return { refusal: error.refusal };
    throw error;
  }
}

async function auditRefused(
  refusal: Refusal,
  origin: { from: string; machineId: string },
  { db, clock }: Enroller,
): Promise<void> {
  await db.audit.append({
    at: clock.nowMs(),
    actor: { kind: "node", id: origin.machineId, name: origin.machineId },
    action: "node.enrol",
    object: { kind: "node", name: refusal.objects[0]?.name ?? origin.machineId },
    outcome: "refused",
    detail: { from: origin.from, rule: refusal.rule, message: refusal.message, cure: refusal.cure },
  });
}

function malformed(problem: string): EnrollOutcome {
  return { status: 400, body: { message: problem, refusal: null } };
}
