/** `drainstop --wait` on the node: its output, and the exit code that `&& reboot` depends on. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type LocalServer, silentLogger, startLocalServer } from "@bulkhead/runtime";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { awaitDrained, readLimit } from "./await-drained.ts";

const directory = mkdtempSync(join(tmpdir(), "bulkhead-drain-"));
const path = join(directory, "agent.sock");
let server: LocalServer;
let said = "";

beforeEach(() => {
  said = "";
  const write = (text: string | Uint8Array) => {
    said += String(text);
    return true;
  };
  vi.spyOn(process.stdout, "write").mockImplementation(write);
  vi.spyOn(process.stderr, "write").mockImplementation(write);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await server.close();
  rmSync(directory, { recursive: true, force: true });
});

/** Serves the given states in order, and then repeats the last one. */
async function hostSays(...states: { state: string; open: number; clients?: number }[]): Promise<void> {
  server = await startLocalServer({
    path,
    log: silentLogger,
    async answer() {
      const { state, open, clients = 0 } = (states.length > 1 ? states.shift() : states[0]) ?? expect.fail();
      const drain = state === "draining" ? { openConnections: open } : null;
      return { code: "ok", message: "", data: { state, drain, rules: [{ keptClients: clients }] } };
    },
  });
}

test("waits for connections and UDP clients, and exits with 0 once the host has stopped", async () => {
  await hostSays(
    { state: "draining", open: 2, clients: 1 },
    { state: "draining", open: 0, clients: 1 },
    { state: "stopped", open: 0 },
  );
  expect(await awaitDrained(path, { limitS: 20 })).toBe(0);
  expect(said).toBe("3 open\n1 open\nDrained: no open connections remain.\n");
});

test("exits with 3 on timeout", async () => {
  await hostSays({ state: "draining", open: 2 });
  expect(await awaitDrained(path, { limitS: 1 })).toBe(3);
  expect(said).toContain("Timed out waiting for the drain: 2 open. The drain continues");
});

test("exits with 1 if the host is started again or the agent is down", async () => {
  await hostSays({ state: "converged", open: 9 });
  expect(await awaitDrained(path, { limitS: null })).toBe(1);
  expect(said).toContain("the host is converged");
  await server.close();
  expect(await awaitDrained(path, { limitS: 1 })).toBe(1);
  expect(said).toContain("the drain status is unknown");
});

test.each([
  ["60", 60],
  ["90s", 90],
  ["10m", 600],
  ["24h", 86_400],
])("accepts %s as a timeout", (text, seconds) => expect(readLimit(text)).toBe(seconds));

test.each(["0", "soon", "25h", "-1", "1.5m"])("rejects %s as a timeout", (text) => {
  expect(() => readLimit(text)).toThrow("1s to 24h");
});
