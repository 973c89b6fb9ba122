/** The single definition of the lab's nodes, their roles and their addresses. See "Nodes" in docs/internals/lab.md. */

export type Tier = "front" | "back";

export interface NodeSpec {
  name: string;
  kind: "web" | "db" | "witness" | "client" | "router" | "spare";
  tier: Tier;
  /** Addresses on `eth0`, the service network. The first is the primary address. */
  serviceAddresses: string[];
  /** Its `eth0` is behind the router instead. */
  isRemote?: true;
  /** The network that it reaches through the router. */
  route?: { to: string; via: string };
  /** Address on `hb0`, the pair's second heartbeat network; null = the node has no such interface. */
  heartbeatAddress: string | null;
  /** Address on `mgmt0`, the management network. */
  mgmtAddress: string;
  /** Whether the node runs an agent. */
  managed: boolean;
  /** The lab's systemd units to enable when the node's disk is created. */
  units: string[];
  /** The pair that a `db` node belongs to; null for other nodes. */
  pair: PairNumber | null;
  /** The block devices that the node can access. */
  disks: readonly DiskSpec[];
}

/** Interfaces whose cables can be unplugged. */
export const linkNames = ["eth0", "hb0"] as const;
export type LinkName = (typeof linkNames)[number];

type PairNumber = 1 | 2;

/**
 * `recommended` is the site that `bulkhead init` proposes. The others have a front cluster in multicast mode, and fencing. With
 * `by-hand`, there are two pairs, and the second has no agents so that it can be set up manually. With `recommended` and
 * `replicated`, each node has a disk of its own instead of the shared ones.
 */
export const pairChoices = [
  "recommended",
  "one",
  "two",
  "by-hand",
  "replicated",
  "replicated-and-by-hand",
] as const;
export type PairChoice = (typeof pairChoices)[number];

export const isReplicated = (pairs: PairChoice): boolean =>
  pairs === "recommended" || pairs.startsWith("replicated");

/** A disk that both nodes of a pair can access but only one may mount, or a node's own data disk. */
export interface DiskSpec {
  name: string;
  pair: PairNumber;
  /** Where a node mounts its own disk at boot. Unset for a shared disk. */
  mount?: string;
  /** Size of the image; the file is sparse. */
  sizeBytes: number;
  /**
   * The disk's initial contents. The `debian` ones are a cluster in Debian's layout: with the shop, without it, or as the role
   * `postgresql` leaves it.
   */
  content: "postgresql" | "mosquitto" | "debian-shop" | "debian-empty" | "debian-role" | "nothing";
}

const mebibyte = 1024 ** 2;

export const diskSpecs: readonly DiskSpec[] = [
  { name: "sql", pair: 1, sizeBytes: 1024 * mebibyte, content: "postgresql" },
  { name: "queue", pair: 1, sizeBytes: 128 * mebibyte, content: "mosquitto" },
  { name: "sql-2", pair: 2, sizeBytes: 1024 * mebibyte, content: "postgresql" },
];

export const network = {
  serviceBridge: "br-svc",
  heartbeatBridge: "br-hb",
  mgmtBridge: "br-mgmt",
  remoteBridge: "br-remote",
  /** The router on the service network, and on the network behind it. */
  router: { near: "10.77.0.254", far: "10.79.0.254" },
  prefixLength: 24,
  prefixLength6: 64,
  vip: "10.77.0.100",
  vip6: "fd77::100",
  groupAddress: "10.77.0.50",
  queueAddress: "10.77.0.51",
  secondGroupAddress: "10.77.0.52",
  controllerAddress: "10.77.9.1",
  controllerPort: 7700,
} as const;

/** The client uses many source addresses, so that rules with address affinity still spread its traffic. */
const clientAddresses = Array.from({ length: 16 }, (_, index) => `10.77.0.${200 + index}`);

