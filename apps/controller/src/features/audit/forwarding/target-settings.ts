/** The settings of an audit target: defaults, checks, and what the audit log records of them. */
import type { AuditTargetInput } from "@bulkhead/api";
import { targetTypeOf, targetTypeProblem } from "@bulkhead/core/audit";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import type { AuditTargetRow } from "@bulkhead/db";
import { clientCertificateProblem, describeCertificate } from "./client-certificate.ts";

/** Settings that the request omits keep their values. */
export function completedTarget(input: AuditTargetInput, before: AuditTargetRow | undefined): AuditTargetRow {
  const {
    url,
    type = before?.type ?? targetTypeOf(url),
    format = before?.format ?? "ndjson",
    authority = before?.authority ?? null,
    token = before?.token ?? null,
    clientCertificate = before?.clientCertificate ?? null,
    after: sentSeq = before?.sentSeq ?? 0,
  } = input;
  const resendAfter = input.after === undefined ? (before?.resendAfter ?? null) : null;
  return { url, type, format, authority, token, clientCertificate, sentSeq, resendAfter };
}

export function refuseTarget({ url, type, clientCertificate }: AuditTargetRow): Refusal[] {
  const problems = [
    targetTypeProblem(url, type),
    clientCertificate && clientCertificateProblem(clientCertificate),
  ];
  return problems
    .filter((problem) => problem !== null)
    .map((problem) =>
      createRefusal("B-audit-target", [], {
        reason: "Otherwise the audit log could not reach the target.",
        ...problem,
      }),
    );
}

/** Records only whether the token and the CA changed, never their values. */
export function targetDetail(row: AuditTargetRow, before: AuditTargetRow | undefined): object {
  const { type, format, sentSeq, token, authority, clientCertificate } = row;
  const word = (now: string | null, old?: string | null) => now && (now === old ? "set" : "a new one");
  return {
    type,
    format,
    after: sentSeq,
    token: word(token, before?.token),
    authority: word(authority, before?.authority),
    clientCertificate: clientCertificate && describeCertificate(clientCertificate.certificate).fingerprint,
  };
}
