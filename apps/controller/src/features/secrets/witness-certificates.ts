/**
 * Certificates for mutual authentication between pairs and witnesses: one CA per fleet, and one certificate per pair and per witness.
 * Corosync dictates the names: "Qnetd Server" for the witness, and the cluster name for a pair. Backups have a second CA, and
 * one certificate per machine. Replicated databases have a third, and one certificate per pair.
 */
// The x509 library uses decorators, which need this polyfill loaded first.
import "reflect-metadata";
import { webcrypto } from "node:crypto";
import * as x509 from "@peculiar/x509";
import { serialNumber } from "../../base/tls/own-authority.ts";

/** PEM; the key is PKCS #8. */
export interface KeyedCertificate {
  cert: string;
  key: string;
}

type Validity = Record<"notBefore" | "notAfter", Date>;

/** Without `validity`, a certificate has the usual lifetime from `now`. */
interface Term {
  now: number;
  validity: Validity | undefined;
}

export interface Subject {
  name: string;
  hostNames?: readonly string[];
  addresses?: readonly string[];
}

/** No clock, and no absence of the controller, makes such a certificate invalid. The end means "never" (RFC 5280, 4.1.2.5). */
export const forever: Validity = { notBefore: new Date(0), notAfter: new Date("9999-12-31T23:59:59Z") };

const lifetimeYears = 10;
/** A certificate with less time left than this is renewed with the next deployment. */
const renewMs = 365 * 24 * 3600 * 1000;
/** Certificates are backdated to tolerate clock skew. */
const slackMs = 24 * 3600 * 1000;
/** RSA 2048, as in Corosync's own scripts, which every NSS version supports. */
const algorithm = {
  name: "RSASSA-PKCS1-v1_5",
  hash: "SHA-256",
  publicExponent: new Uint8Array([1, 0, 1]),
  modulusLength: 2048,
};

/** A renewed CA keeps the key and name of the `former` one, so that nodes with either of them trust each other. */
export async function makeAuthority(
  name: string,
  { now, validity = lifetime(now) }: Term,
  former?: KeyedCertificate,
): Promise<KeyedCertificate> {
  const keys = former ? await keysOf(former) : await makeKeys();
  const cert = await x509.X509CertificateGenerator.createSelfSigned({
    serialNumber: serialNumber(),
    name: [{ CN: [name] }],
    ...validity,
    signingAlgorithm: algorithm,
    keys,
    extensions: [
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
    ],
  });
  return { cert: cert.toString("pem"), key: await keyText(keys.privateKey) };
}

/** `name` becomes the subject's common name. With `addresses`, a client can also verify that it has reached that machine. */
export async function makeCertificate(
  authority: KeyedCertificate,
  { name, hostNames = [], addresses }: Subject,
  { now, validity }: Term,
): Promise<KeyedCertificate> {
  const keys = await makeKeys();
  const issuer = new x509.X509Certificate(authority.cert);
  const cert = await x509.X509CertificateGenerator.create({
    serialNumber: serialNumber(),
    subject: [{ CN: [name] }],
    issuer: issuer.subjectName.toJSON(),
    ...(validity ?? lifetime(now, issuer.notAfter)),
    signingAlgorithm: algorithm,
    publicKey: keys.publicKey,
    signingKey: await readKey(authority.key),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(
        x509.KeyUsageFlags.digitalSignature | x509.KeyUsageFlags.keyEncipherment,
        true,
      ),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
      ...(addresses ? [alternativeNames([name, ...hostNames], addresses)] : []),
    ],
  });
  return { cert: cert.toString("pem"), key: await keyText(keys.privateKey) };
}

/** Older versions of pgBackRest and libpq compare even an address only with the DNS names. */
function alternativeNames(names: readonly string[], addresses: readonly string[]): x509.Extension {
  return new x509.SubjectAlternativeNameExtension([
    ...[...names, ...addresses].map((value) => ({ type: "dns", value }) as const),
    ...addresses.map((value) => ({ type: "ip", value }) as const),
  ]);
}

/** True if the certificate expires soon or cannot be parsed. */
export function expiresSoon(certificate: KeyedCertificate, now: number): boolean {
  return (expiryOf(certificate) ?? 0) - now < renewMs;
}

/** Null if the certificate cannot be parsed. */
export function expiryOf({ cert }: KeyedCertificate): number | null {
  try {
    return new x509.X509Certificate(cert).notAfter.getTime();
  } catch {
    return null;
  }
}

/** A certificate never outlives its CA. */
function lifetime(now: number, limit?: Date): Validity {
  const end = new Date(now);
  end.setUTCFullYear(end.getUTCFullYear() + lifetimeYears);
  return {
    notBefore: new Date(now - slackMs),
    notAfter: limit !== undefined && limit < end ? limit : end,
  };
}

function makeKeys(): Promise<webcrypto.CryptoKeyPair> {
  return webcrypto.subtle.generateKey(algorithm, true, ["sign", "verify"]);
}

async function keysOf({ cert, key }: KeyedCertificate): Promise<webcrypto.CryptoKeyPair> {
  const publicKey = await webcrypto.subtle.importKey(
    "spki",
    new x509.X509Certificate(cert).publicKey.rawData,
    algorithm,
    true,
    ["verify"],
  );
  return { publicKey, privateKey: await readKey(key) };
}

async function keyText(key: webcrypto.CryptoKey): Promise<string> {
  return x509.PemConverter.encode(await webcrypto.subtle.exportKey("pkcs8", key), "PRIVATE KEY");
}

function readKey(text: string): Promise<webcrypto.CryptoKey> {
  const [bytes] = x509.PemConverter.decode(text);
  if (bytes === undefined) throw new Error("The key of the witness authority is damaged");
  return webcrypto.subtle.importKey("pkcs8", bytes, algorithm, true, ["sign"]);
}
