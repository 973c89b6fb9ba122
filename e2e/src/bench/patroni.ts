/**
 * The baseline for replicated PostgreSQL: Debian's Patroni in synchronous mode on db-3 and db-4, with etcd on both and on the witness.
 * Clients try both nodes at once, so no proxy or floating address adds to Patroni's times.
 */
import type { Row } from "@bulkhead/testkit/results/rows";
import { healAll } from "../fleet.ts";
import { inNode, outputOf, until } from "../system.ts";
import { baselineNodes, nodeAddress } from "./baseline-pair.ts";
import type { BenchPair } from "./pairs.ts";

type PatroniNode = (typeof baselineNodes)[number];

/** The documented minimum of each. */
const tightestTimers = { ttl: 20, loop_wait: 1, retry_timeout: 3 };

const etcdMembers = { ...nodeAddress, "witness-1": "10.77.0.20" };
/** On the same kind of disk as Bulkhead's pair, so that commits cost the same. */
const dataDirectory = "/var/lib/postgresql/patroni";

const etcdSettings = (address: string): string => `ETCD_LISTEN_PEER_URLS=http://${address}:2380
ETCD_INITIAL_ADVERTISE_PEER_URLS=http://${address}:2380
ETCD_LISTEN_CLIENT_URLS=http://${address}:2379
ETCD_ADVERTISE_CLIENT_URLS=http://${address}:2379
ETCD_INITIAL_CLUSTER=${Object.entries(etcdMembers)
  .map(([name, member]) => `${name}=http://${member}:2380`)
  .join(",")}
`;

/** The key and the certificate. */
const tlsFile = "/var/lib/postgresql/patroni.pem";

/** PostgreSQL has the same settings as in the lab's own pair, which encrypts its clients' connections and its replication. */
const patroniSettings = (node: PatroniNode, programs: string): object => ({
  scope: "bench",
  name: node,
  restapi: { listen: `${nodeAddress[node]}:8008`, connect_address: `${nodeAddress[node]}:8008` },
  etcd3: { hosts: Object.values(etcdMembers).map((address) => `${address}:2379`) },
  bootstrap: {
    dcs: {
      ...tightestTimers,
      synchronous_mode: true,
      postgresql: { use_pg_rewind: true, parameters: { max_connections: 60, shared_buffers: "16MB" } },
    },
    initdb: [{ encoding: "UTF8" }, { locale: "C" }],
  },
  postgresql: {
    listen: "*:5432",
    connect_address: `${nodeAddress[node]}:5432`,
    use_unix_socket: true,
    data_dir: dataDirectory,
    bin_dir: programs,
    authentication: {
      superuser: { username: "postgres" },
      replication: { username: "replicator", password: "bench" },
    },
    parameters: {
      unix_socket_directories: "/run/postgresql",
      ssl: "on",
      ssl_cert_file: tlsFile,
      ssl_key_file: tlsFile,
    },
    pg_hba: ["local all all trust", "local replication all trust"].concat(
      ["all", "replication"].map((database) => `host ${database} all 10.77.0.0/24 trust`),
    ),
  },
});

const shopSchema = `CREATE ROLE shop LOGIN; CREATE DATABASE shop OWNER shop;
\\connect shop shop
CREATE TABLE ledger (seq bigint PRIMARY KEY, written timestamptz NOT NULL DEFAULT clock_timestamp());
CREATE TABLE visits (host text PRIMARY KEY, count bigint NOT NULL);
`;

/** Starts etcd and Patroni, and creates the shop's tables, unless an earlier benchmark has. */
export async function setUpPatroni(): Promise<void> {
  if ((await leader()) !== null) return;
  for (const [node, address] of Object.entries(etcdMembers)) {
    await outputOf(node, ["tee", "/etc/default/etcd"], etcdSettings(address));
    await outputOf(node, ["systemctl", "enable", "--now", "--no-block", "etcd"]);
  }
  for (const node of baselineNodes) {
    const programs = await outputOf(node, [
      "sh",
      "-c",
      "ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1",
    ]);
    await outputOf(node, ["install", "-d", "-o", "postgres", "-g", "postgres", "-m", "0700", dataDirectory]);
    const key = "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes";
    const certify = `openssl req -x509 ${key} -subj /CN=${node} -keyout ${tlsFile} -out ${tlsFile}`;
    await outputOf(node, ["sh", "-ec", `${certify}; chown postgres: ${tlsFile}; chmod 600 ${tlsFile}`]);
    const settings = JSON.stringify(patroniSettings(node, programs.trim()));
    await outputOf(node, ["tee", "/etc/patroni/config.yml"], settings);
    await outputOf(node, ["systemctl", "enable", "--now", "patroni"]);
  }
  const primary = await awaitSynchronous();
  await outputOf(primary, ["psql", "-U", "postgres", "-v", "ON_ERROR_STOP=1"], shopSchema);
}

/** The body of a successful response of a node's REST API, or null. */
async function request(node: PatroniNode, path: string, more: string[] = []): Promise<string | null> {
  const url = `http://${nodeAddress[node]}:8008${path}`;
  const { code, stdout } = await inNode("client", ["curl", "-fsS", "--connect-timeout", "0.5", ...more, url]);
  return code === 0 ? stdout : null;
}

