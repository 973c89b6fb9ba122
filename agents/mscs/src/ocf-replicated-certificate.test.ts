/** A running pair changes over to the fleet's certificate, with real servers. */
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import {
  canRunNodes,
  type ReplicatedNode,
  type ReplicatedNodes,
  replicatedNodes,
  sh,
} from "./testing/replicated-nodes.ts";
import { call, run, sql } from "./testing/replicated-steps.ts";

let nodes: ReplicatedNodes;
let primary: ReplicatedNode;
let replica: ReplicatedNode;
let rows = 0;

const both = <T>(read: (node: ReplicatedNode) => T) => Promise.all([read(primary), read(replica)]);
const afterChecks = (read: () => unknown) =>
  expect.poll(() => both((node) => node.call("monitor")).then(read), { timeout: 120_000, interval: 200 });
const startTimes = () => both((node) => sql(node, "SELECT pg_postmaster_start_time()"));

/** How the stream that commits wait for is protected. */
async function stream(): Promise<string> {
  const mode = "SELECT substring(conninfo FROM 'sslmode=(\\S+)') FROM pg_stat_wal_receiver";
  const tls = "SELECT ssl FROM pg_stat_replication JOIN pg_stat_ssl USING (pid) WHERE sync_state = 'sync'";
  const isEncrypted = { t: "encrypted", f: "clear" }[await sql(primary, tls)];
  return `${replica.attribute("replication")} ${await sql(replica, mode)} ${isEncrypted}`;
}

async function expectStream(protection: string): Promise<void> {
  await afterChecks(stream).toBe(`synchronous ${protection}`);
  expect(await sql(primary, `INSERT INTO orders VALUES (${++rows})`)).toBe("");
  await afterChecks(() => sql(replica, "SELECT count(*) FROM orders")).toBe(`${rows}`);
}

const issue = (name: string) => `mkdir ${name}; cd ${name}
  request() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes "$@" 2>/dev/null; }
  request -subj /CN=${name} -keyout root.key -out root.crt
  { echo ${name}:1; request -subj /CN=data -CA root.crt -CAkey root.key -keyout -; } >server.pem; cd ..`;

/** As the node's agent does. */
async function deliver(node: ReplicatedNode, authority: string): Promise<void> {
  const from = `${nodes.home}/3/${authority}`;
  await run(
    node,
    `mkdir -p declared/sql.db; install -m 600 ${from}/root.crt ${from}/server.pem declared/sql.db`,
  );
  node.request("check");
}

async function configure(node: ReplicatedNode, lines: string): Promise<void> {
  await run(node, `cp plain.conf data/postgresql.conf; echo "${lines}" >>data/postgresql.conf`);
  node.request("check");
}

const servedBy = (node: ReplicatedNode) => sql(node, "SHOW ssl_cert_file");

async function switchOver(): Promise<void> {
  await call(primary, "demote");
  await call(replica, "promote");
  [primary, replica] = [replica, primary];
}

describe.skipIf(!canRunNodes)("the fleet's certificate", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    nodes = await replicatedNodes();
    [primary, replica] = [nodes.first, nodes.second];
    await run(nodes.outside, `umask 077; ${["fleet", "rebuilt", "own"].map(issue).join("\n")}`);
    await run(
      primary,
      "initdb -N -A trust data >/dev/null; echo 'host all all samenet trust' >>data/pg_hba.conf",
    );
    await sh(
      `for n in 1 2; do cp ${nodes.home}/1/data/postgresql.conf ${nodes.home}/$n/plain.conf; done; chmod 644 ${nodes.home}/?/plain.conf`,
    );
    await call(replica, "start");
    await call(primary, "start", "promote");
    expect(await sql(primary, "CREATE TABLE orders (id int)")).toBe("");
  }, 300_000);
  afterAll(() => nodes.end(), 60_000);

  it("is verified once both nodes have it, without a restart", async () => {
    await expectStream("prefer clear");
    const before = await startTimes();
    await deliver(replica, "fleet");
    await afterChecks(() => servedBy(replica)).toMatch(/server\.pem$/);
    await expectStream("prefer clear");
    await deliver(primary, "fleet");
    await expectStream("verify-full encrypted");
    expect(await startTimes()).toEqual(before);
    expect(await nodes.outside.admin("psql -XAt 'host=10.0.0.1 sslmode=disable' -c 'SELECT 7'")).toBe("7");
  });

  it("is verified after a move, and by a node that rejoins after a reboot", async () => {
    await switchOver();
    await expectStream("verify-full encrypted");
    await replica.losePower();
    await call(replica, "start");
    await expectStream("verify-full encrypted");
  });

  it("keeps the replica from a server that only claims to have it", async () => {
    const file = "declared/sql.db/server.pem";
    await run(primary, `{ echo fleet:1; cat ${nodes.home}/3/own/server.pem; } >${file}`);
    await sql(primary, "SELECT pg_reload_conf(); SELECT pg_terminate_backend(pid) FROM pg_stat_replication");
    await afterChecks(() => replica.attribute("needs")).toContain("certificate verify failed");
    await deliver(primary, "fleet");
    await sql(primary, "SELECT pg_reload_conf()");
    await expectStream("verify-full encrypted");
  });

  it("keeps replicating while the nodes have different CAs", async () => {
    await deliver(primary, "rebuilt");
    await expectStream("prefer encrypted");
    await deliver(replica, "rebuilt");
    await expectStream("verify-full encrypted");
  });

  it("gives way to the admin's own certificate, but not to Debian's", async () => {
    const using = (file: string) => `ssl = on\nssl_cert_file = '${file}'\nssl_key_file = '${file}'`;
    const own = `${nodes.home}/3/own/server.pem`;
    await configure(primary, using(own));
    await expectStream("prefer encrypted");
    expect(await servedBy(primary)).toBe(own);
    await run(
      primary,
      "umask 077; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=db -keyout - >ssl-cert-snakeoil.pem 2>/dev/null",
    );
    await configure(primary, using(`${nodes.home}/node/ssl-cert-snakeoil.pem`));
    await expectStream("verify-full encrypted");
    await configure(primary, "");
  });

  it("gives way to a declared ssl = off", async () => {
    await run(primary, `echo "ssl = 'off'" >declared/sql.db/settings.conf`);
    primary.request("check");
    await expectStream("prefer clear");
    await run(primary, "echo >declared/sql.db/settings.conf");
    primary.request("check");
    await expectStream("verify-full encrypted");
  });

  it("is not announced by a server that cannot load it", async () => {
    await run(
      primary,
      "printf '%s\\n' rebuilt:2 damaged >declared/sql.db/server.pem; echo >declared/sql.db/root.crt",
    );
    primary.request("check");
    await expectStream("prefer encrypted");
    await afterChecks(() => primary.attribute("note")).toContain("has not loaded the fleet's certificate");
  });
});
