/** Collects the evidence for which machine this node's fence devices switch. It changes nothing. */

import { lookup } from "node:dns/promises";
import {
  type FenceDevice,
  type FenceWiring,
  fenceDevicesOf,
  fenceParameters,
  fenceTarget,
  type MscsPolicy,
  statusInput,
} from "@bulkhead/core/mscs";
import type { Execute } from "@bulkhead/runtime";

/** `policy` has its secrets resolved, and `run` is outside the sandbox. */
export async function fenceWiringOf(run: Execute, policy: MscsPolicy, node: string): Promise<FenceWiring> {
  const devices = fenceDevicesOf(policy.fencing);
  const hasBoard = devices.some((device) => fenceTarget(device, node).kind === "board");
  const [lan, uuid, ...targets] = await Promise.all([
    hasBoard ? outputOf(run, ["ipmitool", "lan", "print"]) : "",
    outputOf(run, ["cat", "/sys/class/dmi/id/product_uuid"]),
    ...devices.map((device) => targetLabels(run, device, node)),
  ]);
  const identities = [/^IP Address +: (\S+)/m.exec(lan)?.[1], uuid.trim()].flatMap((id) => id || []);
  return { identities, targets };
}

async function targetLabels(run: Execute, device: FenceDevice, node: string): Promise<string[]> {
  const { kind, host, port, plugs } = fenceTarget(device, node);
  if (kind === "board") {
    // Several machines share such an address.
    if (host === null || port !== "" || plugs.length > 0) return [];
    const addresses = await lookup(host, { all: true }).catch(() => []);
    return [...new Set([host, ...addresses.map(({ address }) => address)])];
  }
  const input = statusInput({ ...fenceParameters(device, node), pcmk_status_action: "list" }, node);
  // Each line has a plug and its alias, which is an outlet's label, or a virtual machine's name or UUID.
  const rows = (await outputOf(run, [`/usr/sbin/${device.agent}`], input))
    .split("\n")
    .map((line) => line.split(",").map((cell) => cell.trim()));
  const labels = (plugs.length > 0 ? plugs : [node]).flatMap(
    (plug) => rows.find(([first]) => first === plug) ?? plug,
  );
  return labels.flatMap((label) => label.slice(0, 200) || []);
}

/** Empty if the program is missing or fails. */
async function outputOf(run: Execute, [program = "", ...args]: string[], stdin = ""): Promise<string> {
  const done = await run(program, args, { stdin, timeoutMs: 15_000 }).catch(() => null);
  return done?.code === 0 ? done.stdout : "";
}
