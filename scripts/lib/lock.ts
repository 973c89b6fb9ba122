/** A lock file that records its holder and the holder's children, so that the next holder can clean up after a killed one. */
import fs from "node:fs";
import { errorCode } from "./errors.ts";
import { isAlive, type ProcessMark, processMark } from "./processes.ts";

interface Holder {
  start: ProcessMark;
  children: ProcessMark[];
  url: string | null;
}

export interface LockResult {
  /** Null if we now hold the lock. */
  heldBy: Holder | null;
  /** Children of a dead holder that are still running. */
  left: ProcessMark[];
}

export class Lock {
  readonly #file: string;
  #state: Holder | null = null;

  constructor(file: string) {
    this.#file = file;
  }

  /** Takes the lock unless a running process holds it. Throws the system error if the file cannot be written. */
  take(): LockResult {
    this.#state = { start: processMark(process.pid), children: [], url: null };
    for (;;) {
      if (this.#create()) return { heldBy: null, left: [] };
      const stale = this.#moveAway();
      if (stale === null) continue;
      if (isAlive(stale.start)) return { heldBy: this.#forget(stale), left: [] };
      if (this.#create()) return { heldBy: null, left: stale.children.filter(isAlive) };
    }
  }

  adopt(pid: number): void {
    this.#held().children.push(processMark(pid));
    this.#write();
  }

  announce(url: string): void {
    this.#held().url = url;
    this.#write();
  }

  /** Does nothing unless we hold the lock. */
  release(): void {
    if (this.#state === null) return;
    this.#state = null;
    fs.rmSync(this.#file, { force: true });
  }

  #held(): Holder {
    if (this.#state === null) throw new Error(`This process does not hold ${this.#file}.`);
    return this.#state;
  }

  #forget(holder: Holder): Holder {
    this.#state = null;
    return holder;
  }

  /** A hard link appears atomically and never replaces a file, so only one of two concurrent attempts succeeds. */
  #create(): boolean {
    const temporary = `${this.#file}.${process.pid}`;
    fs.writeFileSync(temporary, JSON.stringify(this.#state), { mode: 0o600 });
    try {
      fs.linkSync(temporary, this.#file);
      return true;
    } catch (error) {
      if (errorCode(error) === "EEXIST") return false;
      throw error;
    } finally {
      fs.rmSync(temporary, { force: true });
    }
  }

  /** Reads the lock file and removes it if its holder is dead. Returns null if the file disappeared meanwhile. */
  #moveAway(): Holder | null {
    const found = read(this.#file);
    if (found === null || isAlive(found.start)) return found;
    const aside = `${this.#file}.${process.pid}.old`;
    try {
      fs.renameSync(this.#file, aside);
    } catch {
      return null;
    }
    const moved = read(aside);
    // Another process may have taken the lock between the read and the rename: give it back.
    if (moved !== null && isAlive(moved.start)) fs.linkSync(aside, this.#file);
    fs.rmSync(aside, { force: true });
    return moved;
  }

  #write(): void {
    const temporary = `${this.#file}.${process.pid}`;
    fs.writeFileSync(temporary, JSON.stringify(this.#state), { mode: 0o600 });
    fs.renameSync(temporary, this.#file);
  }
}

/** Null if the file does not exist. A corrupt file reads as having a dead holder. */
function read(file: string): Holder | null {
  let text: string;
  try {
    text = fs.readFileSync(file, "utf8");
  } catch (error) {
    if (errorCode(error) === "ENOENT") return null;
    throw error;
  }
  try {
    const state = JSON.parse(text) as Partial<Holder> | null;
    if (typeof state?.start?.pid === "number")
      return { start: state.start, children: state.children ?? [], url: state.url ?? null };
  } catch {
    // Written by another program, or truncated by a full disk.
  }
  return { start: { pid: 0, startTime: null }, children: [], url: null };
}