const web = (index: number): NodeSpec => ({
  name: `web-${index}`,
  kind: "web",
  tier: "front",
  serviceAddresses: [`10.77.0.${index}`],
  heartbeatAddress: null,
  mgmtAddress: `10.77.9.${10 + index}`,
  managed: true,
  units: ["shop", "nginx"],
  pair: null,
  disks: [],
});

/** Both nodes of a replicated pair get a database cluster, as on new machines. Only the first can contain data. */
const ownDisk = (index: number, pair: PairNumber, pairs: PairChoice): DiskSpec => ({
  name: `db-${index}`,
  pair,
  mount: "/var/lib/postgresql",
  sizeBytes: Number(process.env["BULKHEAD_LAB_DISK_MB"] ?? 2048) * mebibyte,
  content:
    pairs === "recommended"
      ? "debian-role"
      : ((["debian-shop", "debian-empty"] as const)[index - 1] ?? "nothing"),
});

const db = (index: number, pair: PairNumber, pairs: PairChoice): NodeSpec => ({
  name: `db-${index}`,
  kind: "db",
  tier: "back",
  serviceAddresses: [`10.77.0.${10 + index}`],
  heartbeatAddress: `10.78.0.${10 + index}`,
  mgmtAddress: `10.77.9.${20 + index}`,
  managed: pair === 1 || pairs === "two",
  units: [],
  pair,
  disks: isReplicated(pairs) ? [ownDisk(index, pair, pairs)] : diskSpecs.filter((disk) => disk.pair === pair),
});

const witness: NodeSpec = {
  name: "witness-1",
  kind: "witness",
  tier: "back",
  serviceAddresses: ["10.77.0.20"],
  heartbeatAddress: null,
  mgmtAddress: "10.77.9.30",
  managed: true,
  units: [],
  pair: null,
  disks: [],
};

const client: NodeSpec = {
  name: "client",
  kind: "client",
  tier: "front",
  serviceAddresses: clientAddresses,
  heartbeatAddress: null,
  mgmtAddress: "10.77.9.40",
  managed: false,
  units: ["traffic"],
  pair: null,
  disks: [],
};

const router: NodeSpec = {
  ...client,
  name: "router",
  kind: "router",
  serviceAddresses: [network.router.near],
  mgmtAddress: "10.77.9.50",
  units: [],
};

const behindRouter = (name: string, kind: "client" | "spare", host: number): NodeSpec => ({
  ...router,
  name,
  kind,
  isRemote: true,
  route: { to: "10.77.0.0/24", via: network.router.far },
  serviceAddresses: [`10.79.0.${host}`],
  mgmtAddress: `10.77.9.${50 + host}`,
  managed: kind === "spare",
});

/** Adds a router, with a client and two observers behind it. */
export function withRouter(specs: readonly NodeSpec[]): NodeSpec[] {
  const route = { to: "10.79.0.0/24", via: network.router.near };
  const remote = [
    behindRouter("spare-1", "spare", 1),
    behindRouter("spare-2", "spare", 2),
    behindRouter("remote", "client", 3),
  ];
  return [...specs.map((spec) => ({ ...spec, route })), router, ...remote];
}

export function nodeSpecs(pairs: PairChoice = "one"): NodeSpec[] {
  const second = ["recommended", "one", "replicated"].includes(pairs)
    ? []
    : [db(3, 2, pairs), db(4, 2, pairs)];
  return [web(1), web(2), web(3), db(1, 1, pairs), db(2, 1, pairs), ...second, witness, client];
}

/** The device path of a shared disk on its nodes. */
export function diskDevice(disk: DiskSpec): string {
  return `/dev/disk/by-id/bulkhead-lab-${disk.name}`;
}

/** The IPv6 counterpart of a service network address: 10.77.0.12 becomes fd77::12. */
export function serviceAddress6(address: string): string {
  return `fd77::${address.split(".").at(-1)}`;
}

/** Paths that the fabric creates in a node's file system. */
export const guestPaths = {
  /** Contains the init socket, unit states, power socket, runtime and lab programs. */
  root: "/run/lab",
  node: "/run/lab/node",
  apps: "/run/lab/src/apps/lab/src",
} as const;
