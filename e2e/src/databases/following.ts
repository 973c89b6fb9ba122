/** Following a source, and cutting over under load. */
import { expect } from "vitest";
import { pairView, snapshot } from "../fleet.ts";
import { sh } from "../machines/first-site.ts";
import { nodes, patience, protectedPair, sql } from "../replicated/pair.ts";
import { address, typed } from "./site.ts";
import { password } from "./sources.ts";

export function follow(
  hosts: string[],
  { secret = password, user = "copier", exitCode = 0 } = {},
): Promise<string> {
  const line = `bulkhead database follow data/sql ${hosts.map((host) => `--host ${host}`).join(" ")} --user ${user} --yes`;
  return typed(line, { answers: [secret], exitCode });
}

export async function awaitFollowers(): Promise<void> {
  const states = async () =>
    (await pairView())?.groups[0]?.resources
      .flatMap((resource) => (resource as { instances?: { following?: string }[] }).instances ?? [])
      .map(({ following }) => following);
  await expect.poll(states, patience).toEqual(["streaming", "streaming"]);
  expect((await snapshot()).services.find(({ id }) => id === "data/sql")?.reason).toContain("follows");
}

/** Each line of the file is a row that a server has acknowledged, with the server and the time. */
const application = `while :; do
  n=$(date +%s%6N)
  for host; do
    PGCONNECT_TIMEOUT=1 timeout 1 psql -Xqw -h $host -U shop -c "INSERT INTO ledger VALUES ($n)" 2>/dev/null || continue
    echo "$n $host $(date +%s%3N)" >>/tmp/acknowledged
  done
  sleep 0.02
done`;

export interface Commit {
  host: string;
  at: number;
}

/** Follows the sources, and writes to them and to the pair during `work`. No acknowledged row may be lost, and they must never both take writes. */
export async function whileMovingIn(
  sources: string[],
  work: () => Promise<void>,
  secret = password,
): Promise<Commit[]> {
  const lines = async () =>
    (await sh("client", "cat /tmp/acknowledged"))
      .split("\n")
      .flatMap((line) => (line ? [line.split(" ")] : []));
  const start = (host: string) =>
    `systemd-run -q --collect --unit writer-${host} sh /tmp/application ${host}`;
  await sh(
    "client",
    `cat >/tmp/application; : >/tmp/acknowledged; ${sources.map(start).join(";")}`,
    application,
  );
  try {
    await expect.poll(async () => (await lines()).length, patience).toBeGreaterThan(20);
    await follow(sources, { secret });
    await awaitFollowers();
    await sh("client", start(address));
    await work();
    await expect.poll(async () => (await lines()).at(-1)?.[1], patience).toBe(address);
  } finally {
    await sh("client", "systemctl stop 'writer-*'");
  }
  const acknowledged = await lines();
  await protectedPair();
  for (const node of nodes) {
    const missing = async () => {
      const present = new Set((await sql(node, "SELECT seq FROM ledger")).split("\n"));
      return acknowledged.filter(([row = ""]) => !present.has(row));
    };
    await expect.poll(missing, { timeout: 10_000 }).toEqual([]);
  }
  const commits = acknowledged.map(([, host = "", at]) => ({ host, at: Number(at) }));
  const first = commits.findIndex(({ host }) => host === address);
  expect(commits.slice(first).filter(({ host }) => host !== address)).toEqual([]);
  return commits;
}
