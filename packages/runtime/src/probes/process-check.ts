/** Looks for a running process by name, in /proc. It matches what `killall` or `pidof` would match. */

import { readdirSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { setImmediate as yieldToLoop } from "node:timers/promises";
import type { ProbeOutcome } from "@bulkhead/core/probes";
import { nameLimit, processStat } from "../process-stat.ts";

interface Process {
  pid: string;
  /** The kernel's name for it, which is cut to `nameLimit`. */
  comm: string;
  /** Changes when the process ID is reused, or the process starts another program. */
  identity: string;
  state: "running" | "stopped" | "dead";
  isKernelThread: boolean;
}

/** Reading this many processes blocks the event loop for a few milliseconds. */
const batchSize = 200;

/** The process that last had each name. While it runs, no other is read. */
const lastMatch = new Map<string, string>();
/** The program names in each process's command line, by identity. */
let programs = new Map<string, string[]>();

export async function checkProcess(name: string): Promise<ProbeOutcome> {
  const passed = { ok: true, text: `process ${name} is running` };
  const last = readProcess(lastMatch.get(name));
  if (last?.state === "running" && (await hasName(last, name))) return passed;
  const seen = new Set<string>();
  let isStopped = false;
  for (const [index, pid] of readdirSync("/proc")
    .filter((entry) => /^\d/.test(entry))
    .entries()) {
    if (index % batchSize === batchSize - 1) await yieldToLoop();
    const process = readProcess(pid);
    if (process === null || process.state === "dead") continue;
    seen.add(process.identity);
    if (!(await hasName(process, name))) continue;
    lastMatch.set(name, pid);
    if (process.state === "running") return passed;
    isStopped = true;
  }
  programs = new Map([...programs].filter(([identity]) => seen.has(identity)));
  return { ok: false, text: `process ${name} is ${isStopped ? "stopped by a signal" : "not running"}` };
}

/** Null if it has exited. */
function readProcess(pid: string | undefined): Process | null {
  if (pid === undefined) return null;
  const stat = processStat(pid);
  if (stat === null) return null;
  const { name: comm, state: letter, threads, startTicks, isKernelThread } = stat;
  // A process whose first thread has exited looks like a zombie while its other threads run.
  const isDead = letter === "X" || (letter === "Z" && threads === 1);
  const state = isDead ? "dead" : letter === "T" ? "stopped" : "running";
  return { pid, comm, identity: `${pid} ${startTicks} ${comm}`, state, isKernelThread };
}

async function hasName(process: Process, name: string): Promise<boolean> {
  if (process.comm === name) return true;
  if (process.isKernelThread) return false;
  const [program, ...rest] = await programsOf(process);
  // A script's name comes after its interpreter's.
  return program === name || (process.comm === name.slice(0, nameLimit) && rest.includes(name));
}

/** Asynchronous, because reading a command line waits for a process that is stuck on its memory. */
async function programsOf({ pid, identity }: Process): Promise<string[]> {
  const known = programs.get(identity);
  if (known) return known;
  const line = await readFile(`/proc/${pid}/cmdline`, "utf8").catch(() => "");
  const names = line.split("\0", 3).map((word) => word.slice(word.lastIndexOf("/") + 1));
  // The line is empty for a moment while a program starts.
  if (line !== "") programs.set(identity, names);
  return names;
}
