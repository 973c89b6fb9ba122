/**
 * What both ends of a link do alike: read text frames, and notice a peer that has gone silent. TCP alone
 * would not tell for many minutes when a host has been powered off.
 */
import type { RawData, WebSocket } from "ws";
import type { LinkTiming } from "./link-types.ts";

type SilenceTiming = Pick<LinkTiming, "pingPeriodMs" | "silenceMsMax">;

/** The text of a frame, or null for a binary frame, which the protocol does not know. */
export function frameText(data: RawData, isBinary: boolean): string | null {
  if (isBinary) return null;
  if (Array.isArray(data)) return Buffer.concat(data).toString("utf8");
  return data instanceof ArrayBuffer ? Buffer.from(data).toString("utf8") : data.toString("utf8");
}

/**
 * A close frame holds at most 123 bytes of reason (RFC 6455, 5.5), and `ws` throws beyond that. Cut by bytes, not
 * characters: a reason may quote what the peer sent.
 */
export function closeReason(text: string): string {
  const bytes = Buffer.from(text);
  if (bytes.length <= 123) return text;
  return bytes
    .subarray(0, 120)
    .toString("utf8")
    .replace(/\uFFFD+$/, "");
}

/**
 * Pings peers that say nothing, once a period, and cuts a link after `silenceMsMax` without frame, ping or pong. All links share one
 * timer: one for each would wake a large fleet's controller hundreds of times a second. It ends with the last socket.
 */
export class SilenceWatch {
  readonly #timing: SilenceTiming;
  readonly #links = new Map<WebSocket, { heardAt: number }>();
  #timer: NodeJS.Timeout | undefined;

  constructor(timing: SilenceTiming) {
    this.#timing = timing;
  }

  add(socket: WebSocket): void {
    const link = { heardAt: performance.now() };
    const hear = (): void => {
      link.heardAt = performance.now();
    };
    for (const event of ["open", "message", "ping", "pong"] as const) socket.on(event, hear);
    if (this.#links.size === 0) this.#timer = setInterval(() => this.#look(), this.#timing.pingPeriodMs);
    this.#links.set(socket, link);
    socket.on("close", () => {
      this.#links.delete(socket);
      if (this.#links.size === 0) clearInterval(this.#timer);
    });
  }

  #look(): void {
    const now = performance.now();
    for (const [socket, { heardAt }] of this.#links) {
      if (socket.readyState !== socket.OPEN) continue;
      if (now - heardAt > this.#timing.silenceMsMax) socket.terminate();
      // Who answered the last ping is as old as that.
      else if (now - heardAt > this.#timing.pingPeriodMs / 2) socket.ping();
    }
  }
}
