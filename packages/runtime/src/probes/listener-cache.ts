/**
 * Lists the listening sockets only if they may have changed. A server that opens or closes a socket changes the kernel's
 * socket counts, and so does a connection that waits to be accepted. Reading those counts starts no program.
 */
import { readFileSync } from "node:fs";
import type { Listener } from "@bulkhead/core/probes";
import type { Clock } from "../clock.ts";
import { readListeners } from "./listeners.ts";

/** For changes that cancel each other out. */
const maxAgeMs = 30_000;

interface Sources {
  readListeners(): Promise<Listener[] | null>;
  /** Empty if the file cannot be read. */
  readProc(name: string): string;
}

const system: Sources = {
  readListeners,
  readProc(name) {
    try {
      return readFileSync(`/proc/${name}`, "utf8");
    } catch {
      return "";
    }
  },
};

interface ListenerCacheOptions {
  clock: Pick<Clock, "monotonicMs">;
  /** Also lists after any process has started, because a server that restarts on another address has as many sockets as before. */
  watchesRestarts: boolean;
}

export class ListenerCache {
  readonly #options: ListenerCacheOptions;
  readonly #sources: Sources;
  #counts = "";
  #kept: { listeners: Listener[]; at: number; lastPid: number } | null = null;

  constructor(options: ListenerCacheOptions, sources = system) {
    this.#options = options;
    this.#sources = sources;
  }

  /** Null if the sockets cannot be listed. Never rejects. */
  async read(isFresh = false): Promise<Listener[] | null> {
    const { clock, watchesRestarts } = this.#options;
    const { readProc, readListeners } = this.#sources;
    const at = clock.monotonicMs();
    const counts = `${readProc("net/sockstat")}${readProc("net/sockstat6")}`.match(
      /^(TCP|UDP)6?: inuse \d+/gm,
    );
    const isSteady = counts?.join() === this.#counts;
    this.#counts = counts?.join() ?? "";
    const lastPid = watchesRestarts ? Number(readProc("loadavg").split(" ")[4]) : 0;
    const kept = this.#kept;
    const hasRestart = watchesRestarts && kept?.lastPid !== lastPid;
    if (kept && isSteady && !hasRestart && !isFresh && at - kept.at < maxAgeMs) return kept.listeners;
    const listeners = await readListeners();
    // A busy machine's counts can match once by chance, and accepting a connection doesn't change them.
    const isIdle = isSteady && listeners?.every(({ queued }) => queued === 0);
    // The listing itself has started one process.
    this.#kept = listeners && isIdle ? { listeners, at, lastPid: lastPid + 1 } : null;
    return listeners;
  }
}
