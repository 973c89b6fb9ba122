import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { checkQuietly } from "./client-checks.ts";

it.each([
  ["HAProxy", "HTTP/1.1 400 Bad request\r\n", undefined],
  ["a TLS server", "\x15\x03\x03\x00\x02\x02\x32", undefined],
  ["a gRPC server", "\0\0\x06\x04\0\0\0\0\0", undefined],
  ["OpenSSH", "SSH-2.0-OpenSSH\r\n", true],
  ["MariaDB", "\x5a\0\0\0\x0a5.5.5-10.11", true],
])("tells whether %s greets", async (_, text, isGreeted) => {
  const server = createServer((socket) => socket.resume().end(text)).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const outcome = await checkQuietly({
    address: "127.0.0.1",
    port: (server.address() as AddressInfo).port,
    timeoutMs: 5_000,
  });
  expect([outcome.ok, outcome.isGreeted]).toEqual([true, isGreeted]);
});
