/**
 * The public interfaces of both ends of the agent link, implemented in `link-client.ts` and `link-server.ts`. A link
 * carries text frames, whose content is defined by `@bulkhead/protocol`.
 */
import type { Server as HttpServer, IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import type { Environment } from "./proxy.ts";

/** Either end closes the link with code 1009 on a larger frame. */
export const maxFrameBytes = 1024 * 1024;

/** WebSocket close codes used by both ends. 4000-4999 are available to applications (RFC 6455, 7.4.2). */
export const closeCodes = {
  goingAway: 1001,
  policy: 1008,
  tooBig: 1009,
  restart: 1012,
  tryLater: 1013,
} as const;

export interface LinkClientOptions {
  /** One or more `ws://` or `wss://` URLs including the path, tried in order. */
  urls: readonly string[];
  /** Provides the HTTP proxy settings (see `proxyOf`). Omit to connect directly. */
  environment?: Environment;
  /** Called when the WebSocket opens. The server sends the first message, a challenge. */
  onOpen(): void;
  onFrame(text: string): void;
  /**
   * Called once for each closed connection and each failed attempt; the client reconnects automatically. `code` is
   * the WebSocket close code, if the connection had been open.
   */
  onClose(reason: string, code?: number): void;
  /** Connect to this Unix socket instead of TCP. The URL's path and host are still sent. */
  socketPath?: string;
  /** Additional trusted CA certificates (PEM) for `wss:`. */
  authorities?: readonly string[];
  timing?: Partial<LinkTiming>;
  /** Test override that returns a number in [0, 1). */
  random?: () => number;
}

/** See `defaultLinkTiming` for the defaults. */
export interface LinkTiming {
  /** The initial reconnect delay. It doubles up to the maximum, with jitter. */
  backoffMs: number;
  backoffMsMax: number;
  /** A connection that stays open this long resets the reconnect delay to `backoffMs`. */
  stableMs: number;
  handshakeMs: number;
  pingPeriodMs: number;
  /** A link with no frame, ping or pong for this long is considered dead and is closed. */
  silenceMsMax: number;
}

export const defaultLinkTiming: LinkTiming = {
  backoffMs: 250,
  backoffMsMax: 10_000,
  stableMs: 5_000,
  handshakeMs: 5_000,
  pingPeriodMs: 5_000,
  silenceMsMax: 15_000,
};

export interface LinkClient {
  /** Returns false, and discards the frame, if the link is not open. */
  send(text: string): boolean;
  readonly isOpen: boolean;
  /** The URL currently in use or being tried. */
  readonly url: string;
  /** The local address of the current or last connection. Empty before the first, and for a Unix socket. */
  readonly localAddress: string;
  /** Sets the URLs for subsequent attempts, starting with the first. The current connection stays open. */
  setUrls(urls: readonly string[]): void;
  /** Sets a minimum delay before the next connection attempt. */
  delayNextAttempt(waitMs: number): void;
  /** Closes the current connection, for example after an invalid frame. The client then reconnects. */
  drop(code: number, reason: string): void;
  /** Closes the link permanently. No callback runs after this resolves. */
  close(): Promise<void>;
}

/** A link accepted by the controller. Set both callbacks synchronously inside `onConnection`. */
export interface LinkConnection {
  /** The peer's address without the port; empty for a Unix socket. */
  readonly remoteAddress: string;
  readonly isOpen: boolean;
  onFrame: (text: string) => void;
  /** Called exactly once. */
  onClose: (code: number, reason: string) => void;
  /** Returns false if the link is closed, or if the peer is not reading, in which case the link is terminated. */
  send(text: string): boolean;
  /** Resolves to true when the peer answers a WebSocket ping, and to false if the link closes first. */
  ping(): Promise<boolean>;
  close(code: number, reason: string): void;
}

export interface LinkServerOptions {
  /** For example `/agent/link`; other paths are left to other listeners. */
  path: string;
  onConnection(connection: LinkConnection): void;
  /** Defaults to 1024. Further connections are rejected with 503. */
  connectionsMax?: number;
  timing?: Partial<Pick<LinkTiming, "pingPeriodMs" | "silenceMsMax">>;
  /** Resolves the client's address behind a proxy. Defaults to the socket's remote address. */
  clientOf?(request: IncomingMessage): string;
}

export interface LinkServer {
  /** Handles this HTTP server's `upgrade` events. Several servers (TCP and Unix socket) may be attached. */
  attach(server: HttpServer): void;
  /** For callers that route upgrades themselves. Returns false, and does nothing, if the path does not match. */
  handleUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): boolean;
  readonly connectionCount: number;
  /** Detaches and closes every link with 1012 (restart). */
  close(): Promise<void>;
}
