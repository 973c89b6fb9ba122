/** A database administrator's tools in the lab's replicated pair, and the cleanup after them. */
import { expect } from "vitest";
import { owner, pair } from "../fleet.ts";
import { bulkhead, inNode, lab, outputOf } from "../system.ts";
import { asPostgres, heal, home, mscs, nodes, patience, problems, protectedPair, sh, sql } from "./pair.ts";

/** A directory on each node's data disk. */
export const scratch = "/var/lib/postgresql/scratch";

/** Runs a script as postgres, with `$data`, `$etc` and the server's programs. */
export function asAdmin(node: string, script: string): Promise<string> {
  const variables = `cd ${home}; major=$(basename $PWD); data=$PWD/main etc=/etc/postgresql/$major/main
    PATH=/usr/lib/postgresql/$major/bin:$PATH; export PGHOST=/run/postgresql`;
  return outputOf(node, [...asPostgres.split(" "), "sh", "-ec", `${variables}; ${script}`]);
}

export const reload = (node: string): Promise<string> => asAdmin(node, "pg_ctl -s -D $data reload");

/** Appends to postgresql.conf, without a reload. */
export async function configure(targets: readonly string[], lines: string): Promise<void> {
  for (const node of targets) await asAdmin(node, `cat >>$etc/postgresql.conf <<'END'\n${lines}\nEND`);
}

export async function inBackground(node: string, script: string): Promise<void> {
  const start = "cat >/tmp/admin-job; systemd-run -q --collect --unit admin-job sh /tmp/admin-job";
  await outputOf(node, ["sh", "-c", start], script);
}

export async function saveSettings(): Promise<void> {
  for (const node of nodes)
    await asAdmin(node, `mkdir -p ${scratch}; cp -a $etc/. ${scratch}/etc; sync -f ${scratch}`);
}

export async function restoreSettings(): Promise<void> {
  for (const node of nodes) {
    await heal(node);
    await inNode(node, ["systemctl", "stop", "admin-job"]);
    await asAdmin(node, `cp -R ${scratch}/etc/. $etc; pg_ctl -s -D $data reload || true`);
  }
  await protectedPair();
  for (const node of nodes) await sh(node, `rm -rf ${scratch} ${home}/main.old-*`);
  await mscs("clear", "data");
}

/** Resolves with whether a client's commit was acknowledged in time. */
export async function commits(label: string, seconds = 30): Promise<boolean> {
  const psql = [
    "psql",
    "-Xqw",
    "-h",
    "10.77.0.50",
    "-U",
    "shop",
    "-c",
    `INSERT INTO visits VALUES ('${label}', 1)`,
  ];
  return (await inNode("client", ["timeout", String(seconds), ...psql])).code === 0;
}

export const rows = (node: string, label: string): Promise<string> =>
  sql(node, `SELECT count(*) FROM visits WHERE host = '${label}'`);

export const serviceStatus = async (): Promise<string> => (await bulkhead("status", "data/sql")).stdout;

export async function expectUnprotected(cause: string): Promise<void> {
  await expect.poll(problems, patience).toContain(cause);
  expect((await pair())?.protection.isProtected).toBe(false);
}

/** Commits a row, cuts the primary's power, and expects the row on the replica, which has taken over. */
export async function expectTakeover({
  primary,
  replica,
}: {
  primary: string;
  replica: string;
}): Promise<void> {
  const label = `takeover ${Date.now()}`;
  expect(await commits(label)).toBe(true);
  await lab({ verb: "kill", node: primary });
  await expect.poll(owner, patience).toBe(replica);
  const check = `SELECT count(*), pg_is_in_recovery() FROM visits WHERE host = '${label}'`;
  const psql = ["timeout", "5", "psql", "-XAtw", "-h", "10.77.0.50", "-U", "shop", "-c", check];
  await expect.poll(async () => (await inNode("client", psql)).stdout, patience).toBe("1|f\n");
  expect(await owner()).toBe(replica);
}

export const shopTables =
  "CREATE TABLE visits (host text PRIMARY KEY, count bigint); CREATE TABLE ledger (seq bigint PRIMARY KEY)";

/** Takes the path of pg_hba.conf. */
export const addShopRules = "sed -i '1i local all all trust\\nhost shop shop samenet trust'";

export async function trustShop(targets: readonly string[]): Promise<void> {
  for (const node of targets)
    await asAdmin(node, `${addShopRules} $etc/pg_hba.conf; pg_ctl -s -D $data reload`);
}

/** What the lab's clients and the scenarios need on bare machines. */
export async function addShop(primary: string, targets: readonly string[] = nodes): Promise<void> {
  await trustShop(targets);
  await asAdmin(primary, `createuser shop; createdb -O shop shop; psql -U shop -c '${shopTables}'`);
}
