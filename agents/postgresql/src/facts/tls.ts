/** Checks a server's TLS files, and identifies their CAs. */

import { createPrivateKey, X509Certificate } from "node:crypto";
import { shellWord } from "@bulkhead/core/fleet";
import type { PostgresFacts } from "@bulkhead/core/mscs";
import { type ServerFile, shortDigest } from "./config-files.ts";

type TlsFacts = Pick<PostgresFacts, "certificate" | "clientAuthorities" | "faults">;

/** A file with more is the distribution's bundle, which differs for a while in every patch run. */
const authoritiesMax = 32;

/** `open` returns the file that a setting names, or null if the setting is empty. */
export async function tlsFacts(
  open: (setting: string) => Promise<ServerFile | null>,
  nowMs: number,
): Promise<TlsFacts> {
  const files = await Promise.all(
    ["cert", "key", "ca", "crl", "dh_params"].map((kind) => open(`ssl_${kind}_file`)),
  );
  const [cert, key, ca] = files;
  const faults = files.flatMap((file) =>
    file?.text === null && !file.isHidden
      ? [
          {
            text: `The TLS file ${file.path} is missing or unreadable`,
            fix: "Install it, readable by the user postgres",
          },
        ]
      : [],
  );
  if (key?.text && key.mode & (key.uid === 0 ? 0o037 : 0o077))
    faults.push({
      text: `PostgreSQL rejects the TLS key ${key.path}, because other users have access to it`,
      fix: `Run: chmod ${shellWord(key.uid === 0 ? 640 : 600)} ${shellWord(key.path)}`,
    });
  const chain = certificatesIn(cert?.text);
  const flaw = typeof cert?.text === "string" ? flawOf(chain[0], key?.text, nowMs) : null;
  if (flaw !== null)
    faults.push({
      text: `The TLS certificate ${cert?.path} ${flaw}`,
      fix: "Replace it, and reload PostgreSQL",
    });
  const [leaf] = chain;
  const trusted = certificatesIn(ca?.text);
  return {
    faults,
    certificate: leaf
      ? {
          issuer: (leaf.issuer ?? "").replaceAll("\n", ", ").slice(0, 200),
          // Debian generates such a certificate on every machine.
          authorities: cert?.path.endsWith("/ssl-cert-snakeoil.pem")
            ? ["snakeoil"]
            : chain.slice(0, authoritiesMax).map(issuerId),
          isSelfSigned: leaf.issuer === leaf.subject,
        }
      : null,
    clientAuthorities:
      ca?.text === null || trusted.length > authoritiesMax
        ? null
        : trusted.map(({ publicKey }) =>
            shortDigest(publicKey.export({ type: "spki", format: "pem" }).toString()),
          ),
  };
}

function certificatesIn(text: string | null | undefined): X509Certificate[] {
  try {
    return (text?.match(/-----BEGIN [A-Z ]*CERTIFICATE-----[^-]+-----END [A-Z ]+-----/g) ?? []).map(
      (pem) => new X509Certificate(pem),
    );
  } catch {
    return [];
  }
}

function flawOf(
  leaf: X509Certificate | undefined,
  key: string | null | undefined,
  nowMs: number,
): string | null {
  if (leaf === undefined) return "is not in PEM format";
  if (leaf.validToDate.getTime() < nowMs) return `expired on ${leaf.validToDate.toISOString().slice(0, 10)}`;
  if (typeof key !== "string" || key.includes("ENCRYPTED")) return null;
  try {
    return leaf.checkPrivateKey(createPrivateKey(key)) ? null : "does not match its key";
  } catch {
    return "has an invalid key file";
  }
}

/** Two CAs can have the same name, so this adds the authority key identifier (OID 2.5.29.35), which Node does not expose. */
function issuerId({ issuer, raw }: X509Certificate): string {
  const [, keyId = ""] = /0603551d2304(?:81)?..30(?:81)?..8014(.{40})/.exec(raw.toString("hex")) ?? [];
  return `${shortDigest(issuer ?? "")}:${keyId}`;
}
