/**
 * A real Ethernet segment on one machine: network namespaces with one NIC each, joined by a bridge. Programs inside
 * them answer commands as JSON lines. Names include the process ID, so that concurrent runs don't collide.
 */
import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const prefix = `bhn${process.pid}`;
let segments = 0;

/** "ip netns exec" has its own mounts, so the stand-in ($0) replaces nft only for this program and its children. */
const withStandIn = `nft=$(command -v nft) && mount -t tmpfs none /mnt && cp "$nft" /mnt/nft && mount --bind "$0" "$nft" && exec "$@"`;

/** Whether we have the privileges to create network namespaces. */
export function canBuildSegments(): boolean {
  try {
    execFileSync("ip", ["netns", "add", `${prefix}try`], { stdio: "ignore" });
    execFileSync("ip", ["netns", "del", `${prefix}try`], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

export class Machine {
  readonly name: string;
  readonly number: number;
  readonly #namespace: string;
  #child: ChildProcessWithoutNullStreams | null = null;
  #answers: { resolve(value: unknown): void; reject(error: Error): void }[] = [];

  constructor(name: string, number: number, namespace: string) {
    this.name = name;
    this.number = number;
    this.#namespace = namespace;
  }

  get mac(): string {
    return `02:00:00:00:00:${this.number.toString(16).padStart(2, "0")}`;
  }

  get ipv4(): string {
    return `10.9.0.${this.number}`;
  }

  get ipv6(): string {
    return `fd09::${this.number.toString(16)}`;
  }

  /** The same machine, for a second program. The caller must kill it. */
  twin(): Machine {
    return new Machine(this.name, this.number, this.#namespace);
  }

  /** Runs a shell command in the namespace and returns its output. */
  sh(command: string): string {
    const args = ["netns", "exec", this.#namespace, "sh", "-c", command];
    return execFileSync("ip", args, { encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });
  }

  /**
   * Forgets the MACs of the other machines. It leaves out the VIPs, which start at 100: a host that announces one adds
   * and deletes its entry, and a flush fails if an entry that it has listed is gone.
   */
  forgetMachines(): void {
    this.sh("set -e; for to in 10.9.0.0/26 fd09::/122 fe80::/10; do ip neigh flush to $to; done");
  }

  /**
   * Starts `testing/PROGRAM.ts` in the namespace, or `PROGRAM.ts` for an absolute path. `editor` replaces nft with
   * `testing/editors/EDITOR.sh`, and `may` restricts the program to those capabilities.
   */
  run(program: string, { editor = null, may }: { editor?: string | null; may?: string[] } = {}): void {
    const path = fileURLToPath(new URL(`${program}.ts`, import.meta.url));
    const limits = may ? ["setpriv", `--bounding-set=-all,+${may.join(",+")}`] : [];
    const command = [...limits, process.execPath, path, this.name];
    const standIn = fileURLToPath(new URL(`editors/${editor}.sh`, import.meta.url));
    const inside = editor === null ? command : ["sh", "-c", withStandIn, standIn, ...command];
    const child = spawn("ip", ["netns", "exec", this.#namespace, ...inside]);
    this.#child = child;
    createInterface({ input: child.stdout }).on("line", (line) => this.#receive(line));
    child.stderr
      .setEncoding("utf8")
      .on("data", (text: string) => process.stderr.write(`${this.name}: ${text}`));
    child.on("close", () => {
      // The next program may already be running.
      if (this.#child !== null && this.#child !== child) return;
      this.#child = null;
      this.#fail(`${this.name} exited`);
    });
  }

  /** Sends a command to the program and waits for the response. */
  async ask<Answer>(command: string, ...args: unknown[]): Promise<Answer> {
    const child = this.#child;
    if (!child) throw new Error(`no program is running on ${this.name}`);
    const answer = await new Promise<unknown>((resolve, reject) => {
      this.#answers.push({ resolve, reject });
      child.stdin.write(`${JSON.stringify([command, ...args])}\n`);
    });
    return answer as Answer;
  }

  /** Kills the program with SIGKILL. */
  kill(): void {
    this.#child?.kill("SIGKILL");
    this.#child = null;
  }

  #receive(line: string): void {
    const { result, error } = JSON.parse(line) as { result?: unknown; error?: string };
    const waiting = this.#answers.shift();
    if (error === undefined) waiting?.resolve(result);
    else waiting?.reject(new Error(error));
  }

  #fail(cause: string): void {
    for (const { reject } of this.#answers.splice(0)) reject(new Error(cause));
  }
}

export class Segment {
  readonly #bridge: string;
  readonly machines: Machine[] = [];

  constructor() {
    segments += 1;
    this.#bridge = `${prefix}s${segments}`;
    execFileSync("ip", ["netns", "add", this.#bridge]);
    // Flood unknown destinations like a real switch. IGMP snooping goes by IP and would ignore the multicast MAC.
    this.sw("ip link add name sw0 type bridge mcast_snooping 0 && ip link set sw0 up");
  }

  /** Runs a shell command on the switch. */
  sw(command: string): string {
    return execFileSync("ip", ["netns", "exec", this.#bridge, "sh", "-c", command], { encoding: "utf8" });
  }

  /** Adds a machine with `eth0` on the segment. Its switch port is named after the machine. */
  add(name: string): Machine {
    const number = this.machines.length + 1;
    const namespace = `${this.#bridge}${name}`;
    const machine = new Machine(name, number, namespace);
    execFileSync("ip", ["netns", "add", namespace]);
    this.machines.push(machine);
    this.plug(machine);
    return machine;
  }

  /** Creates a machine's NIC and connects it to the switch. */
  plug(machine: Machine): void {
    const { name } = machine;
    this.sw(
      `ip link add name ${name} type veth peer name eth0 netns ${this.#bridge}${name} && ip link set ${name} master sw0 && ip link set ${name} up`,
    );
    machine.sh(
      `sysctl -qw net.ipv6.conf.eth0.accept_dad=0; ip link set lo up; ip link set eth0 address ${machine.mac}; ip link set eth0 up; ` +
        `ip addr add ${machine.ipv4}/24 dev eth0; ip addr add ${machine.ipv6}/64 dev eth0 nodad`,
    );
  }

  remove(): void {
    for (const machine of this.machines) machine.kill();
    for (const name of [...this.machines.map((machine) => `${this.#bridge}${machine.name}`), this.#bridge]) {
      execFileSync("ip", ["netns", "del", name]);
    }
  }
}

/** Sends one raw IP packet with Perl, because Node.js has no raw sockets. `payload` is the hex after the IP header. */
export function sendRaw(machine: Machine, to: string, packet: { protocol: number; payload: string }): void {
  const isIpv6 = to.includes(":");
  const family = isIpv6 ? "PF_INET6" : "PF_INET";
  const address = isIpv6
    ? `sockaddr_in6(0, inet_pton(AF_INET6, "${to}"))`
    : `sockaddr_in(0, inet_aton("${to}"))`;
  const program = `socket(S, ${family}, SOCK_RAW, ${packet.protocol}) or die $!; send(S, pack("H*", "${packet.payload}"), 0, ${address}) or die $!;`;
  machine.sh(`perl -MSocket=:all -e '${program}'`);
}

/** ICMP echo requests. The IPv4 one has a valid checksum; the kernel computes the ICMPv6 checksum. */
export const echoRequest = {
  ipv4: { protocol: 1, payload: "0800f7fd00010001" },
  ipv6: { protocol: 58, payload: "8000000000010001" },
};

/** Waits for a condition, and names it in the error on timeout. */
export async function until(
  what: string,
  holds: () => boolean | Promise<boolean>,
  limitMs = 15_000,
): Promise<void> {
  for (const end = performance.now() + limitMs; ;) {
    if (await holds()) return;
    if (performance.now() > end) throw new Error(`timed out waiting for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 30));
  }
}

/** Counts, per host, the accepted packets among those that the callback sends. `match` is an nft expression. */
export async function accepted(
  hosts: readonly Machine[],
  match: string,
  action: () => void,
): Promise<number[]> {
  const watch = [
    `add table netdev watch; add chain netdev watch in { type filter hook ingress device eth0 priority -10; }`,
    `add rule netdev watch in ${match} counter`,
    `add table inet watch; add chain inet watch pre { type filter hook prerouting priority -160; }`,
    `add rule inet watch pre ${match} counter`,
  ];
  for (const host of hosts) host.sh(`nft '${watch.join("; ")}'`);
  action();
  const counted = (host: Machine, family: string): number =>
    Number(/packets (\d+)/.exec(host.sh(`nft list table ${family} watch`))?.[1]);
  await until("all hosts to see the packet", () => hosts.every((host) => counted(host, "netdev") > 0));
  const taken = hosts.map((host) => counted(host, "inet"));
  for (const host of hosts) host.sh("nft 'delete table netdev watch; delete table inet watch'");
  return taken;
}
