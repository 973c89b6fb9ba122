/** Collects this node's facts about one PostgreSQL resource. A poll that finds nothing changed and nothing due runs at most `stat`. */

import { isRaisedOnReplica, LastingQueues, type PostgresFacts, reportedSetting } from "@bulkhead/core/mscs";
import type { Clock, Execute } from "@bulkhead/runtime";
import type { Session } from "../rest/session.ts";
import { asPostgres, hiddenBySandbox } from "../server/access.ts";
import type { Layout } from "../server/layout.ts";
import { queryOrNull } from "../server/psql.ts";
import { CatalogScanner } from "./catalog-scanner.ts";
import { createReader } from "./config-files.ts";
import { examineInstallation, type InstallationFacts } from "./installation.ts";
import { type Exchange, type Needs, noNeeds } from "./needs.ts";
import type { PathWatch } from "./path-watch.ts";
import { type ClientsState, clientsQuery, type ServerState, serverQuery } from "./queries.ts";

/** For the changes that leave no trace in a file. */
const roundMs = 10_000;
/** A certificate expires without a change to its file. */
const rereadMs = 300_000;

interface CollectorOptions {
  run: Execute;
  clock: Pick<Clock, "nowMs" | "monotonicMs">;
  exchange: Exchange;
  /** Used instead of a new login while it is open. */
  session?: Pick<Session, "ask">;
  pathWatch?: PathWatch;
}

type Stamps = Map<string, string>;

