/** The lab's replicated pair, as its admin and its clients see it. */
import { expect } from "vitest";
import { owner, pairView, snapshot, waitForHealthyPair } from "../fleet.ts";
import { bulkhead, inClient, inNode, lab, until } from "../system.ts";

interface InstanceView {
  node: string;
  replication?: string;
  needs?: string;
  loss?: string;
  risk?: string;
}

export const nodes = ["db-1", "db-2"];
/** The directory that contains the data directory, as a shell pattern. */
export const home = "/var/lib/postgresql/[0-9]*";
/** Long enough for a node to boot on a loaded machine. */
export const patience = { timeout: 300_000, interval: 500 };

export async function sh(node: string, script: string): Promise<string> {
  const { code, stdout, stderr } = await inNode(node, ["sh", "-ec", `cd /; ${script}`]);
  expect(code, `${node}: ${script}\n${stdout}${stderr}`).toBe(0);
  return stdout.trim();
}

/** Runs statements on a node's own server. Resolves with the output or the error. */
export async function sql(node: string, statements: string): Promise<string> {
  const { stdout, stderr } = await inNode(node, ["psql", "-XqAt", "-U", "postgres", "shop"], statements);
  return `${stdout}${stderr}`.trim();
}

export async function mscs(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  expect(code, `mscs ${args.join(" ")}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

export async function refusal(...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  expect(code, `mscs ${args.join(" ")}\n${stdout}${stderr}`).toBe(1);
  return `${stdout}${stderr}`;
}

export const problems = async (): Promise<string> =>
  (await snapshot()).problems.map(({ message, fix }) => `${message} ${fix}`).join("\n");
export const isReadOnly = (node: string): Promise<string> => sql(node, "SELECT pg_is_in_recovery()");
export const asPostgres = "setpriv --reuid postgres --regid postgres --init-groups";

export async function instance(node: string): Promise<InstanceView | undefined> {
  const resource = (await pairView())?.groups[0]?.resources.find(({ name }) => name === "db");
  return (resource as { instances?: InstanceView[] } | undefined)?.instances?.find(
    (item) => item.node === node,
  );
}

export const needs = async (node: string) => (await instance(node))?.needs;

/** Waits until Bulkhead reports the pair as protected, and PostgreSQL agrees. */
export async function protectedPair(): Promise<{ primary: string; replica: string }> {
  return until(
    "a protected pair with a synchronous replica",
    async () => {
      await waitForHealthyPair(patience.timeout);
      const primary = (await owner()) ?? "";
      const isSynchronous = (await sql(primary, "SELECT sync_state FROM pg_stat_replication")) === "sync";
      return isSynchronous ? { primary, replica: primary === "db-1" ? "db-2" : "db-1" } : null;
    },
    patience.timeout,
  );
}

/** Fencing powers a node on again, so its cables are cut too. */
export async function lose(node: string): Promise<void> {
  await lab({ verb: "cut", node, link: "all" });
  await lab({ verb: "kill", node });
}

/** Resolves as soon as a new client waits for an answer, and so sends nothing. */
export async function startEndlessQuery(): Promise<{ error: Promise<string> }> {
  const psql = [
    "psql",
    "-X",
    "host=10.77.0.50 user=shop application_name=endless",
    "-c",
    "SELECT pg_sleep(600)",
  ];
  const error = inNode("client", ["timeout", "50", ...psql]).then(({ stderr }) => stderr);
  const primary = (await owner()) ?? "";
  const state = "SELECT wait_event FROM pg_stat_activity WHERE application_name = 'endless'";
  await expect.poll(() => sql(primary, state), { timeout: 30_000 }).toBe("PgSleep");
  return { error };
}

export const heal = (node: string) => lab({ verb: "heal", node });

/** The directories with previous data. */
export const keptData = (node: string) => sh(node, `find ${home} -maxdepth 1 -name 'main.old-*'`);

const stopFile = "/tmp/replicated-writer";

/** Resolves once the writer has had another commit acknowledged. */
export async function nextWrite(): Promise<void> {
  const since = Date.now();
  const latest = async () => Number((await inNode("client", ["cat", `${stopFile}.running`])).stdout);
  await expect.poll(latest, patience).toBeGreaterThan(since);
}

interface Commits {
  /** How many were not acknowledged. */
  unknown: number;
  acknowledgedAt: number[];
  missing: unknown[] | null;
}

/** Commits rows during `work`, and afterward expects every acknowledged one to exist. */
export async function whileWriting(work: () => Promise<void>, outcome: Partial<Commits> = {}): Promise<void> {
  await longestPause(work, outcome);
}

/** Like `whileWriting`. Resolves with the longest time without a commit, in milliseconds. */
export async function longestPause(
  work: () => Promise<void>,
  outcome: Partial<Commits> = {},
): Promise<number> {
  const writer = inClient<Commits>("ledger-writer.mjs", "10.77.0.50", stopFile, "50");
  try {
    await nextWrite();
    await work();
    await nextWrite();
  } finally {
    await sh("client", `touch ${stopFile}`);
    await writer;
  }
  expect(await writer).toMatchObject({ ...outcome, missing: [] });
  const { acknowledgedAt } = await writer;
  return Math.max(...acknowledgedAt.map((at, index) => at - (acknowledgedAt[index - 1] ?? at)));
}
