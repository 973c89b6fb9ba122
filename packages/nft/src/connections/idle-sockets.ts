/** Finds and closes the sockets that carry no data. */
import type { Connection, IdleConnection } from "@bulkhead/core/wlbs";
import { firstErrorLine, runTool } from "../tool.ts";
import { connectionsIn } from "./sockets.ts";

/** The kernel limits a filter to 64 KB. */
const batchSize = 200;

async function runSs(args: readonly string[]): Promise<string> {
  const result = await runTool("ss", args);
  if (result.code !== 0 || result.stderr !== "") throw new Error(`ss failed: ${firstErrorLine(result)}`);
  return result.stdout;
}

/** `ss` omits a time that is zero. */
const timeIn = (line: string, name: string): number =>
  Number(new RegExp(` ${name}:(\\d+)`).exec(line)?.[1] ?? 0);

export async function readIdleConnections(vips: readonly string[]): Promise<IdleConnection[]> {
  const listing = await runSs(["--tcp", "--numeric", "--info", "--oneline", "--no-header"]);
  return listing.split("\n").flatMap((line) => {
    const connection = /^ESTAB +0 +0 /.test(line) ? connectionsIn(line, vips)?.[0] : undefined;
    return connection
      ? { ...connection, idleMs: Math.min(timeIn(line, "lastsnd"), timeIn(line, "lastrcv")) }
      : [];
  });
}

/** Resets them. Returns how many were closed, which is none if the kernel lacks INET_DIAG_DESTROY. */
export async function closeSockets(connections: readonly Connection[]): Promise<number> {
  const filters = connections.map(
    ({ vip, localPort, address, port }) => `( src [${vip}]:${localPort} and dst [${address}]:${port} )`,
  );
  let closed = 0;
  for (let at = 0; at < filters.length; at += batchSize) {
    const filter = filters.slice(at, at + batchSize).join(" or ");
    closed += (await runSs(["--kill", "--tcp", "--numeric", "--no-header", filter])).split("\n").length - 1;
  }
  return closed;
}
