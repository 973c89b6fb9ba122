/**
 * The lab's web application, which runs behind nginx on each web host. The page names the host that served it, records the visit
 * in PostgreSQL, and shows the total for all hosts.
 *
 * `/` returns 503 while the database is unavailable, so that a failed request never looks successful. `/healthz` ignores the
 * database, so that a database failover does not take all hosts out of service at once. `/whoami` and `/hold` do not use it either.
 */
import { existsSync, readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { hostname } from "node:os";
import pg from "pg";

const hostName = hostname();
/** The address of the `sql` group. Duplicated from topology.ts, so that this program does not depend on the lab's code. */
const database = { host: "10.77.0.50", port: 5432, user: "shop", database: "shop" };
/** Only the recommended site has this file, because its database asks for a password. */
const urlFile = "/etc/shop-database-url";
/** Queries wait in PgBouncer while the database moves, so they need more time. */
const pooler = existsSync("/run/postgresql/.s.PGSQL.6432") && {
  host: "/run/postgresql",
  port: 6432,
  connectionTimeoutMillis: 10_000,
  query_timeout: 10_000,
};
const tickMs = 500;

const pool = new pg.Pool({
  ...database,
  max: 4,
  connectionTimeoutMillis: 1000,
  query_timeout: 1500,
  // A failover drops connections without closing them, so do not keep idle ones for long.
  idleTimeoutMillis: 5000,
  ...(pooler || (existsSync(urlFile) && { connectionString: readFileSync(urlFile, "utf8") })),
});
let unavailableSince: Date | null = null;
pool.on("error", () => undefined);

/** The sum reads the table as it was before this statement, so this host's count comes from the update. */
const count = `WITH own AS (
    INSERT INTO visits (host, count) VALUES ($1, 1) ON CONFLICT (host) DO UPDATE SET count = visits.count + 1 RETURNING count)
  SELECT count AS here, count + (SELECT coalesce(sum(count), 0) FROM visits WHERE host <> $1) AS everywhere FROM own`;

async function visit(): Promise<{ here: number; everywhere: number }> {
  const { rows } = await pool.query<{ here: string; everywhere: string }>({
    text: count,
    values: [hostName],
  });
  return { here: Number(rows[0]?.here), everywhere: Number(rows[0]?.everywhere) };
}

async function page(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const startedAt = performance.now();
  const visits = await visit().catch(() => null);
  const backEndMs = Math.round((performance.now() - startedAt) * 10) / 10;
  unavailableSince = visits === null ? (unavailableSince ?? new Date()) : null;
  const facts = {
    host: hostName,
    client: String(request.headers["x-real-ip"] ?? request.socket.remoteAddress),
    visits,
    backEndMs,
    backEndAwaySince: unavailableSince?.toISOString() ?? null,
  };
  const asJson = request.headers.accept?.includes("application/json") ?? false;
  response.writeHead(visits === null ? 503 : 200, {
    "content-type": asJson ? "application/json" : "text/html; charset=utf-8",
    "cache-control": "no-store",
  });
  response.end(asJson ? JSON.stringify(facts) : html(facts));
}

function html(facts: {
  host: string;
  client: string;
  visits: Awaited<ReturnType<typeof visit>> | null;
  backEndAwaySince: string | null;
}): string {
  const back =
    facts.visits === null
      ? `<p>Database unavailable since ${facts.backEndAwaySince}.</p>`
      : `<p>Visits: ${facts.visits.here} on this host, ${facts.visits.everywhere} in total.</p>`;
  return `<!doctype html><html lang="en"><meta charset="utf-8"><title>Shop on ${facts.host}</title>
<h1>${facts.host}</h1><p>Your address is ${facts.client}.</p>${back}</html>\n`;
}

/** Writes a line immediately and then every half second, until the client disconnects. */
function hold(response: ServerResponse): void {
  response.writeHead(200, { "content-type": "text/plain", "cache-control": "no-store" });
  let tick = 0;
  const write = () => response.write(`${hostName} ${tick++}\n`);
  write();
  const timer = setInterval(write, tickMs);
  response.on("close", () => clearInterval(timer));
}

const server = createServer((request, response) => {
  const path = (request.url ?? "/").split("?")[0];
  if (path === "/") void page(request, response).catch(() => response.destroy());
  else if (path === "/whoami") response.end(`${hostName}\n`);
  else if (path === "/healthz") response.end("ok\n");
  else if (path === "/hold") hold(response);
  else response.writeHead(404).end("Page not found.\n");
});
server.keepAliveTimeout = 75_000;
server.listen(8080, "127.0.0.1");
