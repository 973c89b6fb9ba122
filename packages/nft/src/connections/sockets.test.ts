/** Parsing the output of `ss`, and the fallback if it fails. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { connectionsIn, readConnections } from "./sockets.ts";

test("reads IPv4, mapped and IPv6 addresses, with or without an interface", () => {
  const listing = `ESTAB      0 0          10.9.0.100%eth0:80    10.9.0.200:40000
CLOSE-WAIT 1 0 [::ffff:10.9.0.100]:9000 [::ffff:10.9.0.202]:40004
SYN-RECV   0 0    [fd09::100]%eth0:443           [fd09::c8]:40005  
ESTAB      0 0            10.9.0.1:80            10.9.0.200:40001
ESTAB      0 0          10.9.0.100:80            10.9.0.100:40002
`;
  expect(connectionsIn(listing, ["10.9.0.100", "fd09::100"])).toEqual([
    { vip: "10.9.0.100", localPort: 80, address: "10.9.0.200", port: 40_000 },
    { vip: "10.9.0.100", localPort: 9000, address: "10.9.0.202", port: 40_004 },
    { vip: "fd09::100", localPort: 443, address: "fd09::c8", port: 40_005 },
  ]);
});

test.skipIf(process.platform !== "linux").each([
  ["is missing", () => Promise.reject(new Error("ENOENT"))],
  ["is killed", async () => ({ code: null, stdout: "", stderr: "" })],
  ["prints an error", async () => ({ code: 0, stdout: "", stderr: "RTNETLINK answers: No buffer space" })],
  ["prints an unknown format", async () => ({ code: 0, stdout: "tcp ESTAB\n", stderr: "" })],
])("finds a connection even if ss %s", async (_, run) => {
  const vip = "127.0.9.100";
  const server = createServer().listen(0, vip);
  await once(server, "listening");
  const localPort = (server.address() as AddressInfo).port;
  const client = connect({ host: vip, port: localPort, localAddress: "127.0.0.1" });
  onTestFinished(() => void (client.destroy(), server.close()));
  await Promise.all([once(server, "connection"), once(client, "connect")]);
  const wanted = { vip, localPort, address: "127.0.0.1", port: client.localPort };
  expect(await readConnections([vip], run)).toContainEqual(wanted);
});
