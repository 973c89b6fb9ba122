/** Connections redirected by DNAT: how conntrack lists them, and what happens if it cannot be read. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Connection } from "@bulkhead/core/wlbs";
import { expect, onTestFinished, test } from "vitest";
import { ConnectionReader } from "./connections.ts";
import { type Redirected, readRedirected } from "./conntrack.ts";

const vips = ["10.9.0.100", "fd09::100"];
const noTool = (): Promise<never> => Promise.reject(new Error("ENOENT"));
const client = (port: number): Connection => ({
  vip: "10.9.0.100",
  localPort: 8088,
  address: "10.9.0.200",
  port,
});
const entry = (state: string, port: number, reply = "src=172.17.0.2 dst=10.9.0.200 sport=80"): string =>
  `tcp      6 ${state}src=10.9.0.200 dst=10.9.0.100 sport=${port} dport=8088 ${reply} dport=${port} [ASSURED] mark=0 use=2`;

test("reads open, redirected connections to the virtual IPs from /proc", async () => {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-conntrack-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const table = join(directory, "nf_conntrack");
  const full = (last: string): string => `fd09:0000:0000:0000:0000:0000:0000:${last}`;
  const ipv4 = [
    entry("431999 ESTABLISHED ", 1),
    entry("59 CLOSE_WAIT ", 2),
    entry("", 3).replace("ASSURED", "OFFLOAD"),
    entry("119 TIME_WAIT ", 4),
    entry("9 CLOSE ", 5),
    entry("431999 ESTABLISHED ", 6, "src=10.9.0.100 dst=10.9.0.200 sport=8088"),
    entry("431999 ESTABLISHED ", 7).replace("dst=10.9.0.100", "dst=10.9.0.1"),
    entry("29 ", 8).replace("tcp      6", "udp      17"),
  ];
  const ipv6 = `ipv6     10 tcp      6 300 ESTABLISHED src=${full("0200")} dst=${full("0100")} sport=9 dport=443 packets=3 bytes=200 src=${full("0007")} dst=${full("0200")} sport=8443 dport=9 use=2`;
  writeFileSync(table, [...ipv4.map((line) => `ipv4     2 ${line}`), ipv6].join("\n"));
  const found = await readRedirected(vips, { run: noTool, table });
  expect(found?.map(({ connection }) => connection)).toEqual([
    ...[1, 2, 3].map(client),
    { vip: "fd09::100", localPort: 443, address: "fd09::200", port: 9 },
  ]);
});

test("uses the conntrack program without /proc, and returns null without either", async () => {
  const table = "/nonexistent/nf_conntrack";
  const run = async () => ({ code: 0, stdout: `${entry("300 ESTABLISHED ", 1)}\n`, stderr: "" });
  expect(await readRedirected(["10.9.0.100"], { run, table })).toEqual([
    { connection: client(1), target: { address: "172.17.0.2", port: 80 } },
  ]);
  expect(await readRedirected(vips, { run: noTool, table })).toBeNull();
});

function readerOf(sockets: Connection[], redirected: Redirected[] | null) {
  const listed = { times: 0 };
  const reader = new ConnectionReader({
    sockets: async () => sockets,
    redirected: async () => {
      listed.times += 1;
      return redirected;
    },
  });
  return { reader, listed };
}

test("a connection redirected to a local port counts once, under its original port", async () => {
  const target = { address: "10.9.0.100", port: 80 };
  const { reader } = readerOf(
    [{ ...client(1), localPort: 80 }, client(2)],
    [{ connection: client(1), target }],
  );
  expect(await reader.read(vips, false)).toEqual([client(2), client(1)]);
});

test("a host without DNAT lists conntrack only once", async () => {
  const { reader, listed } = readerOf([], []);
  for (const hasDnat of [false, false, false]) await reader.read(vips, hasDnat);
  expect(listed.times).toBe(1);
});

test("if conntrack cannot be listed, counting fails after the first redirected packet", async () => {
  const { reader } = readerOf([client(1)], null);
  expect(await reader.read(vips, false)).toEqual([client(1)]);
  await expect(reader.read(vips, true)).rejects.toThrow("Install the conntrack package");
  await expect(reader.read(vips, false)).rejects.toThrow("Install the conntrack package");
});
