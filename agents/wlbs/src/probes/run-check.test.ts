/** Checks against real sockets and processes. 127.0.0.1 is the dedicated IP and 127.0.0.2 the virtual IP. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { ProbeCheck } from "@bulkhead/core/probes";
import { createHookLauncher } from "@bulkhead/runtime";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { runCheck as runWith } from "./run-check.ts";

const runCheck = (check: ProbeCheck, at: typeof target) => runWith(check, at, createHookLauncher());

const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((resolve) => server.close(resolve));
});

async function listenOn(address: string, serve?: (socket: Socket) => void): Promise<number> {
  const server = createServer((socket) => serve?.(socket.on("error", () => {}).resume()));
  await new Promise<void>((resolve) => server.listen(0, address, () => resolve()));
  servers.push(server);
  return (server.address() as AddressInfo).port;
}

const target = { rule: "web", dedicatedIp: "127.0.0.1", vip: "127.0.0.2", timeoutMs: 5_000 };

test.each(["127.0.0.1", "127.0.0.2", "0.0.0.0"])("a service that listens on %s is found", async (address) => {
  const port = await listenOn(address);
  expect(await runCheck({ kind: "tcp", port }, target)).toMatchObject({ ok: true });
});

test("a virtual IP that is not on this host is not probed elsewhere", async () => {
  const port = await listenOn("127.0.0.2");
  const outcome = await runCheck({ kind: "tcp", port }, { ...target, vip: "198.51.100.7" });
  expect(outcome).toMatchObject({ ok: false, text: "connection refused" });
});

const pong = (socket: Socket) =>
  socket.on(
    "data",
    (line) => String(line) === "PING\r\n" && socket.write("+PO", () => socket.write("NG\r\n")),
  );

test.each<[string, (socket: Socket) => void, object]>([
  ["answers in pieces", pong, { ok: true }],
  ["hangs", () => {}, { ok: false, text: "no response within 1000 ms" }],
  ["closes", (socket) => socket.end(), { ok: false, text: 'expected "+PONG", but got no response' }],
  [
    "has an error",
    (socket) => socket.write("-LOADING\r\n"),
    { ok: false, text: 'expected "+PONG", but got "-LOADING"' },
  ],
  ["floods", (socket) => socket.write(`${"x".repeat(200_000)}+PONG`), { ok: false }],
])("a server on only the virtual IP %s", async (_, serve, outcome) => {
  const check = {
    kind: "tcp",
    port: await listenOn("127.0.0.2", serve),
    send: "PING\r\n",
    expect: "+PONG",
  } as const;
  expect(await runCheck(check, { ...target, timeoutMs: 1_000 })).toMatchObject(outcome);
});

test("a script receives its rule's name", async () => {
  const script = {
    kind: "script" as const,
    command: "/bin/sh",
    args: ["-c", 'echo "rule $BULKHEAD_RULE"; exit 1'],
  };
  expect(await runCheck(script, target)).toEqual({ ok: false, text: "rule web", refused: false });
  expect(await runCheck({ ...script, args: ["-c", "true"] }, target)).toMatchObject({ ok: true });
});

/** A link to `sleep`, whose processes get the link's name. */
function programNamed(name: string): string {
  const directory = mkdtempSync(join(tmpdir(), "bh-process-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  symlinkSync("/bin/sleep", join(directory, name));
  return join(directory, name);
}

function start(program: string, args: string[], argv0 = program) {
  const child = spawn(program, args, { argv0 });
  onTestFinished(() => void child.kill("SIGKILL"));
  return child;
}

const expectProcess = (name: string, state: string) =>
  expect
    .poll(() => runCheck({ kind: "process", name }, target), { timeout: 20_000 })
    .toMatchObject({ ok: state === "running", text: `process ${name} is ${state}` });

test.each([`a) b${process.pid}`, `a-long-program-name-${process.pid}`])(
  "a process probe follows %s",
  async (name) => {
    await expectProcess(name, "not running");
    const child = start(programNamed(name), ["600"]);
    await expectProcess(name, "running");
    await expectProcess(name.slice(0, -1), "not running");
    child.kill("SIGSTOP");
    await expectProcess(name, "stopped by a signal");
    child.kill("SIGKILL");
    await expectProcess(name, "not running");
  },
);

test("a process is also found by the name that it was started with", async () => {
  start("/bin/sleep", ["600"], `/usr/sbin/alias${process.pid}`);
  await expectProcess(`alias${process.pid}`, "running");
});

test("a zombie is not running", async () => {
  const name = `zombie${process.pid}`;
  // The second sleep never waits for the first.
  const parent = start("/bin/sh", ["-c", '"$0" 600 & echo $!; exec sleep 600', programNamed(name)]);
  const pid = await new Promise<number>((resolve) =>
    parent.stdout.once("data", (line) => resolve(Number(line))),
  );
  await expectProcess(name, "running");
  process.kill(pid, "SIGKILL");
  await expectProcess(name, "not running");
});
