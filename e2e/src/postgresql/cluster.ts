/** Replaces the pair's database with a new one, and puts it through failovers. */
import { expect } from "vitest";
import { applyEdited, owner } from "../fleet.ts";
import { heal, nodes, patience, protectedPair, sh, sql, whileWriting } from "../replicated/pair.ts";
import { bulkhead, lab } from "../system.ts";
import { type Layout, removeClusters } from "./layouts.ts";
import { installPrograms, onBoth, removePrograms } from "./programs.ts";

const accessRules = "local all all trust\nhost shop shop 10.77.0.0/24 trust";
const shopSchema = `CREATE ROLE shop LOGIN;
  CREATE TABLE ledger (seq bigint PRIMARY KEY);
  ALTER TABLE ledger OWNER TO shop`;

export async function command(...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await bulkhead(...args);
  expect(code, `${args.join(" ")}\n${stdout}${stderr}`).toBe(0);
}

/** Runs statements that return nothing. */
export async function execute(node: string, statements: string): Promise<void> {
  expect(await sql(node, statements)).toBe("");
}

export async function configure({ configDir }: Layout, ...settings: string[]): Promise<void> {
  const file = `${configDir}/postgresql.conf`;
  // Editors sync too. Otherwise a power loss in the lab leaves zeros in the file.
  await onBoth(`echo "${settings.join("\n")}" >>${file}; sync ${file}`);
}

async function deploy(edit: (yaml: string) => string): Promise<void> {
  expect(await applyEdited(edit)).toMatchObject({ why: null });
}

/** Leaves a server running on each node, outside the pair. Only db-1 has the shop's database. */
export async function createClusters(layout: Layout): Promise<void> {
  for (const node of nodes) await heal(node);
  await deploy((yaml) => yaml.replace(/^ +db: .*replicatedPostgresql.*\n/m, ""));
  await sh("db-1", "crm_resource --wait --timeout 100");
  await onBoth(removeClusters);
  await removePrograms();
  await installPrograms(layout.version, layout.prefix);
  await onBoth(`${layout.create}\necho '${accessRules}' >${layout.configDir}/pg_hba.conf`);
  await configure(layout, "shared_buffers = 16MB");
  await onBoth(`sync -f ${layout.dataDir}; ${layout.start}`);
  await expect.poll(() => onBoth("psql -XAt -U postgres -c 'SELECT 1'"), patience).toEqual(["1", "1"]);
  await sh("db-1", "psql -U postgres -c 'CREATE DATABASE shop'");
  await execute("db-1", shopSchema);
}

/** The resource has no paths, so the resource agent must find them. */
export async function deployDatabase(): Promise<void> {
  const resource = "db: { type: replicatedPostgresql, dependsOn: [ip] }";
  await deploy((yaml) => yaml.replace(/^( +)ip: .*10\.77\.0\.50.*\n/m, `$&$1${resource}\n`));
  expect((await protectedPair()).primary).toBe("db-1");
}

/** Expects the nodes to swap roles, without a lost row or a new copy. */
async function expectTakeover(
  { dataDir }: Layout,
  cause: (primary: string) => Promise<unknown>,
): Promise<void> {
  const { primary, replica } = await protectedPair();
  const directories = () => onBoth(`stat -c %i ${dataDir}`);
  const before = await directories();
  await whileWriting(async () => {
    await cause(primary);
    await expect.poll(owner, patience).toBe(replica);
    expect(await protectedPair()).toEqual({ primary: replica, replica: primary });
  });
  expect(await directories()).toEqual(before);
}

export const move = (layout: Layout): Promise<void> =>
  expectTakeover(layout, () => command("mscs", "move", "data:sql"));

export const cutPrimaryPower = (layout: Layout): Promise<void> =>
  expectTakeover(layout, (node) => lab({ verb: "kill", node }));
