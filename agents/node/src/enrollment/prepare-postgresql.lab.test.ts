/** Prepares the real PostgreSQL, in the layout of PGDG's RPMs below a private root. */
import { execFileSync } from "node:child_process";
import { chmodSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { runWithLongTimeout as run } from "@bulkhead/runtime";
import { describe, expect, it, onTestFinished } from "vitest";
import { postgresClusters } from "../machine/software.ts";
import { postgresqlSteps } from "./prepare-postgresql.ts";

const [program] = globSync("/usr/lib/postgresql/*/bin/postgres");
const version = program?.split("/")[4] ?? "";

function installed() {
  const root = mkdtempSync("/var/tmp/bh-postgresql-");
  onTestFinished(() => rmSync(root, { recursive: true }));
  chmodSync(root, 0o755);
  const bin = join(root, `usr/pgsql-${version}/bin`);
  mkdirSync(bin, { recursive: true });
  for (const name of ["postgres", "initdb"]) symlinkSync(join(dirname(program!), name), join(bin, name));
  const home = join(root, "var/lib/pgsql");
  execFileSync("install", ["-d", "-o", "postgres", home]);
  const data = join(home, version, "data");
  const sh = (script: string) =>
    execFileSync(
      "runuser",
      ["-u", "postgres", "--", "sh", "-ec", `PATH=${dirname(program!)}:$PATH; ${script}`],
      { cwd: home, encoding: "utf8" },
    );
  const prepare = async () => {
    for (const step of postgresqlSteps({ root, run })) await step.run();
  };
  return { root, data, sh, prepare, rules: () => readFileSync(join(data, "pg_hba.conf"), "utf8") };
}

describe.skipIf(process.getuid?.() !== 0 || !program)("the role postgresql", () => {
  it("creates a cluster if the programs have none, and a second run changes nothing", async () => {
    const { root, data, sh, prepare, rules } = installed();
    await prepare();
    expect(postgresClusters(root)).toEqual([version]);
    expect(sh(`LC_ALL=C pg_controldata ${data}`)).toMatch(/checksum version: +1\n/);
    const first = rules();
    expect(first).toMatch(/\nhost all all samenet scram-sha-256\n$/);
    await prepare();
    expect(rules()).toBe(first);
    expect(globSync("pg_hba.conf*", { cwd: data }).sort()).toEqual([
      "pg_hba.conf",
      "pg_hba.conf.before-bulkhead",
    ]);
  }, 60_000);

  it("admits a client from the subnet whose password is stored as MD5", async () => {
    const { data, sh, prepare } = installed();
    sh(`initdb --no-sync --auth=ident ${data}; echo 'password_encryption = md5' >>${data}/postgresql.conf`);
    sh(`echo "CREATE USER shop PASSWORD 'secret'" | postgres --single -D ${data} postgres 2>&1`);
    await prepare();
    const asPostgres = `runuser -u postgres -- ${dirname(program!)}/pg_ctl -s -D ${data}`;
    const script = `ip link set lo up; ip address add 10.9.0.1/24 dev lo
      ${asPostgres} -l ${data}/log -o '-h 10.9.0.1 -k ${data}' start; trap '${asPostgres} -m immediate stop' EXIT
      PGPASSWORD=secret ${dirname(program!)}/psql -XAt -h 10.9.0.1 -U shop postgres -c 'SELECT current_user'`;
    expect(execFileSync("unshare", ["-n", "sh", "-ec", script], { cwd: "/", encoding: "utf8" })).toBe(
      "shop\n",
    );
  }, 60_000);
});
