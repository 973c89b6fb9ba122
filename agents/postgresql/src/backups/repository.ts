/** Reads a stanza's backups, timelines and WAL through pgBackRest. */
import { extname } from "node:path";
import { promisify } from "node:util";
import { gunzip, zstdDecompress } from "node:zlib";
import { errorText } from "@bulkhead/core/fleet";
import {
  type Archive,
  parseSegment,
  type Reading,
  type Segment,
  type StoredDatabase,
  timelineOf,
} from "@bulkhead/core/mscs";
import { databasesOfStanza } from "@bulkhead/core/mscs/pgbackrest";
import { asPostgres } from "../server/access.ts";
import { listCommand, parseListing } from "./archive-listing.ts";
import { askPgBackRest, asOwner, briefly, configFile, readingCommand, type Stanza } from "./programs.ts";

function unreadable(words: string): Error {
  return new Error(
    `The backup repository cannot be read. Check that it is reachable, and that the encryption key is the one it was created with. pgBackRest reports: ${words.replaceAll(/[^!-~]+/g, " ").slice(0, 300)}`,
  );
}

/** Oldest first. The stanza belongs to the last one. */
export async function readStanza(stanza: Stanza): Promise<StoredDatabase[]> {
  const databases = await askPgBackRest(stanza, ["--output=json", "info"])
    .then(databasesOfStanza)
    .catch(errorText);
  if (typeof databases === "string") throw unreadable(databases);
  if (databases.every(({ backups }) => backups.length === 0))
    throw new Error(`The stanza ${stanza.stanza} has no backup. Take one first.`);
  return databases;
}

/** On the backup machine: the repository's stanzas that open with this one's key, and have a backup. */
export async function readStanzas(stanza: Stanza): Promise<{ name: string; lastBackupAt: number }[]> {
  const script = `sed "s/^\\[$1]$/[$2]/" "$3" | pgbackrest --config=/dev/stdin --stanza="$2" --io-timeout=10 --output=json info`;
  const stanzas = [];
  for (const name of (await askPgBackRest(stanza, ["repo-ls", "backup"])).match(/^\w[\w.-]{0,127}$/gm) ??
    []) {
    const command = ["sh", "-c", script, "sh", stanza.stanza, name, configFile(stanza.paths)] as const;
    const databases = await asOwner(stanza.run, command, briefly).then(databasesOfStanza).catch(errorText);
    const last =
      typeof databases === "string" ? undefined : databases.flatMap(({ backups }) => backups).at(-1);
    if (last) stanzas.push({ name, lastBackupAt: last.finishedAt });
  }
  return stanzas;
}

/** The histories and segments that were already read. An archived file never changes. */
export class ArchiveCache {
  readonly histories = new Map<string, string>();
  readonly segments = new Map<string, Segment>();
  #stamps = 0;

  keep(key: string, segment: Segment): void {
    this.#stamps += segment.stamps.length + 20;
    if (this.#stamps > 400_000) {
      this.segments.clear();
      this.#stamps = 0;
    }
    this.segments.set(key, segment);
  }
}

const keyOf = ({ systemId, path }: StoredDatabase, name: string): string => `${systemId} ${path}/${name}`;

const decoders = new Map([
  [".zst", promisify(zstdDecompress)],
  [".gz", promisify(gunzip)],
  ["", (file: Buffer): Promise<Buffer> => Promise.resolve(file)],
]);

export class Repository {
  readonly #stanza: Stanza;
  readonly #cache: ArchiveCache;
  /** The names in each directory of segments, which end with a checksum. */
  readonly #files = new Map<string, string[]>();

  constructor(stanza: Stanza, cache: ArchiveCache = new ArchiveCache()) {
    this.#stanza = stanza;
    this.#cache = cache;
  }

  /** The databases that this version of PostgreSQL can restore, oldest first. The end of the archive needs the newest one. */
  async archives(major: string, { needsNewest = false } = {}): Promise<Archive[]> {
    const databases = await readStanza(this.#stanza);
    const backedUp = databases.filter(({ backups }) => backups.length > 0);
    const newest = backedUp.at(-1);
    if (!backedUp.slice(needsNewest ? -1 : 0).some((one) => one.major === major))
      throw new Error(
        `The backups are of PostgreSQL ${newest?.major}, but this node has version ${major}. Install version ${newest?.major} on both nodes.`,
      );
    this.#files.clear();
    const archives = [];
    for (const database of databases)
      if (database.major === major) archives.push(await this.#archiveOf(database));
    return archives;
  }

  /** Runs a calculation to its end. Rejects if `signal` ends it first. */
  async read<Result>(reading: Reading<Result>, signal?: AbortSignal): Promise<Result> {
    let next = reading.next();
    while (!next.done) {
      signal?.throwIfAborted();
      const { archive, segment } = next.value;
      const key = keyOf(archive, segment);
      const known = this.#cache.segments.get(key);
      const content = known ?? (await this.#fetch(archive, segment));
      if (!known) this.#cache.keep(key, content);
      next = reading.next(content);
    }
    return next.value;
  }

  async #archiveOf(database: StoredDatabase): Promise<Archive> {
    const [program, ...args] = listCommand(readingCommand(this.#stanza), database.path);
    const { stdout, stderr } = await asPostgres(this.#stanza.run)(program, args, briefly);
    const listing = parseListing(stdout);
    if (listing === null) throw unreadable(stderr);
    const histories = [];
    for (const name of listing.histories) {
      const key = keyOf(database, name);
      const history =
        this.#cache.histories.get(key) ??
        (await askPgBackRest(this.#stanza, ["repo-get", `${database.path}/${name}`]));
      this.#cache.histories.set(key, history);
      histories.push({ id: timelineOf(name), history });
    }
    return { ...database, runs: listing.runs, histories };
  }

  /** `archive-get` would need a data directory of the same database. */
  async #fetch({ path }: Archive, segment: string): Promise<Segment> {
    const directory = `${path}/${segment.slice(0, 16)}`;
    try {
      const files =
        this.#files.get(directory) ?? (await askPgBackRest(this.#stanza, ["repo-ls", directory])).split("\n");
      this.#files.set(directory, files);
      const name = files.find((one) => one.startsWith(`${segment}-`)) ?? segment;
      const decode = decoders.get(extname(name));
      if (!decode) throw new Error(`Bulkhead cannot decompress ${extname(name)} files.`);
      const command = [...readingCommand(this.#stanza), "repo-get", `${directory}/${name}`] as const;
      const file = await asOwner(this.#stanza.run, command, { isFile: true, timeoutMs: 600_000 });
      return parseSegment(await decode(Buffer.from(file, "latin1")));
    } catch (error) {
      throw new Error(`The WAL segment ${segment} cannot be read from the repository. ${errorText(error)}`);
    }
  }
}
