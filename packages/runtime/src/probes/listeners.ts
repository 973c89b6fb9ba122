/** Lists this node's listening sockets, and the connections that wait on them. */

import { canonicalAddress, fixedLanguage } from "@bulkhead/core/fleet";
import type { Listener } from "@bulkhead/core/probes";
import { runProgram } from "../run-program.ts";

type RunSs = (args: string[]) => Promise<{ stdout: string; stderr: string }>;

const runSs: RunSs = async (args) => {
  const env = { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", ...fixedLanguage };
  const result = await runProgram("ss", args, {
    env,
    timeoutMs: 10_000,
    outputLimitBytes: 2 ** 28,
    atLimit: "abandon",
  });
  if (result.code !== 0) throw new Error(`ss failed: ${result.stderr}`);
  return result;
};

/** Null if the list may be incomplete. With `-l`, the kernel skips its table of connections, so load does not slow this down. */
export async function readListeners(run = runSs): Promise<Listener[] | null> {
  const result = await run(["-Hlntu"]).catch(() => null);
  return result?.stderr === "" ? listenersIn(result.stdout) : null;
}

/** The local end is `0.0.0.0:80`, `[::]:80` (IPv6 only), `*:80` (both families) or an address, each with an optional `%interface`. */
const lineForm = /^(tcp|udp) +\S+ +(\d+) +\d+ +\[?([\da-f.:]+|\*)\]?(?:%(\S+))?:(\d+|\*)\s/;

export function listenersIn(listing: string): Listener[] | null {
  const found: Listener[] = [];
  for (const line of listing.split("\n")) {
    if (line === "") continue;
    const [, protocol, queue, local = "", device, port] = lineForm.exec(line) ?? [];
    const address = local === "*" ? local : canonicalAddress(local);
    if (address === null) return null;
    if (device === "lo" || port === "*") continue;
    const isUdp = protocol === "udp";
    found.push({
      protocol: isUdp ? "udp" : "tcp",
      address,
      port: Number(port),
      queued: isUdp ? 0 : Number(queue),
    });
  }
  return found;
}

/** Both endpoints of each connection to a port that no program has accepted, and that therefore has no inode. Null if `ss` fails. */
export async function readUnaccepted(port: number): Promise<string[] | null> {
  const filter = ["state", "established", "state", "close-wait", "sport", "=", `:${port}`];
  const result = await runSs(["-Htne", ...filter]).catch(() => null);
  if (result?.stderr !== "") return null;
  return result.stdout
    .split("\n")
    .filter((line) => / ino:0 /.test(line))
    .map((line) => line.split(/ +/).slice(3, 5).join(" "));
}
