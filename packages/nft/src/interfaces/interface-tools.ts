/** Runs the commands from `presence.ts`. All are idempotent: adding an existing item or removing a missing one succeeds. */

import { firstErrorLine, runTool } from "../tool.ts";
import { addCalls, type PresenceItem, removeCalls, type ToolCall } from "./presence.ts";

/** An interface that is down takes no route. The repair adds it once the interface is up. */
const alreadyExists = /File exists|device is not up|Network is down/;
const alreadyGone =
  /Cannot assign requested address|Cannot find device|No such (?:device|file|process)|not found/;
/** Fixes for known error messages. */
const fixes: [RegExp, string][] = [
  [
    /disabled on this device|Permission denied|Operation not permitted/,
    "IPv6 may be disabled on the interface (sysctl net.ipv6.conf.INTERFACE.disable_ipv6), or the agent is not running as root",
  ],
  [
    /Operation not supported/,
    "this type of interface does not support a second MAC; use multicast or direct mode, or the underlying interface",
  ],
];

export async function addItem(item: PresenceItem): Promise<void> {
  for (const call of addCalls(item)) {
    const isRoute = call.line.startsWith("route del");
    await runCall(call, isRoute ? alreadyGone : alreadyExists, `add ${item.value} to ${item.interface}`);
  }
}

/** Also succeeds if the interface is gone, because its items went with it. */
export async function removeItem(item: PresenceItem): Promise<void> {
  for (const call of removeCalls(item)) {
    await runCall(call, alreadyGone, `remove ${item.value} from ${item.interface}`);
  }
}

/** Closes all connections on these addresses, and resets the peer if the kernel supports it (INET_DIAG_DESTROY). */
export async function closeConnections(vips: readonly string[]): Promise<void> {
  const filter = vips.flatMap((vip, index) => [
    ...(index > 0 ? ["or"] : []),
    "src",
    vip.includes(":") ? `[${vip}]` : vip,
  ]);
  if (filter.length > 0) await runTool("ss", ["-K", "-H", "-n", "-t", ...filter]).catch(() => undefined);
}

async function runCall({ tool, line }: ToolCall, harmless: RegExp, action: string): Promise<void> {
  const result = await runTool(tool, line.split(" "));
  if (result.code === 0 || (result.stderr !== "" && harmless.test(result.stderr))) return;
  const fix =
    fixes.find(([refusal]) => refusal.test(result.stderr))?.[1] ?? "check the interface in the fleet file";
  throw new Error(`Cannot ${action}: ${firstErrorLine(result).replace(/\.+$/, "")}. How to fix: ${fix}.`);
}
