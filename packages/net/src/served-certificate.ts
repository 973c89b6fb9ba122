/** Describes the certificate that a server has presented in a handshake. */
import type { DetailedPeerCertificate, TLSSocket } from "node:tls";
import type { ServedCertificate } from "@bulkhead/core/fleet";

const chainMax = 10;

/** Null without a certificate. The socket must use the CAs that Node.js bundles, which are the same on every host. */
export function servedCertificate(socket: TLSSocket, serverName: string | null): ServedCertificate | null {
  const leaf = socket.getPeerCertificate(true);
  const [issuedAt, expiresAt] = [Date.parse(leaf.valid_from), Date.parse(leaf.valid_to)];
  if (Number.isNaN(issuedAt + expiresAt)) return null;
  // Node.js quotes a name with special characters, which no client would match.
  const names = [...(leaf.subjectaltname ?? "").matchAll(/(?:^|, )DNS:([\w*.-]{1,253})(?=, |$)/g)];
  return {
    serverName: serverName?.toLowerCase() ?? null,
    names: [...new Set(names.map(([, name = ""]) => name.toLowerCase()))].sort().slice(0, 250),
    authority: Object.values(lastOf(leaf).issuer ?? {})
      .join(", ")
      .slice(0, 200),
    isSelfSigned: JSON.stringify(leaf.issuer) === JSON.stringify(leaf.subject),
    // The name is checked only after the chain has passed.
    isPublic: socket.authorized || String(socket.authorizationError) === "ERR_TLS_CERT_ALTNAME_INVALID",
    issuedAt: Math.max(0, issuedAt),
    expiresAt: Math.max(0, expiresAt),
  };
}

/** A root is its own issuer. */
function lastOf(leaf: DetailedPeerCertificate): DetailedPeerCertificate {
  let last = leaf;
  for (let depth = 0; depth < chainMax && last.issuerCertificate; depth++) last = last.issuerCertificate;
  return last;
}
