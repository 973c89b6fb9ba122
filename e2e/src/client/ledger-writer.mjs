/**
 * Usage: HOST STOP EVERY_MS [pooled [NODE...]]. Inserts sequentially numbered rows into the shop's ledger, one per transaction, until the file STOP
 * exists. Then prints the acknowledgment times (epoch ms) and the acknowledged rows that are missing from the table.
 * A transaction with an unknown outcome is not retried. STOP.running contains the time of the latest answer.
 * While STOP.idle exists, it only asks whether the server is a primary. `pooled` adds a session that never gives up on a
 * commit, and so keeps its connection while the server accepts no new ones. Each NODE gets such a session too, which bypasses HOST,
 * so that it also reaches a primary that has been replaced. `overlaps` counts the commits that one of those sessions had acknowledged
 * between two commits of another. If STOP.verify appears, it looks for missing rows at once, and then removes that file.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { setTimeout as delay } from "node:timers/promises";

// A script read from standard input has no directory, so resolve packages from the lab's source.
const pg = createRequire("/run/lab/src/apps/lab/src/")("pg");

const [host, stop, everyMs] = [process.argv[2], process.argv[3], Number(process.argv[4])];
const first = Date.now() * 1000;
const acknowledged = [];
const answeredAt = [];
const direct = [];
let unknown = 0;
let seq = first;

function session(limits) {
  let client = null;
  return {
    connected: async () => {
      if (client !== null) return client;
      const fresh = new pg.Client({ host, port: 5432, user: "shop", database: "shop", ...limits });
      fresh.on("error", () => undefined);
      await fresh.connect();
      client = fresh;
      return fresh;
    },
    drop: () => {
      client?.connection?.stream?.destroy();
      client = null;
    },
  };
}

/** Rows that any primary has ever lacked, although they had been acknowledged. */
const lacking = new Map();

async function verify(connection) {
  const expected = [...acknowledged, ...direct];
  const { rows } = await connection.query("SELECT seq FROM ledger WHERE seq > $1", [first]);
  const present = new Set(rows.map((row) => Number(row.seq)));
  for (const entry of expected)
    if (!present.has(entry.seq)) lacking.set(entry.seq, { seq: entry.seq, at: entry.at });
  rmSync(`${stop}.verify`, { force: true });
  return true;
}

async function request(connection) {
  if (existsSync(stop)) return;
  if (existsSync(`${stop}.idle`)) {
    const { rows } = await connection.query("SELECT pg_is_in_recovery() AS standby");
    if (rows[0].standby) return;
  } else {
    seq += 1;
    const own = seq;
    unknown += 1;
    await connection.query("INSERT INTO ledger (seq) VALUES ($1)", [own]);
    unknown -= 1;
    acknowledged.push({ seq: own, at: Date.now() });
  }
  answeredAt.push(Date.now());
  writeFileSync(`${stop}.running`, String(Date.now()));
  if (existsSync(`${stop}.verify`)) await verify(connection);
}

async function repeat(own, pauseMs) {
  while (!existsSync(stop)) {
    await own.connected().then(request).catch(own.drop);
    await delay(pauseMs);
  }
}

async function commitOn(node) {
  const own = session({
    host: node,
    connectionTimeoutMillis: 3000,
    keepAlive: true,
    keepAliveInitialDelayMillis: 1000,
  });
  sessions.push(own);
  while (!existsSync(stop)) {
    await own
      .connected()
      .then(async (connection) => {
        if (existsSync(`${stop}.idle`) || existsSync(stop)) return;
        const sent = { seq: (seq += 1), node, connection, sentAt: Date.now() };
        await connection.query("INSERT INTO ledger (seq) VALUES ($1)", [sent.seq]);
        direct.push({ ...sent, at: Date.now() });
      })
      // A replica refuses the row, and may be promoted at any moment.
      .catch(({ code }) => code === "25006" || own.drop());
    await delay(100);
  }
}

function countOverlaps() {
  const spans = [...Map.groupBy(direct, ({ connection }) => connection).values()];
  return direct.filter(({ node, sentAt, at }) =>
    spans.some((span) => span[0].node !== node && span[0].at < sentAt && at < span.at(-1).sentAt),
  ).length;
}

const main = session({ connectionTimeoutMillis: 250, query_timeout: 1000 });
const pooled = process.argv[5] === "pooled" ? session({ connectionTimeoutMillis: 3000 }) : null;
const sessions = pooled ? [pooled] : [];
const dropAll = () => sessions.forEach(({ drop }) => drop());
await Promise.all([
  repeat(main, everyMs).then(dropAll),
  pooled && repeat(pooled, 200),
  ...process.argv.slice(6).map(commitOn),
]);
dropAll();
rmSync(stop);
rmSync(`${stop}.running`, { force: true });

let isVerified = false;
for (let left = 200; !isVerified && left >= 0; left -= 1) {
  isVerified = await main.connected().then(verify).catch(main.drop);
  if (!isVerified) await delay(250);
}
const missing = isVerified ? [...lacking.values()] : null;
const acknowledgedAt = acknowledged.map(({ at }) => at);
console.log(JSON.stringify({ acknowledgedAt, answeredAt, unknown, missing, overlaps: countOverlaps() }));
main.drop();
