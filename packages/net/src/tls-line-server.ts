/** A TLS server that answers one line per connection, to clients with a certificate from its own CA. */
import { once } from "node:events";
import { createServer, type TLSSocket } from "node:tls";

const timeoutMs = 5000;
const maxLineLength = 1024;

export interface LineServerOptions {
  port: number;
  /** PEM: the server's certificate, its key and the CA certificate. */
  keys: Buffer;
  /** The names in the certificates that may connect. */
  clients: readonly string[];
  /** Null ends the connection without an answer. */
  respond(client: string, line: string): string | null;
}

/** Resolves once it listens. */
export async function serveTlsLines(options: LineServerOptions): Promise<void> {
  const { port, keys } = options;
  const tls = { cert: keys, key: keys, ca: keys, requestCert: true, rejectUnauthorized: true };
  const server = createServer({ ...tls, handshakeTimeout: timeoutMs }, (socket) => serve(socket, options));
  server.on("tlsClientError", (_, socket) => socket.destroy());
  await once(server.listen(port), "listening");
}

function serve(socket: TLSSocket, options: LineServerOptions): void {
  socket.on("error", () => socket.destroy());
  socket.setTimeout(timeoutMs, () => socket.destroy());
  const client = options.clients.find((name) => name === socket.getPeerCertificate().subject.CN);
  if (client === undefined) {
    socket.destroy();
    return;
  }
  let received = "";
  socket.setEncoding("latin1").on("data", (chunk: string) => {
    received += chunk;
    const end = received.indexOf("\n");
    if (received.length > maxLineLength) socket.destroy();
    if (end < 0 || !socket.writable) return;
    const answer = options.respond(client, received.slice(0, end));
    socket.end(answer === null ? "" : `${answer}\n`);
  });
}
