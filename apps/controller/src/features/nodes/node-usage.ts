/** Asks agents for their machines' CPU, memory, disks and updates. Nothing is stored, so no value can be stale. */
import { setImmediate } from "node:timers/promises";
import type { NodeUsage } from "@bulkhead/api";
import { parseUsageReport } from "@bulkhead/protocol";
import type { LogSources } from "./node-logs.ts";

type Sources = Pick<LogSources, "hub" | "live">;

/** Short, because one frozen node delays the whole list. */
const timeoutMs = 2_000;
/** Signing the commands for a large fleet must not hold up its reports. */
const commandsPerTurn = 50;

export function usageReader(
  sources: Sources,
  args: { updates?: "skip" } = {},
): (names: readonly string[]) => Promise<NodeUsage[]> {
  /** Concurrent requests share one command per node. */
  const pending = new Map<string, Promise<NodeUsage>>();
  return async (names) => {
    const answers: Promise<NodeUsage>[] = [];
    for (const name of names) {
      const answer = pending.get(name) ?? ask(sources, name, args).finally(() => pending.delete(name));
      pending.set(name, answer);
      if (answers.push(answer) % commandsPerTurn === 0) await setImmediate();
    }
    return await Promise.all(answers);
  };
}

async function ask({ hub, live }: Sources, name: string, args: Record<string, string>): Promise<NodeUsage> {
  if (!hub.isOnline(name)) return { name, state: "offline", usage: null };
  const inventory = live.get(name)?.inventory;
  if (!inventory) return { name, state: "no-answer", usage: null };
  const { data } = await hub.command({ node: name, verb: "node.usage", args, timeoutMs });
  const report = parseUsageReport(data);
  if (!report.ok) return { name, state: "no-answer", usage: null };
  const disks = report.value.disks.map((disk) => ({
    ...disk,
    isLow: inventory.lowDisks?.some(({ path }) => path === disk.path) ?? false,
  }));
  return { name, state: "reported", usage: { ...report.value, disks } };
}
