/**
 * The agent's end of the link. Tries the controllers in order, reconnects indefinitely with jittered backoff, and
 * closes a connection that has gone silent.
 */
import { WebSocket } from "ws";
import { reconnectDelayMs } from "./backoff.ts";
import { describeConnectionError } from "./connection-problem.ts";
import { closeReason, frameText, IdleTimeout } from "./link-socket.ts";
import {
  defaultLinkTiming,
  type LinkClient,
  type LinkClientOptions,
  type LinkTiming,
  maxFrameBytes,
} from "./link-types.ts";
import { tunnelTo } from "./proxy.ts";

/** Opens the link and keeps it open until `close`. Throws if `urls` is empty or contains a non-WebSocket URL. */
export function createLinkClient(options: LinkClientOptions): LinkClient {
  const dialer = new LinkDialer(options);
  dialer.dial();
  return dialer;
}

class LinkDialer implements LinkClient {
  readonly #options: LinkClientOptions;
  readonly #timing: LinkTiming;
  #urls: readonly string[];
  #url = "";
  #localAddress = "";
  #minDelayMs = 0;
  #socket: WebSocket | null = null;
  #retry: NodeJS.Timeout | null = null;
  #attempt = 0;
  #failures = 0;
  #closed = false;

  constructor(options: LinkClientOptions) {
    this.#options = options;
    this.#urls = checked(options.urls);
    this.#timing = { ...defaultLinkTiming, ...options.timing };
  }

  get url(): string {
    return this.#url;
  }

  get localAddress(): string {
    return this.#localAddress;
  }

  setUrls(urls: readonly string[]): void {
    this.#urls = checked(urls);
    this.#attempt = 0;
  }

  delayNextAttempt(waitMs: number): void {
    this.#minDelayMs = waitMs;
  }

  get isOpen(): boolean {
    return this.#socket?.readyState === WebSocket.OPEN;
  }

  send(text: string): boolean {
    if (!this.#socket || !this.isOpen) return false;
    this.#socket.send(text);
    return true;
  }

  drop(code: number, reason: string): void {
    this.#socket?.close(code, closeReason(reason));
  }

  async close(): Promise<void> {
    this.#closed = true;
    if (this.#retry) clearTimeout(this.#retry);
    const socket = this.#socket;
    if (!socket || socket.readyState === WebSocket.CLOSED) return;
    await new Promise<void>((resolve) => {
      const cut = setTimeout(() => socket.terminate(), 1_000);
      socket.once("close", () => {
        clearTimeout(cut);
        resolve();
      });
      socket.close(1000, "agent is stopping");
    });
  }

  dial(): void {
    this.#url = this.#urls[this.#attempt % this.#urls.length] ?? "";
    this.#attempt += 1;
    try {
      this.#open(this.#url);
    } catch (error) {
      this.#ended(
        false,
        `${this.url}: ${error instanceof Error ? describeConnectionError(error) : String(error)}`,
      );
    }
  }

  #open(url: string): void {
    const agent = tunnelTo(new URL(url), this.#options.environment ?? {});
    const socket = new WebSocket(this.#target(), {
      perMessageDeflate: false,
      maxPayload: maxFrameBytes,
      handshakeTimeout: this.#timing.handshakeMs,
      ...(agent ? { agent } : {}),
      ...(this.#options.authorities ? { ca: [...this.#options.authorities] } : {}),
    });
    this.#socket = socket;
    let openedAt: number | null = null;
    let cause = "";
    new IdleTimeout(this.#timing).add(socket);
    socket.on("upgrade", (response) => {
      this.#localAddress = response.socket.localAddress?.replace(/^::ffff:/, "") ?? "";
    });
    socket.on("open", () => {
      openedAt = performance.now();
      if (!this.#closed) this.#options.onOpen();
    });
    socket.on("message", (data, isBinary) => {
      const text = frameText(data, isBinary);
      if (text === null) socket.close(1003, "text frames only");
      else if (!this.#closed) this.#options.onFrame(text);
    });
    socket.on("error", (error) => {
      cause = describeConnectionError(error);
    });
    socket.on("close", (code, reason) => {
      const wasStable = openedAt !== null && performance.now() - openedAt >= this.#timing.stableMs;
      const why = cause || `${code} ${reason.toString()}`.trim();
      this.#ended(wasStable, `${url}: ${why}`, openedAt === null ? undefined : code);
    });
  }

  #ended(wasStable: boolean, cause: string, code?: number): void {
    if (this.#closed) return;
    this.#failures = wasStable ? 1 : this.#failures + 1;
    // One pass over all addresses counts as one failure, so the second controller is tried as promptly as the first.
    const rounds = Math.ceil(this.#failures / this.#urls.length);
    const waitMs = reconnectDelayMs(rounds, this.#timing, (this.#options.random ?? Math.random)());
    this.#retry = setTimeout(() => this.dial(), Math.max(waitMs, this.#minDelayMs));
    this.#minDelayMs = 0;
    this.#options.onClose(cause, code);
  }

  /** The `ws` package addresses a Unix socket as `ws+unix://FILE:PATH`. */
  #target(): string {
    if (this.#options.socketPath === undefined) return this.url;
    return `ws+unix://${this.#options.socketPath}:${new URL(this.url).pathname}`;
  }
}

function checked(urls: readonly string[]): readonly string[] {
  if (urls.length === 0) throw new Error("A link needs at least one controller address (ws:// or wss://).");
  for (const url of urls) {
    if (!/^wss?:$/.test(new URL(url).protocol)) throw new Error(`${url} is not a ws:// or wss:// address.`);
  }
  return urls;
}
