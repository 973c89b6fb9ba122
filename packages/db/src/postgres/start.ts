/**
 * The embedded Postgres, for installations without their own database. It is a real server that listens on
 * 127.0.0.1 with a password and has no Unix socket. It stops when the process that started it exits.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { setImmediate } from "node:timers/promises";
import pg from "pg";
import { NoEmbeddedServer } from "../errors.ts";
import { type Account, serverAccount } from "./account.ts";
import { diskFull, explainFailure } from "./explain.ts";
import { ensurePrograms } from "./fetch-programs.ts";
import { chooseDataDir, choosePort, generatePassword, moveAside, readPassword } from "./layout.ts";
import { portOfRunning, recordOwner, stopOrphan, stopServer } from "./orphans.ts";
import { type Programs, postgresMajor } from "./programs.ts";
import { makePrivateDir, removeUnfinished } from "./staging-directories.ts";

export interface EmbeddedPostgresOptions {
  dataDir: string;
  /** The directory for the password file (mode 0600). */
  secretsDir: string;
  /** Set to false in tests. It is faster, but a power loss can corrupt the data. */
  isDurable?: boolean;
  log: (line: string) => void;
}

export interface EmbeddedPostgres {
  /** Contains the password, so keep it out of logs and command lines. */
  url: string;
  pid: number;
  dataDir: string;
  /** Performs a fast shutdown and resolves when the server has exited. Safe to call twice. */
  stop(): Promise<void>;
  /** Resolves when the server exits, whether through `stop` or unexpectedly. */
  ended: Promise<{ isDiskFull: boolean }>;
}

interface Server {
  dataDir: string;
  account: Account | null;
  programs: Programs;
  isDurable: boolean;
  log: (line: string) => void;
}

const databaseName = "bulkhead";
const owner = "bulkhead";
const environment = { LC_ALL: "C", TZ: "UTC", PATH: process.env["PATH"] ?? "/usr/bin:/bin" };

/**
 * Creates the database if necessary, stops any orphaned server, and starts a new one. Errors include a fix.
 */
export async function startEmbeddedPostgres(options: EmbeddedPostgresOptions): Promise<EmbeddedPostgres> {
  const account = serverAccount();
  const programs = ensurePrograms();
  const dataDir = chooseDataDir(options.dataDir, account);
  const { log, isDurable = true } = options;
  const server: Server = { dataDir, account, programs, isDurable, log };
  await stopOrphan(dataDir, log);
  removeUnfinished(dataDir);
  const known = readPassword(options.secretsDir);
  if (known === null && hasDatabase(dataDir)) moveAside(dataDir, options.dataDir, options.log);
  if (!hasDatabase(dataDir)) refuseForeignContent(dataDir);
  const password = known ?? generatePassword(options.secretsDir);
  if (!hasDatabase(dataDir)) await initialize(server, password);
  checkVersion(dataDir);
  const port = await choosePort(dataDir);
  const child = await launch(server, port);
  recordOwner(dataDir);
  const url = urlOf(password, port);
  const running = handle(child, url, dataDir);
  await ensureDatabase(url).catch(async (error: unknown) => {
    await running.stop();
    throw error;
  });
  return running;
}

/** The URL of the server that is running from this directory, or null if there is none. */
export function runningPostgres(
  options: Pick<EmbeddedPostgresOptions, "dataDir" | "secretsDir">,
): string | null {
  const dataDir = chooseDataDir(options.dataDir, serverAccount());
  const password = readPassword(options.secretsDir);
  const port = portOfRunning(dataDir);
  return port === null || password === null ? null : urlOf(password, port);
}

const urlOf = (password: string, port: number): string =>
  `postgresql://${owner}:${password}@127.0.0.1:${port}/${databaseName}`;

function handle(child: ChildProcess, url: string, dataDir: string): EmbeddedPostgres {
  const pid = child.pid ?? 0;
  const lines = collect(child, () => {});
  // Its last lines may arrive just after its exit.
  const ended = new Promise((resolve) => child.once("exit", resolve))
    .then(() => setImmediate())
    .then(() => ({ isDiskFull: lines.some((line) => diskFull.test(line)) }));
  const stop = async () => {
    if (child.exitCode === null && child.signalCode === null) await stopServer(pid);
    await ended;
  };
  return { url, pid, dataDir, stop, ended };
}

function hasDatabase(dataDir: string): boolean {
  return existsSync(join(dataDir, "PG_VERSION"));
}

