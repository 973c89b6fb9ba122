/** Runs a real keepalived on two of the lab's hosts, and measures a client during a change. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { applyEdited } from "../fleet.ts";
import { bulkhead, inClient, outputOf, query, until, vip } from "../system.ts";

export const [master, backup] = ["web-1", "web-2"];
export const both = [master, backup];
const stopFile = "/tmp/stop-probing";

export const config = (node: string, more = ""): string => `global_defs {
  script_user root
}
vrrp_script nginx {
  script "/usr/bin/killall -0 nginx"
  interval 1
}
vrrp_instance web {
  state BACKUP
  interface eth0
  virtual_router_id 77
  priority ${node === master ? 150 : 100}
  advert_int 1
  ${more}
  virtual_ipaddress {
    ${vip}/24
  }
  track_script {
    nginx
  }
}
`;

export const sh = async (node: string, script: string): Promise<string> =>
  (await outputOf(node, ["sh", "-e"], script)).trim();
export const onBoth = (script: string): Promise<string[]> =>
  Promise.all(both.map((node) => sh(node, script)));
/** Whether keepalived runs and starts at boot, and the prefix length with which the node has the virtual IP. */
export const sides = (): Promise<string[]> =>
  onBoth(
    `echo $(systemctl is-active keepalived) $(systemctl is-enabled keepalived) $(ip -o addr | grep -o '${vip}/[0-9]*' | cut -d/ -f2)`,
  );
export const keepalivedServes = ["active enabled 24", "active enabled"];
export const clusterServes = ["inactive disabled 32", "inactive disabled 32"];

/** Waits until the list begins with `wanted`. */
async function untilListed(read: () => Promise<string[]>, wanted: readonly string[]): Promise<void> {
  const isMet = async (): Promise<true> => {
    const found = await read();
    if (wanted.every((text, index) => text === found[index])) return true;
    await pause(400);
    throw new Error(found.join(", "));
  };
  await until(wanted.join(", "), isMet, 120_000);
}

export const reach = (wanted: readonly string[]): Promise<void> => untilListed(sides, wanted);

/** Waits until both agents are connected, and the controller knows what keepalived does. */
export function untilReported(roles: readonly string[]): Promise<void> {
  type Cluster = { keepalived?: { role: string; isSwitching: boolean }[]; hosts: { isFresh: boolean }[] };
  return untilListed(async () => {
    const [cluster] = (await query<{ wlbs: Cluster[] }>("fleet.snapshot")).wlbs;
    const known = cluster?.hosts.every(({ isFresh }) => isFresh) ? (cluster.keepalived ?? []) : [];
    return known.map(({ role, isSwitching }) => (isSwitching ? "switching" : role));
  }, roles);
}

export async function removeCluster(): Promise<void> {
  const { state, why } = await applyEdited((yaml) => yaml.replace(/^wlbs:\n(?: .*\n|\n)*/m, ""));
  if (state !== "done") throw new Error(`The lab's cluster was not removed: ${why}`);
}

export async function runKeepalived(more = ""): Promise<void> {
  for (const node of both)
    await sh(
      node,
      `mkdir -p /etc/keepalived; cat >/etc/keepalived/keepalived.conf <<'END'\n${config(node, more)}END\nsystemctl enable keepalived; systemctl restart keepalived`,
    );
  await reach(keepalivedServes);
}

/** Resolves with the output of a command that must succeed. */
export async function succeed(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead(...args);
  if (code !== 0) throw new Error(`bulkhead ${args.join(" ")} exited with ${code}: ${stdout}${stderr}`);
  return stdout + stderr;
}

/** Imports and deploys the files that keepalived is running with. Resolves with the import's output. */
export async function importAndDeploy(beforeDeploying?: (file: string) => Promise<unknown>): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-keepalived-"));
  try {
    for (const node of both)
      await writeFile(join(directory, node), await sh(node, "cat /etc/keepalived/keepalived.conf"));
    const files = both.map((node) => `${node}=${join(directory, node)}`);
    const file = join(directory, "fleet.yaml");
    const output = await succeed("import", "keepalived", ...files, "--name", "web", "-o", file);
    await beforeDeploying?.(file);
    await succeed("apply", "-f", file, "--only", "web", "--yes");
    return output;
  } finally {
    await rm(directory, { recursive: true });
  }
}

interface Request {
  at: number;
  doneAt: number;
  status: number | null;
  error?: string;
  isConnected?: true;
}

export interface ClientRecord {
  /** The errors of the requests that got no connection. */
  errors: string[];
  /** The share of the requests that failed on an open connection. */
  brokenShare: number;
  /** The longest time from a request to the next successful one. */
  longestWaitMs: number;
}

/** Runs `change` while a client connects every 25 ms. */
export async function underTraffic(change: () => Promise<unknown>): Promise<ClientRecord> {
  const probing = inClient<Request[]>("probe.mjs", "/whoami", stopFile, "25", "5000");
  await until("the client to start", () => sh("client", `ls ${stopFile}.running`));
  try {
    await change();
    await pause(2_000);
  } finally {
    await sh("client", `touch ${stopFile}`);
  }
  const requests = await probing;
  const good = requests.filter(({ status }) => status === 200);
  const waits = requests.map(
    ({ at }) => Math.min(...good.filter((later) => later.at >= at).map(({ doneAt }) => doneAt)) - at,
  );
  const failed = requests.filter(({ status }) => status !== 200);
  const errors = failed.flatMap(({ isConnected, error }) => (isConnected ? [] : String(error)));
  const brokenShare = (failed.length - errors.length) / requests.length;
  return { errors, brokenShare, longestWaitMs: Math.max(...waits) };
}
