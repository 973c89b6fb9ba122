import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type LocalServer, requestLocalServer, startLocalServer } from "./local-socket.ts";
import { silentLogger } from "./logger.ts";

let folder: string;
let server: LocalServer | null = null;
const path = () => join(folder, "run/agent.sock");

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "bulkhead-socket-"));
});
afterEach(async () => {
  await server?.close();
  server = null;
  rmSync(folder, { recursive: true, force: true });
});

async function start(answer: (request: unknown) => Promise<unknown>): Promise<void> {
  server = await startLocalServer({ path: path(), log: silentLogger, answer });
}

it("answers one line with one line, on a socket that only its owner can open", async () => {
  await start(async (request) => ({ heard: request }));
  expect(await requestLocalServer(path(), { verb: "status" }, { timeoutMs: 2_000 })).toEqual({
    heard: { verb: "status" },
  });
  expect(statSync(path()).mode & 0o777).toBe(0o600);
  expect(statSync(join(folder, "run")).mode & 0o777).toBe(0o700);
});

it("replaces a stale socket file", async () => {
  await start(async () => 1);
  await server?.close();
  writeFileSync(path(), "");
  await start(async () => 2);
  expect(await requestLocalServer(path(), {}, { timeoutMs: 2_000 })).toBe(2);
});

it("responds with bad-params to invalid input and handler errors, and keeps serving", async () => {
  await start(async () => {
    throw new Error("no");
  });
  expect(await requestLocalServer(path(), {}, { timeoutMs: 2_000 })).toMatchObject({ code: "bad-params" });
  const answer = await new Promise<string>((resolve) => {
    const socket = connect(path(), () => socket.write("}{\n"));
    socket.on("data", (chunk) => resolve(chunk.toString()));
  });
  expect(answer).toContain("bad-params");
});

it("rejects if nothing is listening or the request times out", async () => {
  await expect(requestLocalServer(path(), {}, { timeoutMs: 100 })).rejects.toThrow(/ENOENT/);
  await start(() => new Promise(() => undefined));
  await expect(requestLocalServer(path(), {}, { timeoutMs: 50 })).rejects.toThrow(/no response within 50 ms/);
});
