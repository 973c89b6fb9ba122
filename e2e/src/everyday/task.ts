/** The benchmark's tasks, and the three interfaces through which it runs them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Page } from "@playwright/test";
import { bulkhead, data, until, url } from "../system.ts";

export type Interface = "command" | "API" | "console";

/** Resolves when the work is done. If it resolves to a number, that is its time in seconds. */
export type Work = (page: Page) => Promise<unknown>;

export interface Task {
  name: string;
  rounds: number;
  through: Partial<Record<Interface, Work>>;
  /** The underlying work. The interface's own start is added to it. */
  floor?: Work;
  /** In seconds, for the command on the small site. */
  goal?: number;
  /** Untimed, before each round. */
  prepare?: Work;
}

export const database = { cluster: "data", group: "sql" };

export async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  const result = await work();
  return typeof result === "number" ? result : (performance.now() - startedAt) / 1000;
}

/** `allowed` are the exit codes that report a finding, and not a failure. */
export async function command(line: string, allowed: readonly number[] = []): Promise<string> {
  const { code, stdout, stderr } = await bulkhead(...line.split(" "));
  if (code !== 0 && !allowed.includes(code))
    throw new Error(`${line} exited with ${code}: ${stdout}${stderr}`);
  return stdout;
}

export async function api<Result>(path: string, input?: object): Promise<Result> {
  const token = readFileSync(join(data, "cli-token"), "utf8").trim();
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const post = input && { method: "POST", body: JSON.stringify(input) };
  const response = await fetch(`${url}/api/v1/${path}`, { headers, ...post });
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return (await response.json()) as Result;
}

export interface Job {
  id: string;
  state: string;
  message: string | null;
  patch?: { isWaitingForAdmin: boolean };
}

/** Waits until the job is done, or waits for the admin. */
export async function finish({ id }: Pick<Job, "id">): Promise<Job> {
  const settled = async (): Promise<Job | null> => {
    const seen = await api<Job>(`jobs/get?id=${id}`);
    return seen.state !== "running" || seen.patch?.isWaitingForAdmin ? seen : null;
  };
  const job = await until(`job ${id}`, settled, 900_000);
  if (job.state !== "done" && job.state !== "running")
    throw new Error(`Job ${id} has ${job.state}: ${job.message}`);
  return job;
}

export const job = async (path: string, input: object): Promise<Job> => finish(await api<Job>(path, input));

declare const document: { querySelector(selectors: string): unknown };

/** Loads a page with the browser's cache, until it has its content. */
export async function open(page: Page, path: string): Promise<void> {
  await page.goto(url + path);
  // A locator would check only every half second.
  await page.waitForFunction(() =>
    document.querySelector("html:has([data-link=live]):has(h1):not(:has(main .animate-pulse))"),
  );
}
