/** Checks from a client and from the network that the fleet's certificates protect a database. */
import { expect } from "vitest";
import { inNode } from "../system.ts";
import { patience, protectedPair, sh, sql } from "./pair.ts";

const caFile = "/etc/bulkhead-postgresql/root.crt";

/** The client is not enrolled, so its admin copies the file from a machine of the fleet. */
export async function trustDatabases(from: string): Promise<void> {
  const certificate = await sh(from, `setpriv --reuid nobody cat ${caFile}`);
  const { code, stderr } = await inNode(
    "client",
    ["sh", "-ec", 'mkdir -p "${0%/*}"; cat >"$0"', caFile],
    certificate,
  );
  expect(code, stderr).toBe(0);
}

export async function expectVerifiedReplication(): Promise<void> {
  const { replica } = await protectedPair();
  const upstream = () => sql(replica, "SELECT conninfo FROM pg_stat_wal_receiver WHERE status = 'streaming'");
  await expect.poll(upstream, patience).toContain("sslmode=verify-full");
}

/** Prints those of its arguments that have passed any interface in clear text, once the first one has. */
const sniffer = `import socket, sys, time
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(3))
link.setsockopt(socket.SOL_SOCKET, 33, 1 << 26)  # SO_RCVBUFFORCE
link.settimeout(60)
open("/run/sniffing", "w")
seen, end = set(), time.time() + 60
while sys.argv[1] not in seen and time.time() < end:
    packet = link.recv(1 << 17)
    seen.update(word for word in sys.argv[1:] if word.encode() in packet)
print(*sorted(seen))`;

/** A query without TLS ends the capture on the primary, and shows that it would have found a row. */
export async function expectNothingInClear(uri: string): Promise<void> {
  const { primary } = await protectedPair();
  const [row, last] = ["confidential-row", "sent-without-tls"];
  const capture = inNode(primary, ["python3", "-c", sniffer, last, row, new URL(uri).password]);
  await sh(primary, "timeout 30 sh -c 'until rm /run/sniffing 2>/dev/null; do sleep 0.1; done'");
  const statements = `-c "CREATE TABLE notes AS SELECT '${row}'" -c 'TABLE notes'`;
  expect(await sh("client", `psql -XqAt '${uri}' ${statements}`)).toBe(row);
  await sh("client", `psql -XqAt '${uri.replace(/\?.*/, "?sslmode=disable")}' -c "SELECT '${last}'"`);
  const { stdout, stderr } = await capture;
  expect(stdout.trim(), stderr).toBe(last);
}
