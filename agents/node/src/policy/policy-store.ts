/**
 * The node's persistent policy state: the last applied bundle and any unfinished attempt. The attempt is written
 * before any change is made, so that after a crash the node still knows that a service may be partly installed.
 * That knowledge is the node's latch.
 */
import type { KeyObject } from "node:crypto";
import type { OfferedPolicy, Wall } from "@bulkhead/core/fleet";
import { type BundleEnvelope, type VerifiedBundle, verifyOfferedBundle } from "@bulkhead/protocol";
import type { StateFile } from "@bulkhead/runtime";
import * as z from "zod";
import { schemaFile } from "../base/schema-file.ts";

const envelope = z.object({ payload: z.string(), signature: z.string(), keyId: z.string() });
const policyRecord = z.object({
  formatVersion: z.literal(1),
  applied: envelope.nullable(),
  attempt: envelope.nullable(),
});

export type PolicyRecord = z.infer<typeof policyRecord>;

export function createPolicyStore(path: string): StateFile<PolicyRecord> {
  return schemaFile(path, policyRecord, "not a valid policy record");
}

export type OfferedBundle = VerifiedBundle<OfferedPolicy>;

export type Latch = { service: "wlbs" | "mscs" | "witness"; cluster: string };

/** The stored record with its signatures verified again, because the disk is not trusted either. */
export interface NodeState {
  applied: (OfferedBundle & { envelope: BundleEnvelope }) | null;
  attempt: (OfferedBundle & { envelope: BundleEnvelope }) | null;
  /** Why the record, or part of it, was ignored. */
  problem: string | null;
}

const emptyState: NodeState = { applied: null, attempt: null, problem: null };

/** Never throws on bad content. For a damaged file, returns the previous copy and sets `problem`. */
export function loadNodeState(stateFile: StateFile<PolicyRecord>, trustedKey: KeyObject): NodeState {
  const entry = stateFile.read();
  if (entry.kind === "absent") return emptyState;
  const record = entry.kind === "good" ? entry.value : entry.lastGood;
  const problems = entry.kind === "torn" ? [entry.problem] : [];
  const open = (stored: BundleEnvelope | null | undefined): NodeState["applied"] => {
    if (!stored) return null;
    const bundle = verifyOfferedBundle(stored, trustedKey);
    if (bundle.ok) return { ...bundle.value, envelope: stored };
    problems.push(`Ignoring a stored bundle: ${bundle.problem}`);
    return null;
  };
  const applied = open(record?.applied);
  const attempt = open(record?.attempt);
  return { applied, attempt, problem: problems.length === 0 ? null : problems.join(" ") };
}

export function saveNodeState(stateFile: StateFile<PolicyRecord>, state: NodeState): void {
  stateFile.write({
    formatVersion: 1,
    applied: state.applied?.envelope ?? null,
    attempt: state.attempt?.envelope ?? null,
  });
}

/** Called at enrollment: a new identity inherits no bundle and no generation. */
export function removePolicy(path: string): void {
  createPolicyStore(path).remove();
}

/** The service that the node is committed to. An unfinished attempt counts, because it may be partly installed. */
export function latchOf(state: NodeState): Latch | null {
  const applied = state.applied === null ? null : latchOfPolicy(state.applied.payload.policy);
  return applied ?? (state.attempt === null ? null : latchOfPolicy(state.attempt.payload.policy));
}

export function wallOf(state: NodeState): Wall | null {
  return state.applied?.payload.policy.wall ?? null;
}

function latchOfPolicy(policy: OfferedPolicy): Latch | null {
  if (policy.service === "wlbs") return { service: "wlbs", cluster: policy.wlbs.cluster };
  if (policy.service === "mscs") return { service: "mscs", cluster: policy.mscs.cluster };
  if (policy.service === "witness") return { service: "witness", cluster: policy.witness.cluster };
  return null;
}
