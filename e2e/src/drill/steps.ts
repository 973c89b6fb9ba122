/** Breaks the lab's fence agent, and compares a drill's report with a client's record. */
import { expect } from "vitest";
import { bulkhead, outputOf } from "../system.ts";
import { type ClientRecord, longestInterruptionMs } from "./clients.ts";

export interface Report {
  id: string;
  verdict: string;
  summary: string;
  steps: {
    node: string;
    action: string;
    startedAt: number;
    finishedAt: number;
    bootIds: { before: string; after: string } | null;
    services: { service: string; longestMs: number; connections: number; hasGaps: boolean }[];
  }[];
}

export const sh = async (node: string, script: string): Promise<string> =>
  (await outputOf(node, ["sh", "-ec", script])).trim();
/** Lab nodes share the kernel, so the start time of their first process identifies a boot. */
export const bootOf = (node: string): Promise<string> => sh(node, "cut -d ' ' -f 22 /proc/1/stat");
export const lastReport = async (): Promise<Report> =>
  JSON.parse((await bulkhead("drill", "--report", "--json")).stdout) as Report;

/** Runs `command` in the fence agent before it switches the power. An empty one repairs the agent. */
export async function beforeSwitching(command: string): Promise<void> {
  const edit = `s/^  on | off | reboot).*/  on | off | reboot) ${command}/`;
  for (const node of ["db-1", "db-2"]) await sh(node, `sed -i '${edit}' $(which fence_bulkhead_lab)`);
}

export function expectClientTimes(steps: Report["steps"], attempts: ClientRecord["attempts"]): void {
  for (const { node, action, startedAt, finishedAt, services } of steps) {
    const name = node.startsWith("web") ? "http" : "sql";
    const measured = services.find(({ service }) => service.endsWith(name));
    if (!measured) throw new Error(`The report of ${action} ${node} lacks ${name}.`);
    const seenMs = longestInterruptionMs(attempts[name], startedAt, finishedAt);
    console.log(`${action} ${node}: ${measured.longestMs} ms, and ${seenMs} ms for the client`);
    expect(measured.connections).toBeGreaterThan(0);
    expect(Math.abs(measured.longestMs - seenMs), `${action} ${node}`).toBeLessThan(1_000);
  }
}
