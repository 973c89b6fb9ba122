/** Ordinary database work and common mistakes, which precede the faults of a run (docs/internals/lab.md). */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { bulkhead, outputOf, until } from "../system.ts";
import { pairNodes, peerOf, type Role } from "./faults.ts";

export interface AdminAction {
  name: string;
  /** The nodes that it can be drawn for. */
  targets: readonly Role[];
  apply(node: string): Promise<unknown>;
  /** Until it is undone, the node cannot be relied on to start its server or to admit new clients. */
  sickens?: true;
  /** Runs when the machines are back. Rejects while the node is off. */
  undo?(node: string): Promise<unknown>;
  /** For an undo that needs a protected pair. */
  undoAfterRecovery?(): Promise<unknown>;
}

const marker = "# admin action";
const jobUnit = "admin-job";
const jobReady = "/run/admin-job-ready";

const prelude = `cd /etc/postgresql/*/main
major=$(ls /etc/postgresql)
bin=/usr/lib/postgresql/$major/bin data=/var/lib/postgresql/$major/main
sql() { timeout 30 $bin/psql -Xqw -U postgres -d shop -c "$1"; }
reload() {
  pid=$(head -n 1 $data/postmaster.pid) && grep -qx postgres /proc/$pid/comm || return 0
  kill -HUP $pid
}`;

const sh = (node: string, script: string, input = ""): Promise<string> =>
  outputOf(node, ["sh", "-ec", `${prelude}\n${script}`], input);

const onBoth = (work: (node: string) => Promise<unknown>): Promise<unknown> =>
  Promise.all(pairNodes.map(work));

const configure = (node: string, line: string): Promise<string> =>
  sh(node, "cat >> postgresql.conf; reload", `${line} ${marker}\n`);

const restoreSettings = (node: string): Promise<string> =>
  sh(node, `sed -i '/${marker}$/d' postgresql.conf pg_hba.conf; reload`);

/** Resolves once the command has created `jobReady`. */
async function startJob(node: string, command: string, input = ""): Promise<void> {
  await sh(node, `rm -f ${jobReady}; systemd-run --quiet --collect --unit ${jobUnit} ${command}`, input);
  await until(`the job on ${node} to start`, () => outputOf(node, ["test", "-e", jobReady]), 30_000);
}

/** A pattern also matches nothing, as after a reboot. */
const stopJob = (node: string): Promise<string> => outputOf(node, ["systemctl", "stop", `${jobUnit}*`]);

async function mscs(...args: string[]): Promise<void> {
  const { code, stdout, stderr } = await bulkhead("mscs", ...args);
  if (code !== 0) throw new Error(`mscs ${args.join(" ")}: ${`${stdout}${stderr}`.trim().slice(-400)}`);
}

const restart = (): Promise<void> => mscs("restart", "data:sql/db", "--deadline", "90s");

/** Archiving can fail only if it is on, and that takes a restart. */
export async function enableArchiving(): Promise<void> {
  await mscs("offline", "data:sql", "--yes");
  const settings = "archive_mode = on\narchive_command = 'test -f %p'\n";
  await onBoth((node) => sh(node, "cat >> postgresql.conf", settings));
  await mscs("online", "data:sql");
}

async function restartWith(line: string): Promise<void> {
  await onBoth((node) => configure(node, line));
  await restart();
}

const changedLimit = (name: string, connections: number): AdminAction => ({
  name,
  targets: ["primary"],
  apply: () => restartWith(`max_connections = ${connections}`),
  undoAfterRecovery: () => onBoth(restoreSettings).then(restart),
});

const either = ["primary", "replica"] as const;

export const adminActions: readonly AdminAction[] = [
  {
    name: "typo",
    sickens: true,
    targets: either,
    apply: (node) => configure(node, "work_mme = 8MB"),
    undo: restoreSettings,
  },
  {
    name: "connections-taken",
    sickens: true,
    targets: either,
    apply: (node) =>
      startJob(
        node,
        `/run/lab/node --input-type=module --eval "$(cat)" ${jobReady}`,
        readFileSync(join(import.meta.dirname, "../client/take-connections.mjs"), "utf8"),
      ),
    undo: stopJob,
  },
  {
    name: "login-rule",
    targets: either,
    apply: (node) => sh(node, `sed -i '1i local all postgres scram-sha-256 ${marker}' pg_hba.conf; reload`),
    undo: restoreSettings,
  },
  {
    name: "replay-paused",
    targets: ["replica"],
    apply: (node) => sh(node, "sql 'SELECT pg_wal_replay_pause()'"),
    // This fails after a promotion or during a restart, both of which end the pause.
    undo: (node) => sh(node, "sql 'SELECT pg_wal_replay_resume()' || true"),
  },
  {
    name: "replay-delayed",
    targets: ["replica"],
    apply: (node) => configure(node, "recovery_min_apply_delay = 1h"),
    undo: restoreSettings,
  },
  {
    name: "replay-blocked",
    targets: ["replica"],
    async apply(node) {
      await configure(node, "max_standby_streaming_delay = 1h");
      const report = `-c BEGIN -c 'TABLE visits' -c '\\! touch ${jobReady}; sleep 3600'`;
      await startJob(node, `$bin/psql -Xqw -v ON_ERROR_STOP=1 -U shop ${report}`);
      await sh(peerOf(node), "sql 'TRUNCATE visits'");
    },
    undo: (node) => stopJob(node).then(() => restoreSettings(node)),
  },
  {
    name: "recovery-target",
    targets: ["primary"],
    apply: () => restartWith(`recovery_target_time = '${new Date().toISOString().replace("Z", "+00")}'`),
    undo: () => onBoth(restoreSettings),
  },
  changedLimit("limit-lowered", 40),
  changedLimit("limit-raised", 90),
  { name: "restart", targets: ["primary"], apply: restart },
  {
    name: "pg_ctl-restart",
    targets: either,
    // The pair may stop or start the server first, so only the shutdown must succeed.
    apply: (node) =>
      sh(
        node,
        `runuser -u postgres -- $bin/pg_ctl -D $data -l /tmp/pg_ctl.log -t 15 restart > /tmp/pg_ctl.out || true
        grep 'waiting for server to shut down' /tmp/pg_ctl.out`,
      ),
  },
  {
    name: "archiving-fails",
    targets: ["primary"],
    async apply(node) {
      await onBoth((one) => configure(one, "archive_command = 'false'"));
      await sh(node, "sql 'SELECT pg_switch_wal()'");
    },
    undo: () => onBoth(restoreSettings),
  },
];
