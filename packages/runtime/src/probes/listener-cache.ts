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
/** If more processes have started since the last read, one of them is assumed to run. */
const newPidsMax = 32;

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
  /** Also lists if a new process is running, because a server that restarts on another address has as many sockets as before. */
  watchesRestarts: boolean;
}

export class ListenerCache {
  readonly #options: ListenerCacheOptions;
  readonly #sources: Sources;
  #counts = "";
  #lastPid = Number.NaN;
  #kept: { listeners: Listener[]; at: number } | null = null;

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
    const kept = this.#kept;
    const hasRestart = watchesRestarts && this.#hasNewProcess();
    if (kept && isSteady && !hasRestart && !isFresh && at - kept.at < maxAgeMs) return kept.listeners;
    const listeners = await readListeners();
    // A busy machine's counts can match once by chance, and accepting a connection doesn't change them.
    const isIdle = isSteady && listeners?.every(({ queued }) => queued === 0);
    this.#kept = listeners && isIdle ? { listeners, at } : null;
    return listeners;
  }

  /** The last field of loadavg is the newest process ID. Those that have exited, such as our own programs, hold no socket. */
  #hasNewProcess(): boolean {
    const { readProc } = this.#sources;
    const before = this.#lastPid;
    this.#lastPid = Number(readProc("loadavg").split(" ")[4]);
    const length = this.#lastPid - before;
    const isFew = length >= 0 && length <= newPidsMax;
    return (
      !isFew || Array.from({ length }, (_, at) => before + at + 1).some((pid) => readProc(`${pid}/comm`))
    );
  }
}
