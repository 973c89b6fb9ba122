import { silentLogger } from "@bulkhead/runtime";
import { afterEach, expect, test, vi } from "vitest";
import { raiseThreadPriority } from "./process-priority.ts";
import { serviceOptions } from "./testing/service-node.ts";

afterEach(() => vi.restoreAllMocks());

async function prefer(options: string[], code: number | null = 0) {
  vi.spyOn(process, "execArgv", "get").mockReturnValue(options);
  const run = vi.fn().mockResolvedValue({ code, stdout: "", stderr: "" });
  const info = vi.fn();
  await raiseThreadPriority(42, { run, log: { ...silentLogger, info } });
  return { ran: run.mock.calls, said: info.mock.calls.map(([{ why }]) => why) };
}

test("the thread gets real-time priority with the service's options", async () => {
  expect(await prefer(serviceOptions())).toEqual({ ran: [["chrt", ["--rr", "-p", "1", "42"]]], said: [] });
});

test("the thread gets no real-time priority if V8 has helper threads, and the reason is logged", async () => {
  expect(await prefer([])).toEqual({ ran: [], said: ["Node.js was started without --single-threaded"] });
});

test("a missing chrt is logged", async () => {
  const { said } = await prefer(serviceOptions(), null);
  expect(said).toEqual(["chrt is not installed"]);
});
