/** Gives each backup repository to its machine and to the nodes of its pair. */
import { getOwn, inSubnet, markShared, parseCidr, type Repository } from "../fleet/index.ts";
import { defaultBackupDirectory, type MscsPolicy, scheduleOf, stanzaOf } from "../mscs/index.ts";
import { type Policies, pairsOf } from "./clusters.ts";
import { addressIn, witnessAddress } from "./pair-networks.ts";
import type { Intent, Inventory, NodePolicy } from "./types.ts";

interface Fleet {
  intent: Intent;
  inventory: Inventory;
  /** The deployed policies. */
  before: Policies;
}

/** Each repository once. */
export function repositoriesIn(policies: Policies): Repository[] {
  return Object.entries(policies).flatMap(([node, { repositories = [] }]) =>
    repositories.filter(({ machine }) => machine.node === node),
  );
}

/** A backup machine without a policy gets `spare`. */
export function withRepositories(policies: Policies, fleet: Fleet, spare: NodePolicy): Policies {
  const all = [...pairsOf(policies).values()].flatMap((pair) => repositoriesOf(pair, fleet));
  const result = new Map(Object.entries(policies));
  for (const { machine } of all) if (!result.has(machine.node)) result.set(machine.node, spare);
  for (const [node, policy] of result) {
    if (policy.service === "wlbs") continue;
    const { repositories: old, ...rest } = policy;
    const own = all.filter(({ machine, nodes }) => [machine, ...nodes].some((one) => one.node === node));
    if (own.length > 0) result.set(node, { ...rest, repositories: own });
    else if (old) result.set(node, rest);
  }
  return Object.fromEntries(result);
}

function repositoriesOf(pair: MscsPolicy, { intent, inventory, before }: Fleet): Repository[] {
  const { cluster } = pair;
  return pair.groups.flatMap((group) => {
    const { backup } = group;
    const server = group.resources.find((one) => one.type === "replicatedPostgresql");
    if (!backup?.machine || !server) return [];
    const node = backup.machine;
    // A machine with an unplugged cable reports no address.
    const deployed = getOwn(before, node)?.repositories?.find(
      (one) => one.cluster === cluster && one.machine.node === node,
    );
    const address =
      (node === pair.witness?.node
        ? pair.witness.address
        : witnessAddress(intent, inventory, { cluster, node })) ?? deployed?.machine.address;
    if (address === undefined) return [];
    // Otherwise the machine is behind a router, which an internal network doesn't have.
    const network =
      pair.networks.find(({ subnet }) =>
        [parseCidr(subnet)].some((cidr) => cidr && inSubnet(address, cidr)),
      ) ?? pair.networks.find(({ role }) => role !== "internal");
    const nodes = pair.nodes.map((member) => ({
      node: member.node,
      address:
        (network?.link === 1 && member.secondAddress) ||
        (network?.link === null &&
          addressIn(intent, inventory, { node: member.node, subnet: network.subnet })) ||
        member.address,
    }));
    const { dailyAt, keepDays } = scheduleOf(backup);
    return markShared({
      cluster,
      group: group.name,
      stanza: stanzaOf(cluster, group),
      machine: { node, address },
      nodes,
      port: server.port,
      directory: backup.directory ?? (backup.s3 ? "/" : defaultBackupDirectory),
      encryptionKey: backup.encryptionKey ?? "",
      s3: backup.s3 ?? null,
      dailyAt,
      keepDays,
    });
  });
}
