/** How this node is connected to the witness. Its daemon tells nobody by itself, so it is asked more than once a second. */
import { askSocket } from "@bulkhead/net";
import { execute, readQdeviceTool } from "@bulkhead/pacemaker";

const timeoutMs = 2_000;

/** Empty = the daemon does not say. */
export async function witnessState(): Promise<string> {
  return (readQdeviceTool(await askDaemon()) ?? readQdeviceTool(await askTool()))?.state ?? "";
}

/** As the tool does it: starting a program so often would be a large part of what the agent costs at rest. */
function askDaemon(): Promise<string> {
  return askSocket("/var/run/corosync-qdevice/corosync-qdevice.sock", "status\n", timeoutMs);
}

async function askTool(): Promise<string> {
  const done = await execute("corosync-qdevice-tool", ["-s"], { timeoutMs }).catch(() => null);
  return done?.stdout ?? "";
}