export class Collector {
  readonly #options: CollectorOptions;
  readonly #databases: CatalogScanner;
  readonly #queues = new LastingQueues();
  #clients: Pick<PostgresFacts, "lockQueue" | "readOnly"> = {};
  #server: ServerState | null = null;
  #serverStamp = "";
  #isSettling = false;
  /** The last stamps, if they were read while `pathWatch` was watching. */
  #watchedStamps: Stamps | null = null;
  #watchedPaths = "";
  #wasServing = false;
  #roundAtMs = Number.NEGATIVE_INFINITY;
  #peerNeeds: Needs | null = null;
  #examined: (InstallationFacts & { key: string; atMs: number; paths: string[] }) | null = null;

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#databases = new CatalogScanner(options.run);
  }

  /** Makes the next poll look for changes that leave no trace in a file, too. */
  expire(): void {
    this.#roundAtMs = Number.NEGATIVE_INFINITY;
  }

  /** `mounts` are the directories that move with a group. Returns null while there is nothing to compare. */
  async poll(
    layout: Layout,
    mounts: readonly string[],
  ): Promise<Omit<PostgresFacts, "group" | "resource"> | null> {
    const { clock, exchange } = this.#options;
    const atMs = clock.monotonicMs();
    const isRound = atMs - this.#roundAtMs >= roundMs;
    if (isRound) this.#roundAtMs = atMs;
    const stamps = await this.#currentStamps(layout, isRound);
    await this.#refreshServer(layout, stamps, isRound);
    const server = this.#server;
    const isPrimary = layout.replicated ? server?.isPrimary : stamps.has(pidFile(layout));
    if (isPrimary === undefined) return null;
    const databases = (isPrimary && server?.databases) || [];
    // The first comparison waits for the needs of a new primary.
    const isServing = databases.length > 0;
    const isDue = isRound || isServing !== this.#wasServing;
    this.#wasServing = isServing;
    if (isPrimary) {
      if (isDue) await this.#databases.scanCatalogs(layout, databases, atMs);
      const directories = [...stamps].filter(([path]) => path.startsWith(layout.data) && /\/\d+$/.test(path));
      await this.#databases.scanDirectories(new Map(directories), atMs);
    } else if (isDue || this.#peerNeeds === null) this.#peerNeeds = (await exchange(null)) ?? this.#peerNeeds;
    const needs = isPrimary
      ? { ...noNeeds, ...this.#databases.needs(databases), tablespaces: server?.tablespaces ?? [] }
      : (this.#peerNeeds ?? (layout.replicated && noNeeds));
    const installation = needs && (await this.#examine({ layout, mounts, needs, isPrimary }, stamps));
    if (!needs || !installation) return null;
    if (isPrimary) {
      // After a move, these apply until the new primary has published its own.
      this.#peerNeeds = { ...needs, ...installation.shared };
      if (isDue) await exchange(this.#peerNeeds);
    }
    const line = layout.replicated ? null : server?.invalidHbaLine;
    const hbaFaults = line
      ? [
          {
            text: `PostgreSQL would not start, because of an error in line ${line} of pg_hba.conf`,
            fix: "Correct it. The view pg_hba_file_rules has the details",
          },
        ]
      : [];
    return {
      ...installation.facts,
      ...this.#databases.facts(databases),
      isPrimary,
      faults: [...installation.facts.faults, ...hbaFaults],
      slots: server?.slots ?? [],
      commitModes: (server?.commitModes ?? []).map(({ scope, value }) => ({
        scope,
        value: reportedSetting("synchronous_commit", value) ?? "on",
      })),
      isArchivingFailing: server?.isArchivingFailing ?? false,
      ...this.#clients,
    };
  }

  async #currentStamps(layout: Layout, isRound: boolean): Promise<Stamps> {
    const { pathWatch } = this.#options;
    const paths = this.#paths(layout);
    const isWatching = pathWatch?.isUnchanged && this.#watchedPaths === paths.join("\0");
    if (isWatching && !isRound && this.#watchedStamps !== null) return this.#watchedStamps;
    const stamps = await this.#stamps(layout);
    this.#watchedStamps = isWatching ? stamps : null;
    this.#watchedPaths = paths.join("\0");
    if (!isWatching)
      pathWatch?.watch(
        stamps.keys(),
        paths.filter((path) => !stamps.has(path)),
      );
    return stamps;
  }

  #paths(layout: Layout): string[] {
    return [...serverPaths(layout), ...(this.#examined?.paths ?? [])];
  }

  /** Runs as root, because a process of postgres on an idle standby would make usermod fail. */
  async #stamps(layout: Layout): Promise<Stamps> {
    const script = `data=$1; shift; exec stat -L -c '%s %i %z|%n' -- "$@" "$data"/base/[0-9]* "$data"/pg_tblspc/*/*/[0-9]*`;
    const { code, stdout: text } = await this.#options.run("sh", [
      "-c",
      script,
      "sh",
      layout.data,
      ...this.#paths(layout),
    ]);
    // 1 means that a path is missing.
    if (code !== 0 && code !== 1) throw new Error(`stat did not read the files of ${layout.data}`);
    return new Map([...text.matchAll(/^(.*?)\|(.*)$/gm)].map(([, stamp = "", path = ""]) => [path, stamp]));
  }

  /** The resource agent reports a server that cannot be queried, so the last answer is kept. */
  async #refreshServer(layout: Layout, stamps: Stamps, isRound: boolean): Promise<void> {
    const stamp = serverPaths(layout)
      .map((path) => stamps.get(path))
      .join();
    const isChanged = stamp !== this.#serverStamp;
    // While clients are held up, every poll asks, so that a repair shows soon.
    const isHeldUp = this.#queues.isWatching || this.#clients.readOnly !== undefined;
    if (!stamps.has(pidFile(layout))) [this.#server, this.#clients] = [null, {}];
    else if (isRound || isChanged || this.#isSettling || isHeldUp) {
      this.#server = (await this.#query<ServerState>(layout, serverQuery)) ?? this.#server;
      await this.#refreshClients(layout);
    }
    this.#serverStamp = stamp;
    // A file changes before the result is visible in the server, so the next poll asks again.
    this.#isSettling = isChanged;
  }

  async #refreshClients(layout: Layout): Promise<void> {
    const state = this.#server?.mayHoldUpClients
      ? await this.#query<ClientsState>(layout, clientsQuery)
      : { waiters: [], readOnly: null };
    if (state === null) return;
    const lockQueue = this.#queues.observe(state.waiters, this.#options.clock.monotonicMs());
    this.#clients = { ...(lockQueue && { lockQueue }), ...(state.readOnly && { readOnly: state.readOnly }) };
  }

  async #query<Row>(layout: Layout, sql: string): Promise<Row | null> {
    const { run, session } = this.#options;
    const answer = await session?.ask(sql);
    return answer ? (JSON.parse(answer) as Row) : queryOrNull(run, layout, ["postgres", sql]);
  }

  async #examine(
    input: { layout: Layout; mounts: readonly string[]; needs: Needs; isPrimary: boolean },
    stamps: Stamps,
  ): Promise<InstallationFacts | null> {
    const { clock } = this.#options;
    const run = asPostgres(this.#options.run);
    const { layout, mounts, needs, isPrimary } = input;
    // A promotion keeps the running server, whereas a takeover of a shared disk starts a new one from the files.
    const running = Object.entries((layout.replicated && this.#server?.fixed) ?? {});
    const fixed = Object.fromEntries(running.filter(([name]) => !isRaisedOnReplica(name)));
    const last = this.#examined;
    const key = JSON.stringify([input, fixed, last?.paths.map((path) => stamps.get(path))]);
    const atMs = clock.monotonicMs();
    if (last?.key === key && atMs - last.atMs < rereadMs) return last;
    const shared = layout.replicated ? [] : [layout.data, ...mounts];
    const hidden = [...(isPrimary ? [] : shared), ...hiddenBySandbox()];
    const reader = createReader(run, { shared, hidden });
    const found = await examineInstallation({
      run,
      reader,
      layout,
      needs,
      isPrimary,
      fixed,
      nowMs: clock.nowMs(),
    });
    // If the server has stopped meanwhile, its disk may have been unmounted during the reading.
    if (stamps.has(pidFile(layout)) && !(await this.#stamps(layout)).has(pidFile(layout))) return null;
    this.#examined = { ...found, key, atMs, paths: [...reader.paths].sort() };
    return found;
  }
}

function pidFile({ data }: Layout): string {
  return `${data}/postmaster.pid`;
}

/** These change with a start, a promotion, a new database or slot, and each segment that is ready to be archived. */
function serverPaths(layout: Layout): string[] {
  return [
    pidFile(layout),
    ...["standby.signal", "base", "pg_replslot", "pg_wal/archive_status"].map(
      (name) => `${layout.data}/${name}`,
    ),
  ];
}
