/** Knows whether a scan of all memory maps could find anything that the last one didn't. It starts no program. */

import { statSync } from "node:fs";
import { processStat } from "@bulkhead/runtime";
import { filesIn, orNull, textOf } from "../base/system-files.ts";

/** File times come from a coarse clock. */
const clockErrorMs = 1_000;

export class MappedCode {
  readonly #procPath: string;
  /** The programs and libraries in use. Null if they are unknown, or if the agent's sandbox hides one. */
  #files: Map<string, string> | null = null;
  #scanned: ReadonlySet<string> = new Set();
  /** The processes in both of the last two listings. */
  #lasting: ReadonlySet<string> = new Set();
  #latest: ReadonlySet<string> = new Set();

  constructor(procPath: string) {
    this.#procPath = procPath;
  }

  /** Call it every few seconds. A process that it sees only once is too short-lived to be a server. */
  listProcesses(): void {
    const pids = filesIn(this.#procPath).filter((name) => /^\d+$/.test(name));
    this.#lasting = new Set(pids.filter((pid) => this.#latest.has(pid)));
    this.#latest = new Set(pids);
  }

  /** Call it before a scan, and pass the scan's lines to the result. */
  beginScan(nowMs: number): (maps: string) => void {
    this.#files = null;
    // A process that has just started may not have loaded its libraries yet.
    this.#scanned = this.#lasting;
    return (maps) => {
      const files = new Map<string, string>();
      for (const [, path = ""] of maps.matchAll(/ (\/.*)(?<! \(deleted\))$/gm)) {
        const file = fileAt(path);
        // A file that is newer than the scan may not be the one that it saw.
        if (!file || file.changedAt > nowMs - clockErrorMs) return;
        files.set(path, file.identity);
      }
      this.#files = files;
    };
  }

  mayHaveChanged(): boolean {
    // Kernel threads come and go, and have no command line.
    const isNewServer = (pid: string): boolean =>
      !this.#scanned.has(pid) && textOf(`${this.#procPath}/${pid}/cmdline`) !== "" && !this.#isWorker(pid);
    return (
      this.#files === null ||
      [...this.#lasting].some(isNewServer) ||
      [...this.#files].some(([path, identity]) => fileAt(path)?.identity !== identity)
    );
  }

  /** A copy of a scanned server has the same code. PostgreSQL makes one for every session. */
  #isWorker(pid: string): boolean {
    const stat = processStat(pid, this.#procPath);
    // A daemon is a copy too, but its parent has exited.
    if (!stat?.isFork || !this.#scanned.has(String(stat.parent))) return false;
    return processStat(stat.parent, this.#procPath)?.name === stat.name;
  }
}

function fileAt(path: string): { identity: string; changedAt: number } | null {
  const stats = orNull(() => statSync(path));
  return stats && { identity: `${stats.ino} ${stats.ctimeMs}`, changedAt: stats.ctimeMs };
}
