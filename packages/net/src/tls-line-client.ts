/** Asks the server of tls-line-server.ts one question. */
import { connect, createSecureContext, type SecureContext } from "node:tls";

export interface LineRequest {
  host: string;
  port: number;
  /** PEM: the client's certificate, its key and the CA certificate. */
  keys: string;
  /** The name in the server's certificate. */
  server: string;
  line: string;
  timeoutMs: number;
}

/** Parsing the keys costs as much as a handshake. */
let parsed: { keys: string; context: SecureContext } | null = null;

/** Null if there is no answer in time. */
export function askTlsLine({
  host,
  port,
  keys,
  server,
  line,
  timeoutMs,
}: LineRequest): Promise<string | null> {
  if (parsed?.keys !== keys)
    parsed = { keys, context: createSecureContext({ cert: keys, key: keys, ca: keys }) };
  const socket = connect({
    host,
    port,
    secureContext: parsed.context,
    checkServerIdentity: (_, { subject }) =>
      subject.CN === server ? undefined : new Error(`It is not ${server}.`),
  });
  return new Promise((resolve) => {
    const timer = setTimeout(() => socket.destroy(), timeoutMs);
    let received = "";
    socket.setNoDelay().setEncoding("latin1");
    socket.on("secureConnect", () => socket.write(`${line}\n`));
    socket.on("data", (chunk: string) => (received += chunk));
    socket.on("error", () => {});
    socket.on("close", () => {
      clearTimeout(timer);
      resolve(/^(.*)\n/.exec(received)?.[1] ?? null);
    });
  });
}
