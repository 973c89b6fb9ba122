/** The composition root. A controller starts as active or standby, takes over when the database is free, and shuts down gracefully. */
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import { readControllerIdentity } from "@bulkhead/db";
import { keyFingerprint } from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import { productVersion } from "../base/paths.ts";
import {
  prepareSecrets,
  readIfPresent,
  readSigningKey,
  sharedDigests,
  writeSecret,
} from "../base/secret-files.ts";
import { StartupError } from "../base/startup-error.ts";
import { assertPortFree, explainSystemError, makeDirectory } from "../base/system-errors.ts";
import { readCertificate, type TlsChoice, watchCertificate } from "../base/tls/certificate.ts";
import { becomeActive, type OnStop, type Site } from "./active.ts";
import { type DatabaseLoss, DatabaseTaken, takeDatabase } from "./database.ts";
import { Listeners, type ListenersOptions } from "./http/listeners.ts";
import { Standby } from "./standby/standby.ts";

export interface ControllerOptions {
  dataDir: string;
  host: string;
  /** 0 selects any free port. */
  port: number;
  /** Null uses the embedded database. */
  databaseUrl: string | null;
  /** False for tests only: see `DatabaseOptions`. */
  isDurable?: boolean;
  /** While this controller is active, uncaught errors of the process become its problems. */
  ownsProcess?: boolean;
  /** The address at which browsers and nodes reach this controller, if it is not `host:port`. */
  publicUrl: string | null;
  /** The address at which other controllers reach this one, if it is not `publicUrl`. */
  peerUrl?: string | null;
  /** Null disables TLS, for local use or behind a reverse proxy. */
  tls?: TlsChoice | null;
  /** Reverse proxies trusted to forward the client's address. */
  trustedProxies?: readonly string[];
  clock: Clock;
  log: Logger;
  /** Called when the controller cannot continue. */
  onDatabaseLost(loss: DatabaseLoss): void;
}

export interface Controller {
  url: string;
  /** The one-time setup link; null once an administrator exists. */
  setupUrl: string | null;
  stop(): Promise<void>;
}

/** Rejects with a message that includes the fix, after stopping whatever was already started. */
export async function startController(options: ControllerOptions): Promise<Controller> {
  const undo: (() => unknown)[] = [];
  const stop = async () => {
    // A takeover in progress can add steps while this loop waits.
    for (let step = undo.pop(); step; step = undo.pop())
      await Promise.resolve()
        .then(step)
        .catch((error: unknown) => options.log.error({ err: error }, "stopping"));
  };
  try {
    const { url, setupUrl } = await start(options, (step) => undo.push(step));
    return { url, setupUrl, stop };
  } catch (error) {
    await stop();
    throw explainSystemError(error, options.dataDir);
  }
}

type OpenSite = Site & Pick<Controller, "setupUrl">;

async function start(options: ControllerOptions, onStop: OnStop): Promise<OpenSite> {
  const { dataDir, databaseUrl } = options;
  await assertPortFree(options);
  // Check an admin's certificate files early. The built-in certificate is created later, with the other keys.
  if (options.tls && options.tls !== "own") await openTls(options);
  const database = await takeDatabase(options).catch((error: unknown) => {
    if (error instanceof DatabaseTaken && databaseUrl !== null) return { taken: error, databaseUrl };
    throw error;
  });
  if ("taken" in database) return await standBy({ ...options, ...database }, onStop);
  onStop(() => database.close());
  makeDirectory(dataDir);
  const secrets = await prepareSecrets(dataDir, database.ties);
  const site = await openSite(options, onStop);
  await becomeActive({ ...options, site, database, secrets }, onStop);
  return site;
}

