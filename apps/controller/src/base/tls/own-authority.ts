/**
 * The built-in certificate authority in DIR/secrets/tls, for installations without a certificate. Machines get the CA with the install
 * script, whose command pins the server's key. That key is therefore kept when the certificate is renewed.
 */
// The x509 library uses decorators, which need this polyfill loaded first.
import "reflect-metadata";
import { webcrypto, X509Certificate } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { isIP } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import * as x509 from "@peculiar/x509";
import { readIfPresent, readOrCreate, writeSecret } from "../secret-files.ts";
import type { ServedCertificate } from "./certificate.ts";

const algorithm = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const dayMs = 24 * 3600 * 1000;
const authorityDays = 3650;
const serverDays = 90;
/** A certificate is renewed when it has fewer days left than this. */
const renewDays = 30;

export interface OwnAuthorityOptions {
  secretsDir: string;
  publicUrl: string | null;
  now: number;
}

/** Creates missing keys and certificates, and renews a certificate that expires soon or lacks one of this machine's names. */
export async function ownCertificate({
  secretsDir,
  publicUrl,
  now,
}: OwnAuthorityOptions): Promise<ServedCertificate> {
  const directory = join(secretsDir, "tls");
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const kept = (name: string, make: () => Promise<string>) => readOrCreate(join(directory, name), make);
  const authorityKey = await keysOf(await kept("authority.key", newKey));
  const authority = await kept("authority.crt", () => selfSigned(authorityKey, now));
  const key = await kept("server.key", newKey);
  const names = namesOfMachine(publicUrl);
  const present = await readIfPresent(join(directory, "server.crt"));
  if (present !== null && isStillValid(present, names, now))
    return { certificate: present + authority, key, authority };
  const certificate = await signed({ authority, authorityKey, keys: await keysOf(key), names, now });
  await writeSecret(join(directory, "server.crt"), certificate);
  return { certificate: certificate + authority, key, authority };
}

/** The names and addresses by which clients can reach this machine. */
function namesOfMachine(publicUrl: string | null): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((cards = []) =>
    cards.map(({ address }) => address).filter((address) => !address.startsWith("fe80:")),
  );
  const known = publicUrl === null ? [] : [new URL(publicUrl).hostname.replace(/^\[(.*)\]$/, "$1")];
  return [...new Set([...known, hostname(), "localhost", "127.0.0.1", ...addresses])];
}

function isStillValid(text: string, names: readonly string[], now: number): boolean {
  try {
    const certificate = new X509Certificate(text);
    const covers = (name: string) =>
      (isIP(name) === 0 ? certificate.checkHost(name) : certificate.checkIP(name)) !== undefined;
    return certificate.validToDate.getTime() - now > renewDays * dayMs && names.every(covers);
  } catch {
    return false;
  }
}

async function selfSigned(keys: webcrypto.CryptoKeyPair, now: number): Promise<string> {
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: [{ CN: [`Bulkhead on ${hostname()}`.slice(0, 64)] }],
    ...lifetime(now, authorityDays),
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return `${certificate.toString("pem")}\n`;
}

interface SigningRequest {
  authority: string;
  authorityKey: webcrypto.CryptoKeyPair;
  keys: webcrypto.CryptoKeyPair;
  names: readonly string[];
  now: number;
}

async function signed({ authority, authorityKey, keys, names, now }: SigningRequest): Promise<string> {
  const issuer = new x509.X509Certificate(authority);
  const certificate = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: [{ CN: [(names[0] ?? "").slice(0, 64)] }],
    issuer: issuer.subjectName.toJSON(),
    ...lifetime(now, serverDays),
    signingAlgorithm: algorithm,
    publicKey: keys.publicKey,
    signingKey: authorityKey.privateKey,
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension(
        names.map((value) => ({ type: isIP(value) === 0 ? "dns" : "ip", value })),
      ),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return `${certificate.toString("pem")}\n`;
}

/** Backdated by a day, to tolerate clock skew. */
function lifetime(now: number, days: number): { notBefore: Date; notAfter: Date } {
  return { notBefore: new Date(now - dayMs), notAfter: new Date(now + days * dayMs) };
}

async function newKey(): Promise<string> {
  const { privateKey } = await webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
  const bytes = await webcrypto.subtle.exportKey("pkcs8", privateKey);
  return `${x509.PemConverter.encode(bytes, "PRIVATE KEY")}\n`;
}

async function keysOf(text: string): Promise<webcrypto.CryptoKeyPair> {
  const [bytes] = x509.PemConverter.decode(text);
  if (bytes === undefined)
    throw new Error("A key in secrets/tls is damaged. Restore the directory from a backup.");
  const privateKey = await webcrypto.subtle.importKey("pkcs8", bytes, algorithm, true, ["sign"]);
  const { d: _secret, key_ops: _uses, ...open } = await webcrypto.subtle.exportKey("jwk", privateKey);
  const publicKey = await webcrypto.subtle.importKey("jwk", open, algorithm, true, ["verify"]);
  return { privateKey, publicKey };
}

/** Positive and 64 bits long. */
export function serialNumber(): string {
  const bytes = webcrypto.getRandomValues(new Uint8Array(8));
  bytes[0] = (bytes[0] ?? 0) & 0x7f || 1;
  return Buffer.from(bytes).toString("hex");
}
