/**
 * The baseline pair, db-3 and db-4, configured as the pcs 0.11 manual describes (Debian 12): `pcs cluster setup`, one fence device
 * per node, and a group of disk, IP address and PostgreSQL with the timeouts that the resource agents recommend. Nothing is tuned.
 */
import { inNode, outputOf, until } from "../system.ts";

export const baselineNodes = ["db-3", "db-4"] as const;
export const baselineAddress = "10.77.0.52";
export const nodeAddress = { "db-3": "10.77.0.13", "db-4": "10.77.0.14" } as const;

/** The configuration that pcs writes. The token timeout keeps Corosync's default of 3000 ms. */
const corosyncConf = `totem {
  version: 2
  cluster_name: hand
  transport: knet
  crypto_cipher: aes256
  crypto_hash: sha256
}
nodelist {
${baselineNodes
  .map(
    (name, index) =>
      `  node {\n    ring0_addr: ${nodeAddress[name]}\n    name: ${name}\n    nodeid: ${index + 1}\n  }`,
  )
  .join("\n")}
}
quorum {
  provider: corosync_votequorum
  two_node: 1
}
logging {
  to_logfile: yes
  logfile: /var/log/corosync/corosync.log
  to_syslog: yes
  timestamp: on
}
`;

const nv = (id: string, values: Record<string, string>): string =>
  Object.entries(values)
    .map(([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`)
    .join("");

interface BaselineResource {
  id: string;
  type: string;
  attributes: Record<string, string>;
  /** In seconds, from the resource agent's metadata: the start and stop timeout, the monitor interval and the monitor timeout. */
  startS: number;
  everyS: number;
  monitorS: number;
}

function primitive({ id, type, attributes, startS, everyS, monitorS }: BaselineResource): string {
  return (
    `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}">` +
    `<instance_attributes id="${id}-i">${nv(id, attributes)}</instance_attributes><operations>` +
    `<op id="${id}-start" name="start" interval="0s" timeout="${startS}s"/>` +
    `<op id="${id}-stop" name="stop" interval="0s" timeout="${startS}s"/>` +
    `<op id="${id}-monitor" name="monitor" interval="${everyS}s" timeout="${monitorS}s"/></operations></primitive>`
  );
}

const fence = (node: string): string =>
  `<primitive id="fence-${node}" class="stonith" type="fence_bulkhead_lab"><instance_attributes id="fence-${node}-i">` +
  `${nv(`fence-${node}`, { plug: node, pcmk_host_list: node })}</instance_attributes><operations>` +
  `<op id="fence-${node}-m" name="monitor" interval="60s"/></operations></primitive>`;

/** `pcs resource create` uses the interval and timeouts that the resource agent recommends. */
function resourcesOf(postgresPrograms: string): string {
  const members: BaselineResource[] = [
    {
      id: "disk",
      type: "Filesystem",
      attributes: { device: "/dev/disk/by-id/bulkhead-lab-sql-2", directory: "/srv/sql-2", fstype: "ext4" },
      startS: 60,
      everyS: 20,
      monitorS: 40,
    },
    {
      id: "ip",
      type: "IPaddr2",
      attributes: { ip: baselineAddress, cidr_netmask: "24" },
      startS: 20,
      everyS: 10,
      monitorS: 20,
    },
    {
      id: "db",
      type: "pgsql",
      attributes: {
        pgctl: `${postgresPrograms}/pg_ctl`,
        psql: `${postgresPrograms}/psql`,
        pgdata: "/srv/sql-2/data",
        socketdir: "/run/postgresql",
      },
      startS: 120,
      everyS: 30,
      monitorS: 30,
    },
  ];
  return `<resources>${baselineNodes.map(fence).join("")}<group id="hand">${members.map(primitive).join("")}</group></resources>`;
}

