/** Keeps the rules of mirror-rules.ts in the kernel, also after a firewall's reload. They work while the agent is down. */
import { errorText } from "@bulkhead/core/fleet";
import { groupAddresses, type MscsPolicy } from "@bulkhead/core/mscs";
import { type Clock, createSerialQueue, type Execute, executeOk, type Logger } from "@bulkhead/runtime";
import { type Family, mirrorRules, removal, tableOf } from "./mirror-rules.ts";

const periodMs = 15_000;

/** A copy of an IPv6 packet needs an IPv6 gateway, but the policy has none. These are from the discard prefix of RFC 6666. */
const standIns = ["100::b:1", "100::b:2"];

interface Options {
  node: string;
  clock: Clock;
  log: Logger;
  run: Execute;
}

/** Neither method rejects, because a pair also works without the mirror. */
export interface ClientMirror {
  /** Call this often; it limits its own rate. */
  maintain(policy: MscsPolicy): Promise<void>;
  remove(): Promise<void>;
}

export function createClientMirror({ node, clock, log, run }: Options): ClientMirror {
  let checked: { policy: MscsPolicy; at: number } | null = null;
  let lastError = "";
  const queue = createSerialQueue();

  function inTurn(work: () => Promise<void>): Promise<void> {
    return queue.run(work).catch((error: unknown) => {
      if (errorText(error) !== lastError)
        log.warn({ error: errorText(error) }, "cannot track the other node's newest connections");
      lastError = errorText(error);
    });
  }

  return {
    maintain(policy) {
      const [at, isNew] = [clock.monotonicMs(), checked?.policy !== policy];
      if (!isNew && at - (checked?.at ?? 0) < periodMs) return queue.idle();
      checked = { policy, at };
      const peer = policy.nodes.find((each) => each.node !== node);
      const peers = [peer?.address, peer?.secondAddress].flatMap((address) => address ?? []);
      return inTurn(async () => {
        for (const family of ["ip", "ip6"] as const) {
          const addresses = gatedAddresses(policy).filter(
            (address) => address.includes(":") === (family === "ip6"),
          );
          if (addresses.length > 0) await install(run, family, { addresses, peers });
          else if (isNew) await uninstall(run, family);
        }
      });
    },
    remove() {
      checked = null;
      return inTurn(() => uninstall(run, "ip").then(() => uninstall(run, "ip6")));
    },
  };
}

/** The addresses of an adopted pair have no gates. */
function gatedAddresses({ engine, groups }: MscsPolicy): string[] {
  return engine === "made" ? groupAddresses(groups) : [];
}

async function install(
  run: Execute,
  family: Family,
  { addresses, peers }: { addresses: string[]; peers: string[] },
): Promise<void> {
  if (family === "ip6") await routeStandIns(run, peers);
  const { chain, script } = mirrorRules(
    family,
    addresses,
    family === "ip" ? peers : standIns.slice(0, peers.length),
  );
  // Loading the rules again would empty the lists.
  if ((await run("nft", [`list chain ${tableOf(family)} ${chain}`])).code !== 0)
    await executeOk(run, ["nft", "-f", "-"], { stdin: script });
}

/** Gives each stand-in the MAC address of one of the peer's addresses. A peer that is down keeps its entry. */
async function routeStandIns(run: Execute, peers: readonly string[]): Promise<void> {
  for (const [index, peer] of peers.entries()) {
    const listed = await executeOk(run, ["ip", "-json", "neighbor", "show", "to", peer]);
    const known = (JSON.parse(listed) as { dev: string; lladdr?: string }[]).find(({ lladdr }) => lladdr);
    if (known === undefined) continue;
    const target = `${standIns[index]} dev ${known.dev}`;
    // This fails on a heartbeat network without IPv6, and the other one then carries the copies.
    await run("ip", ["-batch", "-"], {
      stdin: `route replace ${target}\nneighbor replace ${target} lladdr ${known.lladdr} nud permanent\n`,
    });
  }
}

async function uninstall(run: Execute, family: Family): Promise<void> {
  if (family === "ip6")
    await run("ip", ["-force", "-batch", "-"], {
      stdin: standIns.map((to) => `route delete ${to}\nneighbor flush to ${to} nud permanent\n`).join(""),
    });
  await run("nft", ["-f", "-"], { stdin: removal(family) });
}
