/** Watches jobs, and kills the controller or a node in their steps. */
import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";
import { sh } from "../machines/first-site.ts";
import { nodes } from "../replicated/pair.ts";
import { lab, query, until } from "../system.ts";
import { controller } from "./site.ts";

export interface Job {
  id: string;
  state: string;
  message: string | null;
  finishedAt: number | null;
  steps: { name: string; state: string }[];
}

export const finished = (id: string): Promise<Job> =>
  until(
    "the job's end",
    () => query<Job>("jobs.get", { id }).then((job) => (job.finishedAt ? job : null)),
    400_000,
  );

export async function untilIdle(): Promise<void> {
  const isIdle = async () =>
    (await query<Job[]>("jobs.list", {})).every(({ finishedAt }) => finishedAt) || null;
  await until("all jobs to end", isIdle, 300_000);
}

/** Resolves with the name of the current step, once it is this one or a later one. Null if the job has ended. */
export async function reach(id: string, index: number): Promise<string | null> {
  const hasBegun = async () => {
    const job = await query<Job>("jobs.get", { id });
    return job.finishedAt !== null || job.steps[index]?.state !== "pending" ? job : null;
  };
  const { steps } = await until(`step ${index + 1}`, hasBegun, 400_000);
  return steps.find(({ state }) => state !== "done" && state !== "skipped")?.name ?? null;
}

export async function killController(): Promise<void> {
  await sh(
    controller,
    "systemctl kill -s KILL bulkhead; systemctl reset-failed bulkhead; systemctl restart bulkhead",
  );
  await until("the controller", () => query("jobs.list", {}), 120_000);
}

/** It stays off for longer than the pair takes to notice. */
export async function powerCycle(node: string): Promise<void> {
  await lab({ verb: "kill", node });
  await pause(12_000);
  await lab({ verb: "heal", node });
}

/** Prints a line if the second node takes writes between two moments at which the first does. */
const watcher = `writes() { [ "$(PGCONNECT_TIMEOUT=1 timeout 1 psql -XAtw -h $1 -U shop -c 'SHOW transaction_read_only' 2>/dev/null)" = off ]; }
while sleep 0.1; do ! { writes $1 && writes $2 && writes $1; } || date >>/tmp/two-writers; done`;

export async function withOneWriter(work: () => Promise<void>): Promise<void> {
  const addresses = nodes.map((node) => `10.77.0.1${node.at(-1)}`).join(" ");
  const start = `systemd-run -q --collect --unit watcher sh /tmp/watcher ${addresses}`;
  await sh("client", `cat >/tmp/watcher; : >/tmp/two-writers; ${start}`, watcher);
  try {
    await work();
  } finally {
    await sh("client", "systemctl stop watcher");
  }
  expect(await sh("client", "cat /tmp/two-writers")).toBe("");
}
