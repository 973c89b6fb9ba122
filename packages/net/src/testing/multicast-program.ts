/**
 * Helper for `multicast-socket.lab.test.ts`: two hosts in separate network namespaces, joined by a veth pair. The first process
 * starts the second with the argument `peer`. Like real hosts, they communicate by heartbeats.
 */
import { execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { type MulticastTransport, openMulticast } from "../multicast-socket.ts";

const sh = (command: string): string => execFileSync("sh", ["-c", command], { encoding: "utf8" });
const until = async (what: string, holds: () => boolean): Promise<void> => {
  for (const end = performance.now() + 60_000; !holds();) {
    if (performance.now() > end) throw new Error(`no ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
};

interface Host {
  heard: string[];
  broken: string[];
  open(group: string): Promise<MulticastTransport>;
}

function hostAt(address: string): Host {
  const heard: string[] = [];
  const broken: string[] = [];
  const open = (group: string): Promise<MulticastTransport> =>
    openMulticast({
      group,
      port: 7719,
      address,
      onDatagram: (bytes, from) => heard.push(`${from} ${Buffer.from(bytes).toString()}`),
      onBroken: (reason) => broken.push(reason),
    });
  return { heard, broken, open };
}

const group = "239.255.77.1";
if (process.argv[2] === "peer") await peer();
else await main();

/** Answers the first heartbeat, after first sending to another group and by unicast; neither may be received. */
async function peer(): Promise<void> {
  process.stdout.write("here\n");
  await new Promise((resolve) => process.stdin.once("data", resolve));
  const host = hostAt("10.0.0.2");
  const beats = await host.open(group);
  const elsewhere = await host.open("239.255.77.2");
  const stranger = createSocket("udp4");
  process.stdout.write("open\n");
  await until("beat", () => host.heard.length > 0);
  elsewhere.send(Buffer.from("other group"));
  await new Promise<void>((resolve) => stranger.send("stray", 7719, "10.0.0.1", () => resolve()));
  beats.send(Buffer.from("two"));
  await until("farewell", () => host.heard.length > 1);
  process.stdout.write(`${JSON.stringify(host.heard)}\n`);
  process.exit(0);
}

async function main(): Promise<void> {
  // `ip link` complains about other tests' files in /run/netns, whose mounts don't reach this namespace.
  sh("mount -t tmpfs none /run");
  const child = spawn("unshare", ["-n", process.execPath, process.argv[1] ?? "", "peer"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  await until("peer", () => output.includes("here"));
  sh(`ip link set lo up; ip link add eth0 type veth peer name eth0 netns ${child.pid}`);
  sh("ip addr add 10.0.0.1/24 dev eth0; ip link set eth0 up");
  sh(`nsenter -t ${child.pid} -n sh -c 'ip addr add 10.0.0.2/24 dev eth0; ip link set eth0 up'`);
  // The kernel drops outgoing packets until it has detected the carrier.
  const linkChecks = ["ip -o link show eth0", `nsenter -t ${child.pid} -n ip -o link show eth0`];
  await until("cable", () => linkChecks.every((command) => sh(command).includes("state UP")));
  const host = hostAt("10.0.0.1");
  const beats = await host.open(group);
  const second = await host.open(group);
  child.stdin.write("go\n");
  await until("open peer", () => output.includes("open"));
  beats.send(Buffer.from("one"));
  await until("answer", () => host.heard.length > 1);
  // Send and close immediately: a departing host's farewell must still go out.
  beats.send(Buffer.from("farewell"));
  await beats.close();
  await until("peer exit", () => child.exitCode !== null);
  // The veth pair disappears with the namespace at its other end.
  await until("link removal", () => !sh("ip -o link").includes("eth0"));
  second.send(Buffer.from("nobody"));
  await until("failure callback", () => host.broken.length > 0);
  process.stdout.write(
    `${JSON.stringify({ here: host.heard, there: JSON.parse(output.trim().split("\n").at(-1) ?? "") as unknown })}\n`,
  );
  process.exit(0);
}