/** Resolves when the controller is serving, as a standby or after a takeover. */
async function standBy(
  options: ControllerOptions & { taken: DatabaseTaken; databaseUrl: string },
  onStop: OnStop,
): Promise<OpenSite> {
  const { dataDir, databaseUrl, taken, log, trustedProxies = [] } = options;
  const directory = join(dataDir, "secrets");
  const signingKey = await readSigningKey(directory);
  const { keyId } = await readControllerIdentity(databaseUrl);
  if (signingKey === null || (keyId !== null && keyFingerprint(signingKey) !== keyId))
    throw new StartupError(
      `${taken.holderText}, and this one ${signingKey ? "has different keys" : "lacks its keys"}. To run both, copy its secrets/ directory to ${directory}. Otherwise give this controller its own database.`,
    );
  const digests = await sharedDigests(directory, signingKey);
  const site = await openSite(options, onStop);
  const joined = Promise.withResolvers<void>();
  const onJoined: Site["announce"] = (access) => site.announce(access).then(joined.resolve);
  const standby = new Standby({ ...options, ...site, signingKey, digests, trustedProxies, onJoined });
  site.listeners.readiness = () => standby.readiness();
  // Kept separate until the takeover is complete, because a stop waits for that first.
  const steps: (() => unknown)[] = [];
  const tookOver = standby.wait().then(async (database) => {
    if (database === null) return;
    steps.push(() => database.close());
    site.listeners.readiness = () => ({ role: "standby", problem: "This controller is taking over." });
    const secrets = await prepareSecrets(dataDir, database.ties);
    await becomeActive({ ...options, site, database, secrets }, (step) => steps.push(step));
    log.info({}, "this controller has taken over");
  });
  onStop(async () => {
    standby.stop();
    await tookOver.catch(() => {});
    for (const step of steps) onStop(step);
  });
  await Promise.race([joined.promise, tookOver]);
  tookOver.catch((error: unknown) =>
    options.onDatabaseLost({ isTaken: false, message: errorText(explainSystemError(error, dataDir)) }),
  );
  return site;
}

async function openSite(options: ControllerOptions, onStop: OnStop): Promise<OpenSite> {
  const { dataDir, publicUrl, peerUrl } = options;
  const tls = await openTls(options);
  const listeners = new Listeners();
  onStop(() => listeners.close());
  const { listening, localUrl } = await listeners.open({ ...options, tls });
  const url = publicUrl ?? listening;
  const [tokenFile, factsFile] = [join(dataDir, "cli-token"), join(dataDir, "controller.json")];
  onStop(() => rm(factsFile, { force: true }));
  const site: OpenSite = {
    url,
    setupUrl: null,
    self: {
      url: peerUrl ?? url,
      publicUrl: publicUrl ?? peerUrl ?? url,
      version: productVersion(),
    },
    listeners,
    certificate: tls?.first ?? null,
    localToken: async () => (await readIfPresent(tokenFile))?.trim() ?? "",
    async announce({ localToken, setupToken }) {
      if (localToken !== (await site.localToken())) await writeSecret(tokenFile, `${localToken}\n`);
      site.setupUrl = setupToken && `${url}/setup?token=${setupToken}`;
      const facts = {
        pid: process.pid,
        // For local programs, which may not reach or trust the proxy at the public address.
        port: Number(new URL(listening).port) || 80,
        localUrl,
        url,
        ...(site.setupUrl ? { setupUrl: site.setupUrl } : {}),
      };
      // Mode 0600, because it can hold the setup link.
      await writeSecret(factsFile, `${JSON.stringify(facts)}\n`);
    },
  };
  return site;
}

/** Returns null without TLS. `follow` reloads renewed certificates until the function that it returns is called. */
async function openTls({
  tls: choice = null,
  dataDir,
  publicUrl,
  clock,
  log,
}: ControllerOptions): Promise<ListenersOptions["tls"]> {
  if (choice === null) return null;
  const options = { choice, publicUrl, secretsDir: join(dataDir, "secrets"), nowMs: () => clock.nowMs() };
  const first = await readCertificate(options);
  return { first, follow: (server) => watchCertificate(server, first, { ...options, log }) };
}
