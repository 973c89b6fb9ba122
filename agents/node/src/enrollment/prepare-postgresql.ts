/** The steps that make an installed PostgreSQL ready for a pair. */
import { chownSync, globSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { textOf } from "../base/system-files.ts";
import { postgresClusters, postgresPrograms } from "../machine/software.ts";
import { replaceFile } from "./replace-file.ts";
import { type MachineTools, type PreparationStep, succeed } from "./step.ts";

export const postgresqlSteps = (tools: MachineTools): PreparationStep[] => [
  {
    text: "Keep PostgreSQL from starting at boot, because the pair starts it. Create an empty database cluster if there is none.",
    run: async () => `${await ensureCluster(tools)} ${await disableAtBoot(tools)}`,
  },
  {
    text: "Admit PostgreSQL clients from this machine's subnets with a password, unless pg_hba.conf has rules for other machines.",
    run: () => admitClients(tools),
  },
];

/** PostgreSQL's programs complain about a working directory that they cannot enter. */
const asPostgres = ["runuser", "-u", "postgres", "--", "env", "--chdir=/"];

async function disableAtBoot({ root, run }: MachineTools): Promise<string> {
  const systemctl = ["systemctl", "--root", root];
  const enabled = async (): Promise<string[]> => {
    const patterns = ["postgresql.service", "postgresql-[0-9]*.service"];
    // Its exit code is 1 if no unit matches.
    const { stdout } = await run("systemctl", [
      "--root",
      root,
      "list-unit-files",
      "--state=enabled",
      "--no-legend",
      ...patterns,
    ]);
    return stdout.match(/^\S+/gm) ?? [];
  };
  for (const unit of await enabled()) await succeed(run, [...systemctl, "disable", unit]);
  const [left] = await enabled();
  if (left !== undefined) throw new Error(`${left} is still enabled.`);
  return "It does not start at boot.";
}

/** The directory of the programs of this major version, or of the newest. */
function programsOf(root: string, wanted?: string): { bin: string; version: string | undefined } {
  const all = postgresPrograms(root)
    .map((program) => ({ bin: dirname(program), version: /(\d+)\/bin\/postgres$/.exec(program)?.[1] }))
    .sort((a, b) => Number(b.version ?? 0) - Number(a.version ?? 0));
  const found = all.find(({ version }) => version === wanted) ?? all[0];
  if (!found) throw new Error("PostgreSQL's programs are not installed.");
  return found;
}

async function ensureCluster({ root, run }: MachineTools): Promise<string> {
  const [present] = postgresClusters(root);
  if (present !== undefined) return `PostgreSQL ${present} has a database cluster.`;
  const { bin, version = "" } = programsOf(root);
  const options = ["--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"];
  if (bin.includes("/lib/postgresql/"))
    await succeed(run, ["pg_createcluster", "--locale=C.UTF-8", version, "main", "--", ...options]);
  else {
    // PGDG's packages have the version in both paths, and the distributions' own in neither.
    const data = join(root, "var/lib/pgsql", version, "data");
    await succeed(run, [
      ...asPostgres,
      join(bin, "initdb"),
      `--pgdata=${data}`,
      "--locale=C.UTF-8",
      ...options,
    ]);
  }
  const [created] = postgresClusters(root);
  if (created === undefined) throw new Error("No database cluster was created.");
  return `Created an empty database cluster of PostgreSQL ${created}.`;
}

async function admitClients(tools: MachineTools): Promise<string> {
  const { root, run } = tools;
  const notes = [];
  const patterns = ["etc/postgresql/*/*/pg_hba.conf", "var/lib/pgsql/{,*/}data/pg_hba.conf"];
  for (const file of globSync(patterns, { cwd: root })) {
    const path = join(root, file);
    const text = textOf(path);
    const rules = text.match(/^[ \t]*(host|include).*/gm) ?? [];
    if (rules.some((rule) => !/\s(127\.0\.0\.1\/32|::1\/128)/.test(rule))) {
      notes.push(`${path} already has rules for other machines.`);
      continue;
    }
    const { bin } = programsOf(root, /\d+/.exec(file)?.[0]);
    const setting = [join(bin, "postgres"), "-D", dirname(path), "-C", "password_encryption"];
    // The method md5 also accepts passwords that are stored for SCRAM, but not the other way around.
    const hasMd5 = /\bmd5\b/.test([await succeed(run, [...asPostgres, ...setting]), ...rules].join("\n"));
    const rule = `host all all samenet ${hasMd5 ? "md5" : "scram-sha-256"}`;
    const check = (candidate: string): Promise<void> => checkRules(tools, bin, candidate);
    notes.push(`Added "${rule}".`, await replaceFile(run, { path, text: `${text}\n${rule}\n`, check }));
  }
  return (
    notes.join(" ") ||
    "The database cluster has no pg_hba.conf in the usual place. Admit your clients yourself."
  );
}

/** Only a server reads this format. A scratch cluster does it, so that the admin's own is not started. */
async function checkRules({ run }: MachineTools, bin: string, candidate: string): Promise<void> {
  const scratch = mkdtempSync("/var/tmp/bulkhead-pg-");
  try {
    const ids = await succeed(run, ["id", "-u", "postgres"]);
    chownSync(scratch, Number(ids), statSync(scratch).gid);
    await succeed(run, [...asPostgres, join(bin, "initdb"), "--no-sync", "--auth=reject", scratch]);
    const query =
      "SELECT count(*) AS admitted FROM pg_hba_file_rules WHERE address = 'samenet' AND error IS NULL";
    const server = [
      join(bin, "postgres"),
      "--single",
      "-D",
      scratch,
      "-c",
      `hba_file=${candidate}`,
      "postgres",
    ];
    const output = await succeed(run, [...asPostgres, "sh", "-c", 'echo "$0" | "$@" 2>&1', query, ...server]);
    if (!output.includes('admitted = "1"'))
      throw new Error(`PostgreSQL does not accept the new rule.\n${output.trim()}`);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
