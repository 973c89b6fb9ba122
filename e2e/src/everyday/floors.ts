/** The work behind the tasks, done by hand with PostgreSQL's and pgBackRest's own programs. */
import { owner } from "../fleet.ts";
import { inNodeWith } from "../system.ts";
import { secondsOf } from "./task.ts";

const scratch = "/var/lib/postgresql/scratch";
const control = `pg_ctl -s -D ${scratch} -l ${scratch}.log`;
const pgBackRest = "pgbackrest --config=/etc/bulkhead-postgresql/pgbackrest.conf --stanza=data-sql";

async function shell(node: string, prefix: string[], input: string): Promise<string> {
  const { code, stdout, stderr } = await inNodeWith(node, [...prefix, "sh", "-e"], {
    input,
    timeoutMs: 580_000,
  });
  if (code !== 0) throw new Error(`${node}: ${input} exited with ${code}: ${stderr}`);
  return stdout;
}

export function asPostgres(node: string, script: string): Promise<string> {
  const path = "PATH=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1):$PATH";
  return shell(node, ["runuser", "-u", "postgres", "--"], `cd /; ${path}\n${script}`);
}

export const onPrimary = async (script: string): Promise<string> => asPostgres((await owner()) ?? "", script);

export const sql = (statements: string): Promise<string> =>
  onPrimary(`psql -XqAt -v ON_ERROR_STOP=1 <<'END'\n${statements}\nEND`);

/** A switchover stops a server, promotes another, and starts the first again. */
export async function switchOver(): Promise<number> {
  const start = `${control} -o '-p 5499 -h ""' start`;
  await onPrimary(`initdb -N ${scratch}; ${start}`);
  const script = `${control} stop; touch ${scratch}/standby.signal; ${start}; ${control} promote`;
  const seconds = await secondsOf(() => onPrimary(script));
  await onPrimary(`${control} stop; rm -r ${scratch}`);
  return seconds;
}

/** The command of the backup's timer, which only prepares and runs pgBackRest. */
export function backUp(): Promise<string> {
  const unit = "/etc/systemd/system/bulkhead-backup-data-sql-full.service";
  return shell("witness-1", [], `eval "$(sed -n 's/^ExecStart=//p' ${unit})"`);
}

/** Until the restored server takes writes, at the job's priority. */
export async function restore(): Promise<number> {
  const script = `nice -n 10 ${pgBackRest} --pg1-path=${scratch} --process-max=4 --archive-mode=off restore
    cd ${scratch}; rm -f standby.signal; echo 'local all all trust' >pg_hba.conf; touch pg_ident.conf
    psql -XqAtc "SELECT name || '=' || setting FROM pg_settings WHERE name ~ '^max_(conn|worker|wal_send|prep|locks)'" >postgresql.conf
    ${control} -t 500 -o '-p 5499 -h "" --recovery_init_sync_method=syncfs' start
    for try in $(seq 5000); do [ "$(psql -XqAt -p 5499 -c 'SELECT pg_is_in_recovery()')" != f ] || exit 0; sleep 0.1; done; exit 1`;
  const seconds = await secondsOf(() => onPrimary(script));
  await onPrimary(`${control} -m immediate stop; rm -r ${scratch}`);
  return seconds;
}
