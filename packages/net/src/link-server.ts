/**
 * The controller's end of the link. Accepts WebSocket upgrades on one path from any number of HTTP servers. Peers
 * are authenticated by the first messages, not here.
 */
import type { Server as HttpServer, IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { WebSocket, WebSocketServer } from "ws";
import { closeReason, frameText, IdleTimeout } from "./link-socket.ts";
import {
  closeCodes,
  defaultLinkTiming,
  type LinkConnection,
  type LinkServer,
  type LinkServerOptions,
  maxFrameBytes,
} from "./link-types.ts";

/** A peer with more unsent data than this is not reading, and buffering more would only waste memory. */
const unsentBytesMax = 4 * maxFrameBytes;

/** Creates the server. It does nothing until `attach` or `handleUpgrade` is called. */
export function createLinkServer(options: LinkServerOptions): LinkServer {
  return new UpgradeServer(options);
}

type UpgradeListener = (request: IncomingMessage, socket: Duplex, head: Buffer) => void;

class UpgradeServer implements LinkServer {
  readonly #options: LinkServerOptions;
  readonly #sockets = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: maxFrameBytes,
  });
  readonly #attached = new Map<HttpServer, UpgradeListener>();
  readonly #silence: IdleTimeout;

  constructor(options: LinkServerOptions) {
    this.#options = options;
    this.#silence = new IdleTimeout({ ...defaultLinkTiming, ...options.timing });
  }

  get connectionCount(): number {
    return this.#sockets.clients.size;
  }

  attach(server: HttpServer): void {
    const listener: UpgradeListener = (request, socket, head) => {
      this.handleUpgrade(request, socket, head);
    };
    this.#attached.set(server, listener);
    server.on("upgrade", listener);
  }

  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean {
    if ((request.url ?? "").split("?")[0] !== this.#options.path) return false;
    if (this.connectionCount >= (this.#options.connectionsMax ?? 1024)) {
      // After an upgrade request, the HTTP server no longer handles the socket's errors.
      socket.on("error", () => socket.destroy());
      socket.end("HTTP/1.1 503 Service Unavailable\r\nRetry-After: 5\r\nConnection: close\r\n\r\n");
      return true;
    }
    this.#sockets.handleUpgrade(request, socket, head, (accepted) => {
      this.#silence.add(accepted);
      const { onConnection, clientOf } = this.#options;
      onConnection(connectionOf(accepted, clientOf?.(request) ?? request.socket.remoteAddress ?? ""));
    });
    return true;
  }

  async close(): Promise<void> {
    for (const [server, listener] of this.#attached) server.off("upgrade", listener);
    this.#attached.clear();
    const ends = [...this.#sockets.clients].map(closeWithin(1_000));
    await Promise.all(ends);
    this.#sockets.close();
  }
}

function closeWithin(limitMs: number): (socket: WebSocket) => Promise<void> {
  return (socket) =>
    new Promise((resolve) => {
      const cut = setTimeout(() => socket.terminate(), limitMs);
      socket.once("close", () => {
        clearTimeout(cut);
        resolve();
      });
      socket.close(closeCodes.restart, "controller is restarting");
    });
}

/** Pings are numbered, because the answer to an earlier one does not show that the peer is still there. */
function pinger(socket: WebSocket): LinkConnection["ping"] {
  const waiting = new Map<number, (isAnswered: boolean) => void>();
  let sent = 0;
  const settle = (upTo: number, isAnswered: boolean) => {
    for (const [number, resolve] of waiting)
      if (number <= upTo && waiting.delete(number)) resolve(isAnswered);
  };
  socket.on("pong", (data) => settle(Number(data.toString()), true));
  socket.on("close", () => settle(sent, false));
  return () =>
    new Promise((resolve) => {
      if (socket.readyState !== WebSocket.OPEN) return resolve(false);
      waiting.set(++sent, resolve);
      socket.ping(String(sent));
    });
}

function connectionOf(socket: WebSocket, remoteAddress: string): LinkConnection {
  const connection: LinkConnection = {
    remoteAddress: remoteAddress.replace(/^::ffff:/, ""),
    get isOpen() {
      return socket.readyState === WebSocket.OPEN;
    },
    onFrame: () => undefined,
    onClose: () => undefined,
    send(text) {
      if (socket.readyState !== WebSocket.OPEN) return false;
      if (socket.bufferedAmount > unsentBytesMax) {
        socket.terminate();
        return false;
      }
      socket.send(text);
      return true;
    },
    ping: pinger(socket),
    close(code, reason) {
      socket.close(code, closeReason(reason));
    },
  };
  socket.on("message", (data, isBinary) => {
    const text = frameText(data, isBinary);
    if (text === null) socket.close(1003, "text frames only");
    else connection.onFrame(text);
  });
  // A broken connection emits `error` and then `close`. Only the close handler notifies the caller.
  socket.on("error", () => undefined);
  socket.on("close", (code, reason) => connection.onClose(code, reason.toString()));
  return connection;
}
