/** Connects to the other tier's services as a client, or to this host's own for its certificate, when the controller asks. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { TLSSocket } from "node:tls";
import { errorText, type ServedCertificate, type Wall } from "@bulkhead/core/fleet";
import type { CheckResult, OutsideCheck } from "@bulkhead/core/outside";
import { type CheckOutcome, type CheckTarget, checkHttp } from "@bulkhead/net";
import { checkQuietly, sourceAddressFor } from "@bulkhead/net/client-checks";
import { servedCertificate } from "@bulkhead/net/served-certificate";
import { type CommandResult, parseOutsideChecks } from "@bulkhead/protocol";

export interface Observer {
  /** From the node's signed policy. No other address is ever connected to, except `ownVips`. */
  wall: Wall | null;
  /** The virtual IPs of a front host's own cluster. It connects to one only while it has that address itself. */
  ownVips: readonly string[];
  passwordDirectory: string;
  monotonicMs(): number;
}

/** Errors of this machine, which say nothing about the service. */
const localErrors: readonly string[] = [
  "EADDRINUSE",
  "EADDRNOTAVAIL",
  "EMFILE",
  "ENFILE",
  "ENOBUFS",
  "ENOMEM",
  "EPERM",
  "EACCES",
];

export async function runOutsideChecks(text: string, observer: Observer): Promise<CommandResult> {
  const checks = parseOutsideChecks(text);
  if (!checks.ok) return { code: "bad-params", message: checks.problem };
  const { vips = [], mscsAddresses = [] } = observer.wall ?? {};
  const allowed = new Set([...vips, ...mscsAddresses].map(({ address }) => address));
  const sources = new Map<string, Promise<string | null>>();
  const results = checks.value.map(async (check): Promise<CheckResult> => {
    const { address } = check;
    if (!allowed.has(address) && !observer.ownVips.includes(address))
      return skipped("the address is not in this node's policy");
    if (!sources.has(address)) sources.set(address, sourceAddressFor(address));
    const source = await sources.get(address);
    if (!allowed.has(address) && source !== address)
      return skipped("this host does not have the address now");
    return source ? await run(check, source, observer) : skipped("no route to the address");
  });
  return { code: "ok", message: "", data: await Promise.all(results) };
}

function skipped(text: string): CheckResult {
  return { outcome: "skipped", text, source: null, ms: 0, isConnected: false };
}

async function run(check: OutsideCheck, source: string, observer: Observer): Promise<CheckResult> {
  const { address, port, sourcePort: localPort, timeoutMs, request } = check;
  const startedAt = observer.monotonicMs();
  const seen = {
    connectedAt: null as number | null,
    localError: null as string | null,
    served: null as ServedCertificate | null,
  };
  const target: CheckTarget = {
    address,
    port,
    localAddress: source,
    localPort,
    timeoutMs,
    onSocket(socket) {
      socket.once("connect", () => (seen.connectedAt = observer.monotonicMs()));
      // Only a connection to one of the machine's own addresses has that address as its source.
      if (source === address && socket instanceof TLSSocket && request.kind === "http")
        socket.once("secureConnect", () => {
          seen.served = servedCertificate(socket, request.tls?.serverName ?? null);
        });
      socket.once("error", ({ code = "" }: NodeJS.ErrnoException) => {
        if (localErrors.includes(code)) seen.localError = code;
      });
    },
  };
  const outcome = await send(target, request, observer);
  const { ok, text, refused, isUnasked, isTimeout = false, isGatewayError: _, ...more } = outcome;
  const endedAt = observer.monotonicMs();
  if (isUnasked || seen.localError)
    return skipped(isUnasked ? text : `cannot open a connection (${seen.localError})`);
  // On a stalled machine, the timer can fire before the response is read.
  if (!ok && endedAt - startedAt > timeoutMs + 500) return skipped("the observer was too busy");
  const ms = (request.kind === "tcp" ? (seen.connectedAt ?? endedAt) : endedAt) - startedAt;
  return {
    outcome: ok ? "passed" : refused ? "refused" : "failed",
    text: text.slice(0, 300),
    source,
    ms: Math.round(ms * 10) / 10,
    isConnected: seen.connectedAt !== null,
    ...(!ok && { isTimeout }),
    ...more,
    ...(seen.served && { served: seen.served }),
  };
}

async function send(
  target: CheckTarget,
  request: OutsideCheck["request"],
  { passwordDirectory }: Observer,
): Promise<CheckOutcome> {
  if (request.kind === "tcp") return checkQuietly(target);
  if (request.kind === "http") {
    const outcome = await checkHttp(target, request);
    // The admin of the checked cluster may have no role on this node, and must not learn which files it has.
    return outcome.isUnasked
      ? { ...outcome, text: "authority is not a readable PEM file of at most 2 MB" }
      : outcome;
  }
  const { user, database, passwordFile } = request;
  try {
    const text = passwordFile === null ? "" : await readFile(join(passwordDirectory, passwordFile), "utf8");
    const [password = ""] = text.replace(/^\uFEFF/, "").split(/\r?\n/);
    // Few nodes need the client library.
    const { checkPostgresql } = await import("@bulkhead/net/postgresql-check");
    return await checkPostgresql(target, { user, database, password });
  } catch (error) {
    return {
      ok: false,
      text: `cannot read the password: ${errorText(error)}`,
      refused: false,
      isUnasked: true,
    };
  }
}