/** Sets up the pair and waits until its group is running. */
export async function setUpBaseline(): Promise<void> {
  const [first, second] = baselineNodes;
  const key = (await outputOf(first, ["sh", "-c", "head -c 256 /dev/urandom | base64 -w0"])).trim();
  for (const node of [first, second]) {
    await outputOf(
      node,
      ["sh", "-c", "mkdir -p /etc/corosync; cat > /etc/corosync/corosync.conf"],
      corosyncConf,
    );
    await outputOf(node, ["sh", "-c", "umask 077; base64 -d > /etc/corosync/authkey"], key);
    await outputOf(node, ["systemctl", "enable", "--now", "corosync", "pacemaker"]);
  }
  const online = async () => {
    const { stdout } = await inNode(first, ["crm_mon", "-1"]);
    return /Online: \[ db-3 db-4 \]/.test(stdout) ? true : null;
  };
  await until("the baseline pair to be online", online, 120_000);
  const programs = await outputOf(first, ["sh", "-c", "ls -d /usr/lib/postgresql/*/bin | sort -V | tail -1"]);
  // The only resource default that pcs sets on a new cluster: resources prefer to stay where they are.
  const defaults = `<rsc_defaults><meta_attributes id="build-resource-defaults">${nv("build", { "resource-stickiness": "1" })}</meta_attributes></rsc_defaults>`;
  await outputOf(
    first,
    ["cibadmin", "--modify", "--allow-create", "--scope", "rsc_defaults", "--xml-pipe"],
    defaults,
  );
  await outputOf(
    first,
    ["cibadmin", "--replace", "--scope", "resources", "--xml-pipe"],
    resourcesOf(programs.trim()),
  );
  await until("the baseline pair's group to start", baselineOwner, 120_000);
}

/** Runs `work` while the pair checks its resources as often as Bulkhead does by default. */
export async function withFrequentChecks<Result>(work: () => Promise<Result>): Promise<Result> {
  const [node] = baselineNodes;
  const original = await outputOf(node, ["cibadmin", "--query", "--scope", "resources"]);
  try {
    for (const [id, everyS] of Object.entries({ disk: 2, ip: 1, db: 1 })) {
      const operation = `<op id="${id}-monitor" interval="${everyS}s"/>`;
      await outputOf(node, ["cibadmin", "--modify", "--xml-pipe"], operation);
    }
    return await work();
  } finally {
    await outputOf(node, ["cibadmin", "--replace", "--scope", "resources", "--xml-pipe"], original);
  }
}

/** The node that runs all of the group's resources, or null if there is none. */
export async function baselineOwner(): Promise<string | null> {
  for (const node of baselineNodes) {
    const { code, stdout } = await inNode(node, ["crm_mon", "-1"]);
    if (code !== 0) continue;
    const owners = [...stdout.matchAll(/\* (?:disk|ip|db)\s.*:\s+Started (\S+)/g)].map(([, owner]) => owner);
    const isComplete = owners.length === 3 && new Set(owners).size === 1;
    return isComplete ? (owners[0] ?? null) : null;
  }
  return null;
}

/** Returns null until both nodes are online and the group is running. */
export async function isBaselineHealthy(): Promise<true | null> {
  const { stdout } = await inNode(baselineNodes[0], ["crm_mon", "-1"]);
  const owner = await baselineOwner();
  return owner !== null && /Online: \[ db-3 db-4 \]/.test(stdout) ? true : null;
}

/** Clears recorded failures, so that every round starts from the same state. */
export async function clearBaselineFailures(): Promise<void> {
  await inNode(baselineNodes[0], ["crm_resource", "--cleanup"]);
}

/** Moves the group as `pcs resource move` does, then removes the location constraint. */
export async function moveBaselineGroup(to: string): Promise<void> {
  await outputOf(to, ["crm_resource", "--resource", "hand", "--move", "--node", to]);
  await until("the group to move", async () => ((await baselineOwner()) === to ? true : null), 120_000);
  await outputOf(to, ["crm_resource", "--resource", "hand", "--clear"]);
}
