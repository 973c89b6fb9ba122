/** Finds the programs that listen on a front host, and their systemd units. */

import type { BootUnit, ListeningServer, MachineQuery } from "@bulkhead/core/doctor";
import { canonicalAddress } from "@bulkhead/core/fleet";
import { type RunCommand, unitOfProcess } from "@bulkhead/runtime";
import type { ReadBootUnit } from "./boot-units.ts";
import { outputOf } from "./output.ts";

const serversMax = 512;

/** A container runtime or a user's own systemd decides whether these start. */
export const foreignUnits = /^(unknown$|user@|docker|containerd|libpod-|cri-|crio-|machine-|lxc)/;

export async function listeningServers(
  run: RunCommand,
  ports: MachineQuery["ports"],
  bootUnit: ReadBootUnit,
): Promise<ListeningServer[]> {
  if (ports.length === 0) return [];
  const servers = new Map<string, ListeningServer>();
  for (const line of (await outputOf(run, "ss", ["-Hlntup"])).split("\n")) {
    const [protocol, , , , local = ""] = line.split(/\s+/);
    const port = Number(local.slice(local.lastIndexOf(":") + 1));
    const key = `${protocol} ${local}`;
    if (protocol !== "tcp" && protocol !== "udp") continue;
    // A UDP socket on another port may be a client.
    const isWanted = protocol === "tcp" || ports.some(([first, last]) => port >= first && port <= last);
    if (servers.has(key) || !isWanted) continue;
    if (servers.size === serversMax) throw new Error(`More than ${serversMax} sockets are listening.`);
    const host = local
      .replace(/(%.*)?:\d+$/, "")
      .replaceAll(/[[\]]/g, "")
      .replace(/^::ffff:(?=\d+\.)/, "");
    const holders = [...line.matchAll(/\("(.+?)",pid=(\d+)/g)];
    const [, program = "The kernel", pid] = holders.find((holder) => holder[2] !== "1") ?? holders[0] ?? [];
    const unit = pid === "1" ? await socketUnit(run, port) : (unitOfProcess(pid) ?? "unknown");
    const boot: BootUnit = foreignUnits.test(unit)
      ? { unit, state: "unknown", startsAtBoot: null }
      : await bootUnit(unit);
    servers.set(key, { ...boot, protocol, address: canonicalAddress(host) ?? host, port, program });
  }
  return [...servers.values()];
}

/** Until the first client connects, only systemd holds the port of a socket-activated server. */
async function socketUnit(run: RunCommand, port: number): Promise<string> {
  const sockets = await outputOf(run, "systemctl", ["list-sockets", "--no-legend", "--full"]);
  return new RegExp(`:${port}\\s+(\\S+\\.socket)`).exec(sockets)?.[1] ?? "unknown";
}
