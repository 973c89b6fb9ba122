/**
 * Reads the state of this node's connection to the witness. qdevice sends no notifications, so it is polled
 * more than once a second.
 */

import { requestOverSocket } from "@bulkhead/net";
import { readQdeviceTool } from "@bulkhead/pacemaker";
import { execute } from "@bulkhead/runtime";

const timeoutMs = 2_000;

/** Returns an empty string if qdevice does not respond. */
export async function witnessState(): Promise<string> {
  return (readQdeviceTool(await queryDaemon()) ?? readQdeviceTool(await queryTool()))?.state ?? "";
}

/**
 * Queries the socket directly, because spawning the tool this often would dominate the agent's idle CPU use.
 */
function queryDaemon(): Promise<string> {
  return requestOverSocket("/var/run/corosync-qdevice/corosync-qdevice.sock", "status\n", timeoutMs);
}

async function queryTool(): Promise<string> {
  const done = await execute("corosync-qdevice-tool", ["-s"], { timeoutMs }).catch(() => null);
  return done?.stdout ?? "";
}
