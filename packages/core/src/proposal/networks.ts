/** Proposes the networks of a pair. */
import { addressNextTo, cidrText, commonSubnets, type Machine, type OwnAddress } from "../draft/machines.ts";
import { entriesAt, mapAt, type PlainMap, textAt } from "../draft/plain-data.ts";
import { inSubnet, isIpv4, networkOf, parseCidr } from "../fleet/index.ts";

/** Networks of containers and virtual machines, and tunnels, which only run over another network. */
const localInterface = /^(docker|br-|virbr|podman|cni|lx[cd]br|veth|flannel|tun|wg|tailscale|zt)/;

const subnetOf = (address: string): string | null => {
  const cidr = parseCidr(address);
  return cidr && cidrText(networkOf(cidr));
};

/**
 * Two heartbeat paths, if the nodes share a second network on interfaces of its own. The network with the fewest other machines is
 * likeliest to be meant for that. Undefined leaves the default, which is the subnet of the service's address.
 */
export function heartbeatNetworks(
  all: readonly Machine[],
  nodes: readonly Machine[],
  address: string,
): PlainMap | undefined {
  const [ip = ""] = address.split("/");
  const inNetwork = (machine: Machine, subnet: string): OwnAddress | undefined =>
    addressNextTo(machine, subnet.split("/")[0] ?? "");
  const isSecondPath = (subnet: string): boolean =>
    new Set(nodes.map((node) => inNetwork(node, subnet)?.address)).size === nodes.length &&
    nodes.every((node) => {
      const own = inNetwork(node, subnet);
      const nic = own?.interface.split(":")[0];
      const first = addressNextTo(node, ip)?.interface.split(":")[0];
      return (
        own && isIpv4(own.address) && !own.isDynamic && nic !== first && !localInterface.test(own.interface)
      );
    });
  const users = (subnet: string): number => all.filter((machine) => inNetwork(machine, subnet)).length;
  const [second] = commonSubnets(nodes)
    .map(({ subnet }) => subnet)
    .filter(isSecondPath)
    .sort((a, b) => users(a) - users(b));
  if (second === undefined || !isIpv4(ip)) return undefined;
  return { service: { subnet: subnetOf(address) }, heartbeat: { subnet: second } };
}

/** A pair that lists its networks needs one for each address. Null if it has that already. */
export function missingNetwork(pair: PlainMap, address: string): PlainMap | null {
  const isListed = entriesAt(pair, "networks").some(([, network]) => {
    const cidr = parseCidr(textAt(network, "subnet"));
    return cidr !== null && inSubnet(address.split("/")[0] ?? "", cidr);
  });
  return isListed || Object.keys(mapAt(pair, "networks")).length === 0
    ? null
    : { subnet: subnetOf(address), role: "client" };
}
