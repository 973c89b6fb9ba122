/** Parsing the output of `ss -l`. */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { listenersIn, readListeners } from "./listeners.ts";

test("reads wildcards and addresses of both families, and skips sockets bound to the loopback interface", () => {
  const listing = `tcp LISTEN 0 511          0.0.0.0:80  0.0.0.0:*
tcp LISTEN 0 511             [::]:443    [::]:*
tcp LISTEN 0 511                *:8080      *:*
udp UNCONN 0 0   [fd09::100]%eth0:53     [::]:*
tcp LISTEN 0 5 [::ffff:10.9.0.100]:25       *:*
udp UNCONN 0 0         0.0.0.0%lo:123 0.0.0.0:*
`;
  expect(
    listenersIn(listing)?.map(({ protocol, address, port }) => `${protocol} ${address} ${port}`),
  ).toEqual(["tcp 0.0.0.0 80", "tcp :: 443", "tcp * 8080", "udp fd09::100 53", "tcp 10.9.0.100 25"]);
});

test.each([
  ["is missing", () => Promise.reject(new Error("ENOENT"))],
  ["prints an error", async () => ({ stdout: "", stderr: "RTNETLINK answers: No buffer space" })],
  ["prints an unknown format", async () => ({ stdout: "tcp LISTEN\n", stderr: "" })],
])("has no result if ss %s", async (_, run) => {
  expect(await readListeners(run)).toBeNull();
});

test.skipIf(process.platform !== "linux")("finds real TCP and UDP sockets", async () => {
  const address = "127.0.9.101";
  const [tcp, udp] = [createServer().listen(0, address), createSocket("udp4").bind(0, address)];
  onTestFinished(() => void (tcp.close(), udp.close()));
  await Promise.all([once(tcp, "listening"), once(udp, "listening")]);
  const listeners = await readListeners();
  expect(listeners).toContainEqual({
    protocol: "tcp",
    address,
    port: (tcp.address() as AddressInfo).port,
    queued: 0,
  });
  expect(listeners).toContainEqual({ protocol: "udp", address, port: udp.address().port, queued: 0 });
});
