/** An application that logs in and writes a row for each request, and the sessions that get in its way. */
import { expect } from "vitest";
import { parseDocument } from "yaml";
import { onFront } from "../application/gitea.ts";
import { asRoot, write } from "../application/machines.ts";
import { slowly } from "../application/shown.ts";
import { owner, servedBy, snapshot } from "../fleet.ts";
import { front, sh } from "../machines/first-site.ts";
import { inNode, outputOf, until } from "../system.ts";
import { applyEdit } from "./site.ts";

const program = `import http.server, os, subprocess
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        sql = "SELECT 1" if self.path == "/login" else "INSERT INTO visits DEFAULT VALUES"
        failed = subprocess.run(["psql", "-Xqw", os.environ["DATABASE_URL"], "-c", sql], stdout=subprocess.DEVNULL).returncode
        self.send_response(503 if failed else 200)
        self.end_headers()
    def log_message(self, *args): pass
http.server.ThreadingHTTPServer(("127.0.0.1", 3000), Page).serve_forever()
`;
const unit = `[Unit]
ConditionPathExists=/etc/bulkhead/application.env
[Service]
User=nobody
ExecStart=/usr/bin/python3 /srv/app.py
[Install]
WantedBy=multi-user.target
`;

export async function installApplication(): Promise<void> {
  for (const host of front) {
    await write(host, "/srv/app.py", program);
    await write(host, "/etc/systemd/system/app.service", unit);
  }
  await onFront(
    "apt-get install --yes --no-install-recommends python3 postgresql-client; chmod 644 /srv/app.py; systemctl enable app",
  );
}

export async function deployApplication(): Promise<void> {
  const cluster = ["wlbs", "web"];
  const edit =
    (path: string[], value: unknown) =>
    (yaml: string): string => {
      const file = parseDocument(yaml);
      file.setIn([...cluster, ...path], value);
      return String(file);
    };
  const environment = { DATABASE_URL: "${secret:database.data.sql.app}" };
  await applyEdit(edit(["application"], { units: ["app.service"], environment }));
  const site =
    "server { listen 80; location = /whoami { root /var/www/html; } location / { proxy_pass http://127.0.0.1:3000; } }\n";
  for (const host of front) await write(host, "/etc/nginx/sites-available/default", site);
  await onFront("systemctl reload nginx");
  await applyEdit(
    edit(["rules", "http", "probe"], { http: { path: "/login", periodMs: 1500, timeoutMs: 3000 } }),
  );
}

export async function onPrimary(statements: string): Promise<string> {
  const psql = ["psql", "-XqAt", "-v", "ON_ERROR_STOP=1", "-U", "postgres", "app"];
  return (
    await outputOf(await until("a primary", owner), ["runuser", "-u", "postgres", "--", ...psql], statements)
  ).trim();
}

export async function canLogIn(uri: string): Promise<boolean> {
  const { code, stderr } = await inNode("client", ["psql", "-Xw", uri, "-c", ""]);
  if (code !== 0) expect(stderr).toContain("password authentication failed");
  return code === 0;
}

export async function allIsUp(): Promise<void> {
  await expect
    .poll(async () => (await snapshot()).services.filter(({ state }) => state !== "up"), slowly)
    .toEqual([]);
  await until("both hosts to serve", () => servedBy(front));
}

export const database = async () => (await snapshot()).services.find(({ id }) => id === "data/sql");

/** Runs the statements in a session that then stays open, and resolves with its process ID. */
export async function openSession(uri: string, name: string, statements: string): Promise<string> {
  await write(
    "client",
    `/root/${name}.sh`,
    `{ echo "${statements}"; sleep 300; } | PGAPPNAME=${name} psql -X '${uri}'\n`,
  );
  await asRoot("client", `systemd-run -qG sh /root/${name}.sh`);
  const pid = () =>
    onPrimary(`SELECT pid FROM pg_stat_activity WHERE application_name = '${name}' AND query <> ''`);
  await expect.poll(pid, slowly).toMatch(/^\d+$/);
  return await pid();
}

/** Someone leaves a transaction open, a migration waits for it, and a report waits behind the migration. Resolves with the first one's process ID. */
export async function blockOrders(uri: string, name: string): Promise<string> {
  const waiting = () => onPrimary("SELECT count(*) FROM pg_locks WHERE NOT granted");
  const pid = await openSession(uri, name, "BEGIN; SELECT 'confidential' FROM orders;");
  await expect
    .poll(
      () => onPrimary(`SELECT count(*) FROM pg_locks WHERE pid = ${pid} AND relation = 'orders'::regclass`),
      slowly,
    )
    .toBe("1");
  await openSession(uri, `${name}-migration`, `ALTER TABLE orders ADD ${name} text;`);
  await expect.poll(waiting, slowly).toBe("1");
  await openSession(uri, `${name}-report`, "TABLE orders;");
  await expect.poll(waiting, slowly).toBe("2");
  return pid;
}

/** The median of five runs of a command on the controller's machine, in milliseconds. */
export async function timeOf(controller: string, command: string): Promise<number> {
  const run = `s=$(date +%s%N); ${command} >/dev/null; echo $((($(date +%s%N) - s) / 1000000))`;
  return Number(await sh(controller, `for n in 1 2 3 4 5; do ${run}; done | sort -n | sed -n 3p`));
}
