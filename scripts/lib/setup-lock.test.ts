import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, expect, it, vi } from "vitest";
import { SetupLock } from "./setup-lock.ts";

const work = fs.mkdtempSync(path.join(os.tmpdir(), "bulkhead-setup-lock-"));
const file = path.join(work, "lock.json");
const isStale = (): boolean => false;

afterAll(() => fs.rmSync(work, { recursive: true, force: true }));

it("runs different tasks at the same time, and holds the lock until the last one ends", async () => {
  const lock = new SetupLock(file);
  const { promise, resolve: finish } = Promise.withResolvers<void>();
  const slow = lock.unlessFresh("slow", isStale, () => promise);
  const failing = lock.unlessFresh("failing", isStale, () => Promise.reject(new Error("Broken.")));
  await expect(failing).rejects.toThrow("Broken.");
  expect(fs.existsSync(file)).toBe(true);
  finish();
  await slow;
  expect(fs.existsSync(file)).toBe(false);
});

it("runs a task once for concurrent callers, and again for a later one", async () => {
  const lock = new SetupLock(file);
  const build = vi.fn(async () => expect(fs.existsSync(file)).toBe(true));
  await Promise.all([lock.unlessFresh("build", isStale, build), lock.unlessFresh("build", isStale, build)]);
  expect(build).toHaveBeenCalledTimes(1);
  await lock.unlessFresh("build", isStale, build);
  expect(build).toHaveBeenCalledTimes(2);
});

it("waits for another holder, and then finds the work done", async () => {
  let isBuilt = false;
  const build = vi.fn(async () => {
    isBuilt = true;
  });
  await Promise.all([1, 2].map(() => new SetupLock(file).unlessFresh("build", () => isBuilt, build)));
  expect(build).toHaveBeenCalledTimes(1);
  expect(fs.existsSync(file)).toBe(false);
});
