/** The certificate that the controller presents to an audit target. */
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import type { ClientCertificateView } from "@bulkhead/api";
import type { ClientCertificate } from "@bulkhead/core/audit";
import { errorText, type RefusalText } from "@bulkhead/core/fleet";

export function describeCertificate(pem: string): ClientCertificateView {
  const { subject, subjectAltName, fingerprint, validToDate } = new X509Certificate(pem);
  return {
    // Node leaves the subject undefined if it is empty.
    subject: subject?.replaceAll("\n", ", ") ?? subjectAltName ?? "",
    fingerprint: `SHA1:${fingerprint}`,
    expiresAt: validToDate.getTime(),
  };
}

/** Returns the reason why the certificate can't be used, or null. */
export function clientCertificateProblem({
  certificate,
  key,
}: ClientCertificate): Pick<RefusalText, "message" | "fix"> | null {
  let parsed: X509Certificate;
  let privateKey: KeyObject;
  try {
    parsed = new X509Certificate(certificate);
  } catch {
    return { message: "The client certificate can't be read", fix: "Provide a certificate in PEM format." };
  }
  try {
    privateKey = createPrivateKey(key);
  } catch {
    return key.includes("ENCRYPTED")
      ? { message: "The client key has a passphrase", fix: "Remove it: openssl pkey -in KEY -out NEW-KEY" }
      : {
          message: "The client key is missing or can't be read",
          fix: "Provide a private key in PEM format.",
        };
  }
  if (!parsed.checkPrivateKey(privateKey))
    return {
      message: "The client key doesn't match the client certificate",
      fix: "Provide the key that the certificate was issued for.",
    };
  try {
    createSecureContext({ cert: certificate, key });
    return null;
  } catch (error) {
    return {
      message: `The client certificate can't be used for TLS (${errorText(error)})`,
      fix: "Issue a new one, with an ECDSA key or an RSA key of at least 2048 bits.",
    };
  }
}