async function leader(): Promise<PatroniNode | null> {
  for (const node of baselineNodes) if ((await request(node, "/primary")) !== null) return node;
  return null;
}

/** The leader, once it has a synchronous replica that Patroni may promote. */
async function protectedLeader(): Promise<PatroniNode | null> {
  const primary = await leader();
  const replica = baselineNodes.find((node) => node !== primary);
  if (primary === null || replica === undefined || (await request(replica, "/sync")) === null) return null;
  return /"sync_state": "sync"/.test((await request(primary, "/primary")) ?? "") ? primary : null;
}

/** How long Patroni gets to have a synchronous replica again. */
const patroniPatienceMs = 180_000;
let rebuilds = 0;

/** How often Patroni has not recovered in that time, since the last such row. */
export function rebuildsRow(figure: string): Row {
  const ours = [rebuilds];
  rebuilds = 0;
  const label = {
    figure,
    what: "rounds in which Patroni did not recover",
    unit: "",
    note: "its replica was then copied again",
  };
  return { ...label, statistic: "max", ours, against: null, judged: null, goal: null, bound: null };
}

/** Prints why the replica is stuck, and has it copied again, so that the benchmark can continue. */
async function rebuildReplica(): Promise<void> {
  const primary = await until("Patroni to have a leader", leader);
  const replica = baselineNodes.find((node) => node !== primary) ?? "";
  const log = await outputOf(replica, ["journalctl", "-qo", "cat", "-u", "patroni", "-n", "20"]);
  console.error(`Patroni has not recovered, so ${replica} is copied again. Its log ends with:\n${log}`);
  rebuilds += 1;
  await outputOf(replica, [
    "sh",
    "-ec",
    `systemctl stop patroni; find ${dataDirectory} -mindepth 1 -delete; systemctl start patroni`,
  ]);
  await awaitSynchronous();
}

export const awaitSynchronous = (): Promise<PatroniNode> =>
  until("Patroni to have a synchronous replica", protectedLeader, patroniPatienceMs);

export const tightestPatroni: BenchPair = {
  name: "Patroni, ttl 20",
  service: { kind: "write", address: Object.values(nodeAddress).join(",") },
  nodes: baselineNodes,
  async restore() {
    await healAll();
    await awaitSynchronous().catch(rebuildReplica);
  },
  owner: leader,
  coordinator: () => Promise.resolve(null),
  async move(to) {
    const from = await until("Patroni to have a leader", leader);
    const body = JSON.stringify({ leader: from, candidate: to });
    if ((await request(from, "/switchover", ["-d", body])) === null)
      throw new Error("Patroni refused the switchover.");
  },
};

/** The address of Patroni's primary. */
export async function patroniAddress(): Promise<string> {
  return nodeAddress[await until("Patroni to have a leader", leader)];
}
