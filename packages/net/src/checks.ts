/**
 * TCP and HTTP checks of a service. Neither ever rejects: any error is returned as a failed
 * check.
 */

import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { type RequestOptions, request as requestTls } from "node:https";
import { connect, type Socket } from "node:net";
import { createSecureContext, getCACertificates, type SecureContext, TLSSocket } from "node:tls";
import {
  type ExpiringCertificate,
  errorText,
  expiringCertificate,
  type HttpExpectation,
} from "@bulkhead/core/fleet";
import { type AuthorityFile, readAuthorityFile } from "./authority-file.ts";

export interface CheckTarget {
  address: string;
  port: number;
  /** Source address. With it, a check of a nonlocal address fails instead of reaching another machine. */
  localAddress?: string;
  localPort?: number;
  /** Gets each socket that the check opens. */
  onSocket?(socket: Socket): void;
  /** Timeout for the whole check, 50 to 60000. */
  timeoutMs: number;
}

export interface CheckOutcome {
  ok: boolean;
  /** Human-readable result, for example "connection refused" or "status 503". */
  text: string;
  /** Nothing listens on this address, but the service may listen on another. */
  refused: boolean;
  isTimeout?: true;
  /** Status 502 or 504: the web server works, but the application behind it does not. */
  isGatewayError?: true;
  /** The check could not run, for example because its CA file is missing. The service may still be healthy. */
  isUnasked?: true;
  /** The server's certificate, if the check passed and it expires soon. */
  certificate?: ExpiringCertificate;
}

type TlsExpectation = NonNullable<HttpExpectation["tls"]>;

const bodyBytesMax = 64 * 1024;

export function connectOptions({ address: host, port, localAddress, localPort }: CheckTarget) {
  return { host, port, ...(localAddress !== undefined && { localAddress }), ...(localPort && { localPort }) };
}

/** Checks that a TCP connection is accepted, and that the server sends the expected text. */
export function checkTcp(
  target: CheckTarget,
  { send, expect }: { send?: string; expect?: string } = {},
): Promise<CheckOutcome> {
  return new Promise((resolve) => {
    const { timeoutMs } = target;
    const socket = connect(connectOptions(target)).setEncoding("utf8");
    let response = "";
    const done = (outcome: CheckOutcome): void => {
      clearTimeout(limit);
      socket.destroy();
      resolve(outcome);
    };
    const unexpected = (): CheckOutcome =>
      failed(
        `expected ${JSON.stringify(expect)}, but got ${response === "" ? "no response" : JSON.stringify(response.slice(0, 100).trim())}`,
      );
    const limit = setTimeout(
      () => done(response === "" ? timedOut(timeoutMs) : { ...unexpected(), isTimeout: true }),
      timeoutMs,
    );
    socket.on("error", (error) => done(failureOf(error, timeoutMs)));
    socket.on("connect", () => {
      if (expect === undefined) done({ ok: true, text: "connection accepted", refused: false });
      else if (send !== undefined) socket.write(send);
    });
    socket.on("data", (piece: string) => {
      response += piece;
      if (response.includes(expect ?? "")) done({ ok: true, text: "expected response", refused: false });
      else if (response.length > bodyBytesMax) done(unexpected());
    });
    socket.on("end", () => done(unexpected()));
  });
}

/** Checks that a GET request gets the expected response. Redirects are not followed. */
export async function checkHttp(target: CheckTarget, expected: HttpExpectation): Promise<CheckOutcome> {
  const authority = await authorityOf(expected.tls);
  if (authority !== null && "why" in authority) return { ...failed(authority.why), isUnasked: true };
  const asked = { request: null as ClientRequest | null, isTimedOut: false };
  // `AbortSignal.timeout` would also fire after every check that has passed.
  const limit = setTimeout(() => {
    asked.isTimedOut = true;
    asked.request?.destroy(new Error("timed out"));
  }, target.timeoutMs);
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      asked.request = get(target, expected, authority).on("response", resolve).on("error", reject).end();
    });
    const status = response.statusCode ?? 0;
    if (status < expected.statusMin || status > expected.statusMax) {
      response.destroy();
      return {
        ...failed(`status ${status}, expected ${expected.statusMin}-${expected.statusMax}`),
        ...((status === 502 || status === 504) && { isGatewayError: true }),
      };
    }
    const certificate = certificateOf(response.socket);
    const isFound = await contains(response, expected.bodyContains);
    return isFound
      ? { ok: true, text: `status ${status}`, refused: false, ...(certificate && { certificate }) }
      : failed(`status ${status}, but the response does not contain "${expected.bodyContains}"`);
  } catch (error) {
    if (asked.isTimedOut) return timedOut(target.timeoutMs);
    const mistake = schemeMismatch(error, expected.tls !== undefined);
    return mistake === null ? failureOf(error, target.timeoutMs) : failed(mistake);
  } finally {
    clearTimeout(limit);
  }
}