/** A new database may replace an empty directory, but never existing files. */
function refuseForeignContent(dataDir: string): void {
  if (!existsSync(dataDir) || readdirSync(dataDir).length === 0) return;
  throw new NoEmbeddedServer(
    `${dataDir} is not empty but contains no database. Move its files elsewhere or choose another --data directory.`,
  );
}

/**
 * Initializes a staging directory and renames it when complete, so that an interrupted start leaves no
 * partial database.
 */
async function initialize(server: Server, password: string): Promise<void> {
  const fresh = makePrivateDir(server.dataDir, server.account);
  const secret = makePrivateDir(server.dataDir, server.account);
  try {
    const passwordFile = join(secret, "password");
    writeFileSync(passwordFile, password, { mode: 0o644 });
    const locale = ["-E", "UTF8", "--locale-provider=builtin", "--builtin-locale=C.UTF-8", "--locale=C"];
    const access = ["-U", owner, "--auth=scram-sha-256", `--pwfile=${passwordFile}`];
    const speed = server.isDurable ? [] : ["--no-sync"];
    const args = ["-D", fresh, ...locale, ...access, ...speed];
    const child = spawn(server.programs.initdb, args, spawnOptions(server));
    const lines = collect(child, () => {});
    const code = await new Promise<number | null>((resolve, reject) => {
      child.once("error", reject);
      child.once("close", resolve);
    });
    if (code !== 0) throw new NoEmbeddedServer(explainFailure("create the database", server.dataDir, lines));
    renameSync(fresh, server.dataDir);
  } finally {
    rmSync(fresh, { recursive: true, force: true });
    rmSync(secret, { recursive: true, force: true });
  }
}

function checkVersion(dataDir: string): void {
  const found = readFileSync(join(dataDir, "PG_VERSION"), "utf8").trim();
  if (found === postgresMajor) return;
  throw new NoEmbeddedServer(
    `The database in ${dataDir} was created by Postgres ${found}, but this version uses Postgres ${postgresMajor}. Start the old version, dump the database, and load it into a new --data directory.`,
  );
}

async function launch(server: Server, port: number): Promise<ChildProcess> {
  const settings = ["listen_addresses=127.0.0.1", "timezone=UTC", "log_timezone=UTC"];
  if (!server.isDurable) settings.push("fsync=off", "synchronous_commit=off", "full_page_writes=off");
  const args = [
    "-D",
    server.dataDir,
    "-p",
    String(port),
    "-k",
    "",
    ...settings.flatMap((one) => ["-c", one]),
  ];
  const [command, ...rest] = dieWithParent([server.programs.postgres, ...args]);
  const child = spawn(command ?? "", rest, spawnOptions(server));
  await new Promise<void>((resolve, reject) => {
    const lines = collect(child, (line) => {
      server.log(line);
      if (line.includes("database system is ready to accept connections")) resolve();
    });
    child.once("error", reject);
    child.once("close", () =>
      reject(new NoEmbeddedServer(explainFailure("start the database", server.dataDir, lines))),
    );
  });
  return child;
}

/** Where supported, the kernel sends the server a fast shutdown signal even if this process is killed. */
function dieWithParent(command: string[]): string[] {
  const setpriv = ["/usr/bin/setpriv", "/bin/setpriv"].find((path) => existsSync(path));
  return setpriv ? [setpriv, "--pdeathsig", "INT", ...command] : command;
}

/** The server is detached, so that Ctrl+C reaches only the controller, which then shuts it down cleanly. */
function spawnOptions({ account, dataDir }: Server) {
  const base = {
    cwd: dirname(dataDir),
    env: environment,
    detached: true,
    stdio: ["ignore", "pipe", "pipe"] as ["ignore", "pipe", "pipe"],
  };
  return account ? { ...base, uid: account.uid, gid: account.gid } : base;
}

/** Forwards each line, and keeps the last twenty for error messages. */
function collect(child: ChildProcess, onLine: (line: string) => void): string[] {
  const last: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    if (!stream) continue;
    createInterface({ input: stream }).on("line", (line) => {
      last.push(line);
      if (last.length > 20) last.shift();
      onLine(line);
    });
  }
  return last;
}

async function ensureDatabase(url: string): Promise<void> {
  const admin = new URL(url);
  admin.pathname = "/postgres";
  const client = new pg.Client({ connectionString: admin.href });
  await client.connect();
  try {
    const found = await client.query("select 1 from pg_database where datname = $1", [databaseName]);
    if (found.rowCount === 0) await client.query(`create database ${databaseName}`);
  } finally {
    await client.end();
  }
}
