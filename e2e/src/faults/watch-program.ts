/**
 * Usage: DATA NODE,NODE. Polls both nodes of a pair from outside for mounted disks, IP addresses and running servers. When standard
 * input closes, prints JSON with the number of polls, every change, and every moment at which both nodes held the same resource.
 * Reads only /proc, so the result does not depend on Bulkhead or Pacemaker.
 */
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { addresses, mounts, type WatchedResource, watchedNames } from "./watched-resources.ts";

const [data = "", names = ""] = process.argv.slice(2);
const everyMs = 15;

interface Change {
  at: number;
  node: string;
  thing: string;
  held: boolean;
}

const read = (path: string): string => {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
};

/** Processes that are not PID 1 of a namespace, as of the last search. Reading all of them each time would take a whole core. */
let ordinary = new Set<string>();

/** The node's init process, in the host's PID namespace; null while the node is off. */
function initProcess(node: string): number | null {
  const all = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  // Its parent has the same environment, but is not PID 1 of a namespace.
  const isOrdinary = (name: string) =>
    ordinary.has(name) || !/^NSpid:.*\t1$/m.test(read(`/proc/${name}/status`));
  ordinary = new Set(all.filter(isOrdinary));
  const found = all.find((name) => {
    const environment = ordinary.has(name) ? [] : read(`/proc/${name}/environ`).split("\0");
    return environment.includes(`NODE=${node}`) && environment.includes(`DATA=${data}`);
  });
  if (found === undefined) return null;
  // Process IDs may be reused before the next search.
  ordinary.clear();
  return Number(found);
}

const childrenOf = (pid: number | string): string[] =>
  read(`/proc/${pid}/task/${pid}/children`).trim().split(" ").filter(Boolean);

/** Only a primary has a WAL writer, so this needs no connection to the server. */
const isPrimary = (server: string): boolean =>
  childrenOf(server).some((child) => read(`/proc/${child}/cmdline`).includes(" walwriter"));

function heldResources(pid: number): Set<WatchedResource> {
  const mounted = read(`/proc/${pid}/mounts`);
  const routes = read(`/proc/${pid}/net/fib_trie`);
  const held = new Set<WatchedResource>();
  for (const [name, mount] of Object.entries(mounts))
    if (mounted.includes(` ${mount} `)) held.add(name as WatchedResource);
  for (const [name, address] of Object.entries(addresses))
    if (routes.includes(`-- ${address}\n`)) held.add(name as WatchedResource);
  // Servers daemonize, so they become children of the node's init process.
  for (const server of childrenOf(pid)) {
    const name = read(`/proc/${server}/comm`).trim();
    if (name === "postgres" || name === "mosquitto") held.add(name);
    if (name === "postgres" && isPrimary(server)) held.add("primary");
  }
  return held;
}

const nodes = names.split(",");
const first = new Map<string, number | null>();
/** Searching for a node that is off lists all processes on the host, so do it less often. */
const searchEveryMs = 100;
const searchedAt = new Map<string, number>();
const before = new Map<string, Set<WatchedResource>>();
const seen: Change[] = [];
const doubles: { at: number; thing: string }[] = [];
let looks = 0;
let longestPauseMs = 0;
let isEnded = false;
process.stdin.on("end", () => (isEnded = true)).resume();

function pollNode(node: string): Set<WatchedResource> {
  const known = first.get(node) ?? null;
  if (known !== null && read(`/proc/${known}/comm`) !== "") return heldResources(known);
  first.set(node, null);
  if (performance.now() - (searchedAt.get(node) ?? -searchEveryMs) < searchEveryMs) return new Set();
  searchedAt.set(node, performance.now());
  const pid = initProcess(node);
  first.set(node, pid);
  return pid === null ? new Set() : heldResources(pid);
}

/** The nodes cannot be read atomically, so a resource counts as duplicated only if a second read of the first node confirms it. */
function pollAll(): void {
  const at = Date.now();
  const [one = "", other = ""] = nodes;
  const heldByNode = new Map([
    [one, pollNode(one)],
    [other, pollNode(other)],
  ]);
  const common = [...(heldByNode.get(one) ?? [])].filter((thing) => heldByNode.get(other)?.has(thing));
  if (common.length > 0) {
    const again = pollNode(one);
    for (const thing of common) if (again.has(thing)) doubles.push({ at, thing });
  }
  for (const [node, held] of heldByNode) {
    for (const thing of watchedNames) {
      if (held.has(thing) !== (before.get(node)?.has(thing) ?? false))
        seen.push({ at, node, thing, held: held.has(thing) });
    }
    before.set(node, held);
  }
  looks += 1;
}

console.log("watching");
let lastAt = performance.now();
while (!isEnded) {
  pollAll();
  await delay(everyMs);
  longestPauseMs = Math.max(longestPauseMs, Math.round(performance.now() - lastAt));
  lastAt = performance.now();
}
console.log(JSON.stringify({ looks, longestPauseMs, seen, doubles }));
