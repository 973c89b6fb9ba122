/** `drainstop --wait` on the node: what it prints, and the exit code on which `&& reboot` hangs. */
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

/** The host's answers, one after the other; the last one stays. */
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

test("waits for connections and UDP clients, and ends with 0 when the host has stopped", async () => {
  await hostSays(
    { state: "draining", open: 2, clients: 1 },
    { state: "draining", open: 0, clients: 1 },
    { state: "stopped", open: 0 },
  );
  expect(await awaitDrained(path, { limitS: 20 })).toBe(0);
  expect(said).toBe("3 open\n1 open\nDrained: nothing is open any more.\n");
});

test("ends with 3 when the time was not enough", async () => {
  await hostSays({ state: "draining", open: 2 });
  expect(await awaitDrained(path, { limitS: 1 })).toBe(3);
  expect(said).toContain("Not drained in time: 2 open. The drain continues");
});

test("ends with 1 when somebody starts the host again, or the agent is away", async () => {
  await hostSays({ state: "converged", open: 9 });
  expect(await awaitDrained(path, { limitS: null })).toBe(1);
  expect(said).toContain("the host is converged");
  await server.close();
  expect(await awaitDrained(path, { limitS: 1 })).toBe(1);
  expect(said).toContain("not known what is open");
});

test.each([
  ["60", 60],
  ["90s", 90],
  ["10m", 600],
  ["24h", 86_400],
])("%s is a limit", (text, seconds) => expect(readLimit(text)).toBe(seconds));

test.each(["0", "soon", "25h", "-1", "1.5m"])("%s is none", (text) => {
  expect(() => readLimit(text)).toThrow("1s to 24h");
});
