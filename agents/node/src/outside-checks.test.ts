/** Outside checks against real servers on loopback. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Wall } from "@bulkhead/core/fleet";
import type { CheckResult } from "@bulkhead/core/outside";
import { expect, it, onTestFinished } from "vitest";
import { runOutsideChecks } from "./outside-checks.ts";

const wallOf = (address: string) => ({ vips: [{ address }], mscsAddresses: [] }) as unknown as Wall;
const observer = {
  wall: wallOf("127.0.0.1"),
  ownVips: [] as string[],
  passwordDirectory: "/nonexistent",
  monotonicMs: () => performance.now(),
};
const http = { kind: "http", path: "/", host: null, statusMin: 200, statusMax: 399, bodyContains: null };

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function send(change: object, as: Partial<Parameters<typeof runOutsideChecks>[1]> = {}) {
  const check = {
    address: "127.0.0.1",
    sourcePort: 0,
    timeoutMs: 10_000,
    request: { kind: "tcp" },
    ...change,
  };
  return runOutsideChecks(JSON.stringify([check]), { ...observer, ...as });
}
const check = async (...args: Parameters<typeof send>) => ((await send(...args)).data as CheckResult[])[0];

it("closes its connection without a reset, and notices a greeting", async () => {
  const endings: Promise<unknown>[] = [];
  const port = await listen(
    createServer((socket) => endings.push(once(socket.end("220 ready\r\n").resume(), "close"))),
  );
  expect(await check({ port })).toMatchObject({ outcome: "passed", source: "127.0.0.1", isGreeted: true });
  expect(await Promise.all(endings)).toEqual([[false]]);
});

it("tells a server's wrong answer from a closed port", async () => {
  const server = createHttpServer((_, response) => response.writeHead(503).end());
  const port = await listen(server);
  expect(await check({ port, request: http })).toMatchObject({
    outcome: "failed",
    text: "status 503, expected 200-399",
    isConnected: true,
  });
  await once(server.close(), "close");
  expect(await check({ port, request: http })).toMatchObject({ outcome: "refused", isConnected: false });
});

it("does not reveal what is at the path of a CA file", async () => {
  const port = await listen(createServer());
  const ask = (file: string) =>
    check({ port, request: { ...http, tls: { serverName: "shop", authority: { file } } } });
  for (const file of ["/nonexistent", import.meta.dirname, process.execPath, "/proc/self/environ"])
    expect(await ask(file)).toMatchObject({
      outcome: "skipped",
      text: "authority is not a readable PEM file of at most 2 MB",
    });
});

it.each([null, wallOf("127.0.0.2")])("connects to no address outside its policy", async (wall) => {
  let connections = 0;
  const port = await listen(createServer(() => (connections += 1)));
  expect(await check({ port }, { wall })).toMatchObject({
    outcome: "skipped",
    text: "the address is not in this node's policy",
  });
  expect(connections).toBe(0);
});

it("connects to its own cluster's virtual IP only if that is its own source address", async () => {
  const port = await listen(createServer((socket) => socket.resume()));
  const host = { wall: null, ownVips: ["127.0.0.1", "127.0.0.2"] };
  expect(await check({ port }, host)).toMatchObject({ outcome: "passed" });
  expect(await check({ port, address: "127.0.0.2" }, host)).toMatchObject({
    outcome: "skipped",
    text: "this host does not have the address now",
  });
});

it("does not blame the service for its own trouble", async () => {
  const port = await listen(createServer());
  const login = { kind: "postgresql", user: "shop", database: "shop", passwordFile: "shop" };
  expect(await check({ port, sourcePort: port })).toMatchObject({
    outcome: "skipped",
    text: expect.stringContaining("EADDRINUSE"),
  });
  expect(await check({ port, request: login })).toMatchObject({
    outcome: "skipped",
    text: expect.stringContaining("cannot read the password"),
  });
  const silent = await listen(createServer((socket) => socket.on("error", () => {}).resume()));
  let now = 0;
  const stalled = { monotonicMs: () => (now += 5_000) };
  expect(await check({ port: silent, request: http, timeoutMs: 50 }, stalled)).toMatchObject({
    outcome: "skipped",
  });
});

it("gives up on a login that gets no answer", async () => {
  const port = await listen(createServer((socket) => socket.on("error", () => {}).resume()));
  const request = { kind: "postgresql", user: "shop", database: "shop", passwordFile: null };
  expect(await check({ port, request, timeoutMs: 100 }, { monotonicMs: () => 0 })).toMatchObject({
    outcome: "failed",
    text: "no response within 100 ms",
  });
});

it("does not give its password to a server that asks for it in clear text", async () => {
  const passwordDirectory = mkdtempSync(join(tmpdir(), "bulkhead-passwords-"));
  onTestFinished(() => rmSync(passwordDirectory, { recursive: true }));
  writeFileSync(join(passwordDirectory, "shop"), "the-password\n");
  const [sslRequest, clearTextPassword] = ["0000000804d2162f", "520000000800000003"];
  const ended = Promise.withResolvers<string>();
  const server = createServer((socket) => {
    let received = "";
    socket.on("error", () => {});
    socket.on("data", (data) => {
      if (data.toString("hex") === sslRequest) return void socket.end("N");
      if (received === "") socket.write(clearTextPassword, "hex");
      received += String(data);
    });
    socket.on("close", () => received !== "" && ended.resolve(received));
  });
  const request = { kind: "postgresql", user: "shop", database: "shop", passwordFile: "shop" };
  expect(await check({ port: await listen(server), request }, { passwordDirectory })).toMatchObject({
    outcome: "skipped",
    text: expect.stringContaining("scram-sha-256"),
  });
  expect(await ended.promise).not.toContain("the-password");
});

it.each(["../agent.env", "/etc/hostname", ".hidden"])(
  "refuses the password file %s",
  async (passwordFile) => {
    const request = { kind: "postgresql", user: "shop", database: "shop", passwordFile };
    expect(await send({ port: 1, request })).toMatchObject({ code: "bad-params" });
  },
);

it("describes its own server's certificate and chain, even if the page fails", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-served-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const read = (name: string): string => readFileSync(join(directory, name), "utf8");
  const key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90";
  for (const [name, more] of [
    ["root", ""],
    ["middle", " -CA root.pem -CAkey root.key"],
    [
      "shop",
      " -CA middle.pem -CAkey middle.key -addext subjectAltName=DNS:Shop.example.org,IP:192.0.2.1,DNS:*.example.org",
    ],
  ]) {
    const command = `req -x509 ${key} -subj /CN=${name} -keyout ${name}.key -out ${name}.pem${more}`;
    execFileSync("openssl", command.split(" "), { cwd: directory, stdio: "ignore" });
  }
  async function servedWith(...chain: string[]): Promise<CheckResult["served"]> {
    const files = { key: read(`${chain[0]}.key`), cert: chain.map((name) => read(`${name}.pem`)).join("") };
    const port = await listen(createHttpsServer(files, (_, response) => response.writeHead(502).end()));
    return (
      await check({ port, request: { ...http, tls: { serverName: "shop.example.org", authority: "any" } } })
    )?.served;
  }
  const full = await servedWith("shop", "middle");
  expect(full).toMatchObject({
    names: ["*.example.org", "shop.example.org"],
    authority: "root",
    isSelfSigned: false,
    isPublic: false,
  });
  expect(Math.round(((full?.expiresAt ?? 0) - (full?.issuedAt ?? 0)) / 86_400_000)).toBe(90);
  expect(await servedWith("shop")).toMatchObject({ authority: "middle" });
  expect(await servedWith("root")).toMatchObject({ names: [], isSelfSigned: true });
});
