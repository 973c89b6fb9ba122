/** Finds out whether a follower's source has stopped, and whether this node has all its WAL. Writes wait for the answer. */

import { lookup } from "node:dns/promises";
import { lsnOf, positionOf, type Source, type SourceFacts } from "@bulkhead/core/mscs";
import { checkTcp } from "@bulkhead/net/checks";
import { asPostgres } from "../server/access.ts";
import { type PairDatabase, requireSource, runningLayout } from "../server/database.ts";
import type { Layout } from "../server/layout.ts";
import { type Machine, runnerFor } from "../server/machine.ts";
import { queryLocally } from "../server/psql.ts";
import { sourceAsker } from "./source-server.ts";

type HostState = SourceFacts["hosts"][number]["state"];

const timeoutMs = 2000;
/** More than a checkpoint record and a page header take. */
const tailBytes = 512;
const pageHeaderBytesMax = 40;

interface Wal {
  isPrimary: boolean;
  position: number;
  lastCommitAt: number | null;
  segmentBytes: number;
  /** The files in pg_wal that can have the last `tailBytes`, of any timeline. */
  segments: string[];
}

const walSql = `SELECT json_build_object('isPrimary', NOT pg_is_in_recovery(), 'position', coalesce(tip, 0), 'segmentBytes', size,
  'lastCommitAt', (extract(epoch FROM pg_last_xact_replay_timestamp()) * 1000)::bigint,
  'segments', ARRAY(SELECT name FROM pg_ls_dir('pg_wal') name WHERE name ~ '^[0-9A-F]{24}$' AND substr(name, 9) IN (
    SELECT upper(lpad(to_hex(place >> 32), 8, '0') || lpad(to_hex((place & 4294967295) / size), 8, '0'))
    FROM unnest(ARRAY[tip - 1, tip - ${tailBytes}]) place) ORDER BY name))
FROM CAST(greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0' AS bigint) tip,
  pg_size_bytes(current_setting('wal_segment_size')) size`;

/** The target's secrets must be resolved. */
export async function readSourceFacts(machine: Machine, target: PairDatabase): Promise<SourceFacts> {
  const follow = requireSource(target);
  const layout = await runningLayout(machine, target);
  const hosts = await Promise.all(
    follow.hosts.map(async (host) => ({
      host,
      state: await stateOf(machine, layout, { ...follow, hosts: [host] }),
    })),
  );
  // The WAL is read last, so that it has everything that a source has sent before it stopped listening.
  const wal = await queryLocally<Wal>(machine.run, layout, walSql);
  if (wal.isPrimary) throw new Error(`${machine.node} has the primary, so it no longer follows the source.`);
  const hasShutdown = await endsWithShutdown(machine, layout, wal);
  return { hosts, position: wal.position, hasShutdown, lastCommitAt: wal.lastCommitAt };
}

/** `source` has one host. It counts as refused only if every address of that host refuses. */
async function stateOf(machine: Machine, { programs }: Layout, source: Source): Promise<HostState> {
  const { hosts, port } = source;
  const addresses = await addressesOf(machine, hosts.join());
  const outcomes = await Promise.all(addresses.map((address) => checkTcp({ address, port, timeoutMs })));
  if (!outcomes.some(({ ok }) => ok))
    return outcomes.length > 0 && outcomes.every(({ refused }) => refused) ? "refused" : "silent";
  const { stdout } = await sourceAsker(
    machine,
    programs,
    source,
  )({}, "SELECT pg_catalog.pg_is_in_recovery()");
  return stdout === "f\n" ? "writable" : "listening";
}

function addressesOf({ clock }: Machine, host: string): Promise<string[]> {
  return new Promise((resolve) => {
    const cancel = clock.after(timeoutMs, () => resolve([]));
    void lookup(host, { all: true })
      .then(
        (found) => resolve(found.map(({ address }) => address)),
        () => resolve([]),
      )
      .finally(cancel);
  });
}

async function endsWithShutdown(machine: Machine, { programs, data }: Layout, wal: Wal): Promise<boolean> {
  const { position, segmentBytes, segments } = wal;
  const last = segments.at(-1);
  if (last === undefined) return false;
  const segmentStart = position - 1 - ((position - 1) % segmentBytes);
  const tailStart = position - tailBytes;
  // A source that archives its WAL switches to a new segment for this checkpoint, and pg_waldump cannot start in the padding.
  const attempts = [{ start: Math.max(tailStart, segmentStart), files: [last] }];
  const previous = segments.findLast((name) => name.slice(8) !== last.slice(8));
  if (tailStart < segmentStart && previous !== undefined)
    attempts.push({ start: tailStart, files: [previous, last] });
  for (const { start, files } of attempts) {
    const args = ["-p", `${data}/pg_wal`, "-s", lsnOf(start), "-n", "100", ...files];
    const { code, stdout, stderr } = await asPostgres(runnerFor(machine, data))(
      `${programs}/pg_waldump`,
      args,
    );
    // It exits with 1 at the end of the WAL.
    if (code !== 0 && code !== 1)
      throw new Error(`pg_waldump has failed on ${machine.node}: ${stderr.trim()}`);
    const record = stdout.split("\n").findLast((line) => line.startsWith("rmgr: "));
    if (record !== undefined) return isFinalShutdown(record, position);
  }
  return false;
}

/** A part of another record behind the checkpoint shows that the source has run again. */
function isFinalShutdown(record: string, position: number): boolean {
  const form =
    /^rmgr: XLOG +len \(rec\/tot\): +\d+\/ *(\d+),.* lsn: (\w+\/\w+), prev \S+ desc: CHECKPOINT_SHUTDOWN /;
  const [, length, lsn] = form.exec(record) ?? [];
  if (lsn === undefined) return false;
  const start = positionOf(lsn);
  const end = start + Math.ceil(Number(length) / 8) * 8;
  const crossesPage = (start % 8192) + (end - start) >= 8192;
  return position <= end + (crossesPage ? pageHeaderBytesMax : 0);
}