function certificateOf(socket: Socket): ExpiringCertificate | null {
  const certificate = socket instanceof TLSSocket ? socket.getPeerX509Certificate() : undefined;
  if (!certificate) return null;
  const { validTo, issuer, subject } = certificate;
  return expiringCertificate(
    { expiresAt: Date.parse(validTo), isSelfSigned: issuer === subject },
    Date.now(),
  );
}

type Authority = { ca: string };

/** Null if no file is set. */
async function authorityOf(tls: TlsExpectation | undefined): Promise<AuthorityFile | null> {
  return tls === undefined || typeof tls.authority === "string"
    ? null
    : await readAuthorityFile(tls.authority.file);
}

function get(target: CheckTarget, expected: HttpExpectation, authority: Authority | null): ClientRequest {
  const { address: host, port } = target;
  const headers = {
    host: expected.host ?? (host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`),
    connection: "close",
    "user-agent": "bulkhead-probe",
  };
  const options = { ...connectOptions(target), path: expected.path, headers, agent: false as const };
  const asked =
    expected.tls === undefined
      ? request(options)
      : requestTls({ ...options, ...tlsOf(expected.tls, authority) });
  return asked.on("socket", (socket) => target.onSocket?.(socket));
}

/** An empty server name keeps Node.js from deriving one from the Host header. */
function tlsOf({ serverName, authority }: TlsExpectation, own: Authority | null): RequestOptions {
  const servername = serverName ?? "";
  if (authority === "any") return { servername, rejectUnauthorized: false };
  return { servername, rejectUnauthorized: true, ...(own ?? { secureContext: systemStore() }) };
}

let store: SecureContext | undefined;

/** By default Node.js trusts only its bundled CAs, not those added by the admin. Cached: there are hundreds. */
function systemStore(): SecureContext {
  store ??= createSecureContext({ ca: getCACertificates("system") });
  return store;
}

async function contains(response: IncomingMessage, wanted: string | null): Promise<boolean> {
  let text = "";
  if (wanted !== null) {
    response.setEncoding("utf8");
    for await (const piece of response) {
      text += piece as string;
      if (text.includes(wanted) || text.length > bodyBytesMax) break;
    }
  }
  response.destroy();
  return wanted === null || text.includes(wanted);
}

export function timedOut(timeoutMs: number): CheckOutcome {
  return { ...failed(`no response within ${timeoutMs} ms`), isTimeout: true };
}

function failed(text: string): CheckOutcome {
  return { ok: false, text, refused: false };
}

const errorMessages: Record<string, string> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "connection reset",
  EHOSTUNREACH: "host unreachable",
  ENETUNREACH: "network unreachable",
  EADDRNOTAVAIL: "the address is not configured on this host",
  CERT_HAS_EXPIRED: "its certificate has expired",
  DEPTH_ZERO_SELF_SIGNED_CERT: "its certificate is self-signed and not trusted by the probe",
  SELF_SIGNED_CERT_IN_CHAIN: "its certificate is signed by a CA that the probe does not trust",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "its certificate is signed by a CA that the probe does not trust",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "its certificate is signed by a CA that the probe does not trust",
};

export function failureOf(error: unknown, timeoutMs: number): CheckOutcome {
  const code = codeOf(error);
  if (code === "ETIMEDOUT") return timedOut(timeoutMs);
  const text = errorMessages[code] ?? errorText(error);
  return { ok: false, text, refused: code === "ECONNREFUSED" };
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}

/** Detects a misconfiguration that looks like an outage: probing an HTTPS service over HTTP, or vice versa. */
function schemeMismatch(error: unknown, isTls: boolean): string | null {
  const code = codeOf(error);
  if (isTls)
    return String(error).includes("wrong version number")
      ? "the service does not use TLS: change https: to http:"
      : null;
  return code === "ECONNRESET" || code.startsWith("HPE_")
    ? "connection closed without an HTTP response; if the service uses HTTPS, change http: to https:"
    : null;
}
