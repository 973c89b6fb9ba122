/** Gives the recommended site's web application its database, as an admin would with `bulkhead database create`. */
import { existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { LabNode } from "../node.ts";
import { hasPooler } from "../pooler.ts";
import { until } from "../until.ts";
import { mutate, query } from "./controller-client.ts";

const service = { cluster: "data", group: "sql" };

/** In the data directory. The controller returns the connection string only once. */
const keptUrlFile = "lab/shop-database-url";

/** On a web host, where webapp.ts reads it. */
const hostUrlFile = "/etc/shop-database-url";

const table = "CREATE TABLE IF NOT EXISTS visits (host text PRIMARY KEY, count bigint NOT NULL)";

/** Does only what is missing, so a later start changes nothing. */
export async function connectShop(hosts: readonly LabNode[], files: string): Promise<void> {
  const url = existsSync(keptUrlFile) ? await readFile(keptUrlFile, "utf8") : await createDatabase();
  const checks = await Promise.all(hosts.map((host) => host.exec(["cat", hostUrlFile])));
  const [first, ...others] = hosts.filter((_, at) => checks[at]?.stdout !== url);
  if (first === undefined) return;
  await shell(first, `psql -X -d "$(cat)" -c '${table}'`, url);
  const settings = poolerSettings(await readFile(join(files, "pgbouncer.ini"), "utf8"), url);
  await Promise.all([first, ...others].map((host) => configure(host, { url, settings })));
}

async function createDatabase(): Promise<string> {
  const hasPrimary = async (): Promise<true | null> => {
    const { servers } = await query<{ servers: { role: string }[] }>("databases.get", service);
    return servers.some(({ role }) => role === "primary") || null;
  };
  await until("the primary", hasPrimary, { timeoutMs: 60_000, everyMs: 200 });
  const { uri } = await mutate<{ uri: string }>("databases.create", { ...service, name: "shop" });
  await writeFile(keptUrlFile, uri, { mode: 0o600 });
  return uri;
}

/** The lab's pgbouncer.ini, with the password and the TLS options of a connection string. */
export function poolerSettings(template: string, url: string): string {
  const { password, searchParams } = new URL(url);
  const tls = Object.entries({ sslmode: "server_tls_sslmode", sslrootcert: "server_tls_ca_file" }).flatMap(
    ([option, setting]) => (searchParams.has(option) ? `${setting} = ${searchParams.get(option)}\n` : []),
  );
  const login = (line: string): string => `${line} password='${decodeURIComponent(password)}'`;
  return template.replace(/^shop = .*$/m, login) + tls.join("");
}

async function configure(host: LabNode, { url, settings }: { url: string; settings: string }): Promise<void> {
  // A restart, because PgBouncer rejects clients for 15 s after a failed login, even if it is reloaded.
  const pooler =
    "cd /etc/pgbouncer; install -m 600 -o postgres /dev/null pgbouncer.ini; cat > pgbouncer.ini; systemctl restart pgbouncer";
  if (hasPooler()) await shell(host, pooler, settings);
  await shell(host, `umask 077; cat > ${hostUrlFile}${hasPooler() ? "" : "; systemctl restart shop"}`, url);
}

async function shell(host: LabNode, script: string, input: string): Promise<void> {
  const { code, stderr } = await host.exec(["sh", "-ec", script], input);
  if (code !== 0) throw new Error(`Cannot connect ${host.spec.name} to its database: ${stderr.trim()}`);
}
