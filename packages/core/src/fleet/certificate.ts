/** Decides when a server's certificate needs attention. */

export type { ServedCertificate } from "./schema-parts.ts";

const certificateWarningDays = 21;

export interface ExpiringCertificate {
  /** Epoch milliseconds. */
  expiresAt: number;
  /** It has expired, and clients verify it. Those of a self-signed certificate usually don't. */
  isRejected: boolean;
}

/** How a host's certificate differs from those of the other hosts. */
export type CertificateDifference = { node: string } & (
  | { kind: "self-signed" }
  | { kind: "not-renewed"; expiresAt: number }
  | { kind: "untrusted" | "other-authority"; authority: string }
  | { kind: "missing-names"; names: string[] }
);

/** Null while the certificate is valid for long enough. */
export function expiringCertificate(
  { expiresAt, isSelfSigned }: { expiresAt: number; isSelfSigned: boolean },
  now: number,
): ExpiringCertificate | null {
  if (!(expiresAt - now <= certificateWarningDays * 86_400_000)) return null;
  return { expiresAt: Math.max(0, expiresAt), isRejected: expiresAt < now && !isSelfSigned };
}
