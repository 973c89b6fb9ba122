/** A router between the test process and the VMs that ignores ARP with a multicast MAC, as RFC 1812 (3.3.2) requires. */
import { Background } from "../machines/background.ts";
import { expectSuccess } from "../machines/steps.ts";
import { runProgram } from "../system.ts";

const clientAddress = "10.77.8.2";

/** The section of a VM's systemd-networkd file that sends its responses through the router. */
export const routeToClient = `[Route]\nDestination=${clientAddress}/32\nGateway=10.77.0.254\n`;

/** The router exits with its standard input, which removes its interfaces and the routes through them. */
const router = `
ip link add servers type veth peer name router-port netns ${process.pid}
ip link add clients type veth peer name to-router netns ${process.pid}
ip address add 10.77.0.254/24 dev servers
ip address add 10.77.8.1/24 dev clients
for link in lo servers clients; do ip link set $link up; done
echo 1 > /proc/sys/net/ipv4/ip_forward
nft 'table arp strict { chain in { type filter hook input priority 0; @nh,64,8 & 1 == 1 drop; }; }'
echo ready; exec cat`;

/** While the router runs, the test process reaches these addresses only through it. */
export async function startStrictRouter(addresses: readonly string[]): Promise<Background> {
  const running = new Background("unshare", ["--net", "sh", "-ec", router]);
  await running.waitForLine("ready");
  const client = `
ip link set router-port master service up
ip address add ${clientAddress}/24 dev to-router
ip link set to-router up
for address in ${addresses.join(" ")}; do ip route add $address via 10.77.8.1; done`;
  await expectSuccess(runProgram("sh", ["-ec", client]));
  return running;
}
