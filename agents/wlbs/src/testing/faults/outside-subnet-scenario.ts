/**
 * Virtual IPs from other subnets, with strict reverse path filtering. Clients: one in the hosts' subnet with an on-link route, one
 * on the link in the virtual IP's subnet, and one behind a router. WLBS_MODE sets the delivery mode.
 */
import { inside, sh, start, until } from "../namespaces.ts";
import { count } from "../tally.ts";
import {
  clientNamespace,
  each,
  file,
  first,
  hosts,
  isHealthy,
  policy,
  printResultsAndExit,
  section,
  startAgent,
  waitForProblem,
} from "./fixture.ts";
import { addNamespace, type Namespace } from "./network.ts";

const [single, inSubnet] = ["10.88.0.100", "10.89.0.100"];
const vips = [{ address: single, prefixLength: 32 }, { address: inSubnet, prefixLength: 24 }, ...policy.vips];

const router = await addNamespace("router", 254);
const neighbor = await addNamespace("neighbor", 150, ["10.89.0.5/24"]);
const remote = await addNamespace("remote", 151);
inside(neighbor, "ip addr del 10.9.0.150/24 dev eth0");
sh(`ip link set remote nomaster; ip link set remote netns ${router.holder.pid}`);
inside(
  remote,
  "ip -4 addr flush dev eth0; ip addr add 10.90.0.2/24 dev eth0; ip route add default via 10.90.0.1",
);
inside(
  router,
  `ip addr add 10.90.0.1/24 dev remote; ip link set remote up; sysctl -qw net.ipv4.ip_forward=1; ip route add ${single} dev eth0`,
);
inside(clientNamespace, `ip route add ${single} dev eth0`);
each(hosts, "sysctl -qw net.ipv4.conf.all.rp_filter=1; ip route add 10.90.0.0/24 via 10.9.0.254");

/** The hosts that answer 40 connections. */
async function servers(namespace: Namespace, from: string, to: string): Promise<string[]> {
  const client = start(namespace, [file("../client-program.ts"), to, from]);
  const { connections } = await client.ask({ verb: "hold", name: "all", port: 80, count: 40 });
  client.kill("SIGKILL");
  return Object.keys(count((connections as { host: string }[]).map(({ host }) => host))).sort();
}

await Promise.all(hosts.map((host) => startAgent(host, { wlbs: { ...policy, vips } })));
await until("a healthy cluster", isHealthy);
await section("served", async () => ({
  onLink: await servers(clientNamespace, "10.9.0.200", single),
  inSubnet: await servers(neighbor, "10.89.0.5", inSubnet),
  routed: await servers(remote, "10.90.0.2", single),
}));
await section("conflict", async () => {
  inside(router, `ip addr add ${single}/32 dev eth0`);
  return (await waitForProblem(first, "duplicate-vip")).text;
});
await section("routes after stop", async () => {
  await first.agent.ask({ verb: "wlbs.stop" });
  await until("the route to go", () => !inside(first.namespace, "ip route").includes("10.89."));
  return each(hosts, "ip route show 10.89.0.0/24").map((routes) => routes.trim());
});
printResultsAndExit();
