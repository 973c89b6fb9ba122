/** Health checks against real servers on free loopback ports. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import type { HttpExpectation } from "@bulkhead/core/fleet";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { checkHttp, checkTcp } from "./checks.ts";
import { startTextServer } from "./text-server.ts";

const servers: Server[] = [];
afterEach(async () => {
  for (const server of servers.splice(0)) await new Promise((resolve) => server.close(resolve));
});

async function listening<Kind extends Server>(server: Kind): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", () => resolve()));
  servers.push(server);
  return (server.address() as AddressInfo).port;
}

const at = (port: number, timeoutMs = 5_000) => ({ address: "127.0.0.1", port, timeoutMs });
const expected: HttpExpectation = {
  path: "/healthz",
  host: null,
  statusMin: 200,
  statusMax: 399,
  bodyContains: null,
};

test("an accepted connection passes, and a refused one is reported as such", async () => {
  const port = await listening(createServer());
  expect(await checkTcp(at(port))).toEqual({ ok: true, text: "connection accepted", refused: false });
  await new Promise((resolve) => servers.pop()?.close(resolve));
  expect(await checkTcp(at(port))).toEqual({ ok: false, text: "connection refused", refused: true });
});

test("a nonlocal address fails instead of reaching another machine", async () => {
  const port = await listening(createServer());
  const outcome = await checkTcp({ ...at(port), localAddress: "198.51.100.7" });
  expect(outcome).toMatchObject({ ok: false, text: "the address is not configured on this host" });
});

test("checks an HTTP response's status and body", async () => {
  const port = await listening(
    createHttpServer((request, response) => {
      response.statusCode = request.url === "/healthz" ? 200 : 503;
      response.end(`all is well, says ${request.headers.host}`);
    }),
  );
  expect(await checkHttp(at(port), expected)).toMatchObject({ ok: true, text: "status 200" });
  expect(await checkHttp(at(port), { ...expected, host: "shop", bodyContains: "says shop" })).toMatchObject({
    ok: true,
  });
  expect(await checkHttp(at(port), { ...expected, path: "/other" })).toMatchObject({
    ok: false,
    text: "status 503, expected 200-399",
  });
  expect(await checkHttp(at(port), { ...expected, bodyContains: "ill" })).toMatchObject({ ok: false });
});

test.each([
  [500, undefined],
  [502, true],
  [503, undefined],
  [504, true],
])("status %i points to the application behind the server: %s", async (status, isGatewayError) => {
  const port = await listening(createHttpServer((_, response) => response.writeHead(status).end()));
  expect((await checkHttp(at(port), expected)).isGatewayError).toBe(isGatewayError);
});

test("a server that accepts but never responds times out", async () => {
  const silent = createServer((socket) => socket.on("error", () => undefined).resume());
  const port = await listening(silent);
  expect(await checkHttp(at(port, 100), expected)).toMatchObject({
    ok: false,
    text: "no response within 100 ms",
  });
});

describe("over TLS", () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-tls-"));
  const authority = join(directory, "ca.pem");
  beforeAll(() => {
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key.pem"];
    const names = ["-subj", "/CN=shop", "-addext", "subjectAltName=DNS:shop.example.com"];
    const make = ["req", "-x509", ...key, "-out", authority, "-days", "2", ...names];
    execFileSync("openssl", make, { cwd: directory, stdio: "ignore" });
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  const listen = () => {
    const files = { key: readFileSync(join(directory, "key.pem")), cert: readFileSync(authority) };
    return listening(
      createHttpsServer(files, ({ socket }, response) => {
        response.end(`asked for ${String((socket as TLSSocket & { servername: unknown }).servername)}`);
      }),
    );
  };

  test("any certificate passes without verification, and SNI is sent only if configured", async () => {
    const port = await listen();
    const ask = (serverName: string | null, bodyContains: string) =>
      checkHttp(at(port), { ...expected, bodyContains, tls: { serverName, authority: "any" } });
    expect(await ask(null, "asked for false")).toMatchObject({ ok: true, text: "status 200" });
    expect(await ask("other.example.com", "asked for other.example.com")).toMatchObject({ ok: true });
  });

  test("a custom CA is accepted only for the name in the certificate", async () => {
    const port = await listen();
    const ask = (serverName: string, by: "system" | { file: string }) =>
      checkHttp(at(port), { ...expected, tls: { serverName, authority: by } });
    expect(await ask("shop.example.com", { file: authority })).toMatchObject({ ok: true });
    const other = await ask("other.example.com", { file: authority });
    expect(other).toMatchObject({ ok: false, text: expect.stringContaining("shop.example.com") });
    const unknown = await ask("shop.example.com", "system");
    expect(unknown).toMatchObject({ ok: false, text: expect.stringContaining("self-signed") });
  });

  test("without a usable CA file, the check is skipped rather than failed", async () => {
    const port = await listen();
    const ask = (file: string) =>
      checkHttp(at(port), { ...expected, tls: { serverName: "shop.example.com", authority: { file } } });
    const words = { ok: false, isUnasked: true };
    expect(await ask("/nowhere/ca.pem")).toMatchObject({
      ...words,
      text: "CA certificate file /nowhere/ca.pem does not exist",
    });
    const empty = join(directory, "empty.pem");
    writeFileSync(empty, "no certificate\n");
    expect(await ask(empty)).toMatchObject({ ...words, text: `${empty} contains no PEM certificate` });
    const [large, pipe] = [join(directory, "dump"), join(directory, "pipe")];
    writeFileSync(large, "-----BEGIN CERTIFICATE-----".padEnd(2_000_001));
    execFileSync("mkfifo", [pipe]);
    for (const file of [large, pipe, directory, "/dev/zero"])
      expect(await ask(file)).toMatchObject({ ...words, text: `${file} is not a file of at most 2 MB` });
  });

  test("a scheme mismatch in either direction suggests the fix", async () => {
    const plain = await checkHttp(at(await listening(createHttpServer())), {
      ...expected,
      tls: { serverName: null, authority: "any" },
    });
    expect(plain).toMatchObject({
      ok: false,
      text: expect.stringContaining("change https: to http:"),
    });
    const secret = await checkHttp(at(await listen()), expected);
    expect(secret).toMatchObject({
      ok: false,
      text: expect.stringContaining("change http: to https:"),
    });
  });
});

test("a text server serves only GET requests for its path", async () => {
  const server = await startTextServer({
    address: "127.0.0.1",
    port: 0,
    path: "/metrics",
    contentType: "text/plain",
    read: async () => "up 1\n",
  });
  const ask = (path: string, method = "GET") => fetch(`http://127.0.0.1:${server.port}${path}`, { method });
  expect(await (await ask("/metrics")).text()).toBe("up 1\n");
  expect((await ask("/")).status).toBe(404);
  expect((await ask("/metrics", "POST")).status).toBe(405);
  const taken = { address: "127.0.0.1", port: server.port, path: "/", contentType: "", read: async () => "" };
  await expect(startTextServer(taken)).rejects.toThrow("EADDRINUSE");
  await server.close();
});
