/** Clients that keep their connections to the PgBouncer of each web host. */
import { steadyTraffic, webHosts } from "../fleet.ts";
import { inNode, lab, outputOf, until } from "../system.ts";

export const pooled = "host=/run/postgresql port=6432 user=shop dbname=shop";

const transaction = (host: string): string => `BEGIN;
INSERT INTO visits VALUES ('pgbench ${host} ' || :client_id, 1) ON CONFLICT (host) DO UPDATE SET count = visits.count + 1;
COMMIT;
\\sleep 30 ms`;

export const askPooler = (host: string, command: string): Promise<string> =>
  outputOf(host, [
    "runuser",
    "-u",
    "postgres",
    "--",
    "psql",
    "-XAt",
    "-p",
    "6432",
    "-U",
    "pgbouncer",
    "-c",
    command,
  ]);

export const isPaused = async (host: string): Promise<boolean> =>
  /^shop\|.*\|1\|0$/m.test(await askPooler(host, "SHOW DATABASES"));

interface Result {
  transactions: number;
  /** pgbench gives up a client at its first error. Newer versions of PgBouncer also send notices, which are left out. */
  errors: string[];
  longestMs: number;
}

export async function withPgbench(action: () => Promise<unknown>, hosts = webHosts): Promise<Result> {
  const script = `cd /tmp; rm -f pgbench*; cat >pgbench.sql
    systemd-run -q --unit pgbench --collect -d sh -c "pgbench -n -c 2 -T 3600 -l -f pgbench.sql '${pooled}' 2>pgbench.errors"`;
  for (const host of hosts) await outputOf(host, ["sh", "-c", script], transaction(host));
  try {
    for (const host of hosts)
      await until(
        "pgbench to connect",
        async () => (await askPooler(host, "SHOW CLIENTS")).match(/pgbench/g)?.[1] ?? null,
      );
    await action();
  } finally {
    // The signal of its own timer, after which it finishes normally.
    for (const host of hosts)
      await inNode(host, [
        "sh",
        "-c",
        "pkill -ALRM -x pgbench; while systemctl -q is-active pgbench; do sleep 0.1; done",
      ]);
  }
  const errors = (
    await Promise.all(hosts.map((host) => outputOf(host, ["sed", "/^NOTICE:/d", "/tmp/pgbench.errors"])))
  ).filter(Boolean);
  const summary = "awk '$3 > max { max = $3 } END { print NR, max / 1000 - 30 }' /tmp/pgbench_log.*";
  const logs = await Promise.all(
    hosts.map(async (host) => (await outputOf(host, ["sh", "-c", summary])).split(" ").map(Number)),
  );
  return {
    errors,
    transactions: logs.reduce((sum, [count = 0]) => sum + count, 0),
    longestMs: Math.max(...logs.map(([, ms = 0]) => ms)),
  };
}

/** The totals of the lab's steady traffic, whose page needs the database. */
function siteRequests(): Promise<Record<"answered" | "failed" | "backEndAway", number>> {
  const since = Date.now();
  return until("a current report of the traffic", async () => {
    const { at, total } = (await lab({ verb: "traffic" }))["traffic"] as {
      at: number;
      total: Awaited<ReturnType<typeof siteRequests>>;
    };
    return at > since ? total : null;
  });
}

/** Rejects if the site fails a request during the action. The steady traffic must be stopped, so that its totals begin at zero. */
export async function withoutSiteErrors<T>(action: () => Promise<T>): Promise<T> {
  await steadyTraffic("start");
  const result = await action();
  const total = await siteRequests();
  await steadyTraffic("stop");
  console.log(`Requests of the site: ${JSON.stringify(total)}`);
  if (total.answered === 0 || total.failed + total.backEndAway > 0)
    throw new Error(`The site had errors: ${JSON.stringify(total)}`);
  return result;
}
