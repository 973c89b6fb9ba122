/** Starts the parts that only the active controller has: the database, features, HTTP application, agent links and standby channels. */
import { join } from "node:path";
import { type ControllerIdentity, type Db, keySetting } from "@bulkhead/db";
import { createLinkServer } from "@bulkhead/net";
import type { Clock } from "@bulkhead/runtime";
import proxyAddr from "@fastify/proxy-addr";
import { systemEvent } from "../base/audit-events.ts";
import { Health } from "../base/health.ts";
import { openBase } from "../base/open-base.ts";
import { productDir } from "../base/paths.ts";
import { withRecentLog } from "../base/recent-log.ts";
import { type Secrets, sharedDigests } from "../base/secret-files.ts";
import type { ServedCertificate } from "../base/tls/certificate.ts";
import type { LocalAccess, Member } from "../features/controllers/messages.ts";
import { ControllerRegistry } from "../features/controllers/registry.ts";
import { withStatedDefaults } from "../features/deployments/planning/stored-files.ts";
import { openSetup } from "../features/people/setup.ts";
import { actorOfToken, createLocalToken } from "../features/people/tokens.ts";
import { startFeatures } from "../features/start.ts";
import type { ControllerOptions } from "./controller.ts";
import type { ClaimedDatabase } from "./database.ts";
import { buildApp } from "./http/app.ts";
import type { Backend, Listeners } from "./http/listeners.ts";
import { runMigrations } from "./migrations/run-migrations.ts";
import { channelPath } from "./standby/channel.ts";
import { acceptStandbys } from "./standby/standby-connections.ts";

/** The state that a controller has in both roles, active and standby. */
export interface Site {
  /** The console's address. */
  url: string;
  self: Member;
  listeners: Listeners;
  certificate: ServedCertificate | null;
  /** The content of `cli-token`, or "". */
  localToken(): Promise<string>;
  /** Writes the files that local programs use to find the controller. */
  announce(access: LocalAccess): Promise<void>;
}

/** Steps run in reverse order. */
export type OnStop = (step: () => unknown) => void;

interface ActiveOptions extends ControllerOptions {
  site: Site;
  database: ClaimedDatabase;
  secrets: Secrets;
}

/** Allows a few thousand nodes to reconnect before their old links are known to be dead. */
const linksMax = 8_192;

/** A machine that loses power does not close its link. Agents report every second, so eight seconds of silence are enough. */
const linkTiming = { pingPeriodMs: 2_500, silenceMsMax: 8_000 };

export async function becomeActive(options: ActiveOptions, onStop: OnStop): Promise<void> {
  const { site, database, secrets, clock, trustedProxies = [] } = options;
  const log = withRecentLog(options.log, clock);
  const { signingKey } = secrets;
  const db = withStatedDefaults(await database.open(secrets));
  await storeKeyId({ db, clock }, database.ties, secrets.keyId);
  const digests = await sharedDigests(secrets.directory, signingKey);
  const roster = new ControllerRegistry({ db, self: site.self, digests, clock, log });
  await roster.open();
  onStop(() => roster.settled());
  const health = new Health({ db, dataDir: options.dataDir, whyStopped: database.whyStopped, clock });
  let lastAlerts = async () => {};
  onStop(exitWhenIsolated(options, roster, () => lastAlerts()));
  const { dataDir, publicUrl } = options;
  const { certificate } = site;
  const base = await openBase({
    db,
    clock,
    log,
    dataDir,
    secrets,
    publicUrl,
    certificate,
    trustedProxies,
    health,
  });
  if (options.ownsProcess) onStop(base.failures.catchUnhandled(process));
  await runMigrations(base);
  const features = await startFeatures(base, roster, {
    recentLog: log,
    databaseUrl: database.url,
    isDatabaseEmbedded: options.databaseUrl === null,
  });
  onStop(() => features.all.stop());
  lastAlerts = () => features.notifications.sendLastAlerts();
  const consoleDir = join(productDir, "apps/console/out");
  const app = await buildApp({ ...base, features, listeningUrl: () => site.url, consoleDir });
  onStop(() => app.close());
  const { hub, confirmations } = features.nodes;
  const links = createLinkServer({
    path: "/agent/link",
    onConnection: (link) => hub.accept(link),
    timing: linkTiming,
    connectionsMax: linksMax,
    ...(trustedProxies.length === 0
      ? {}
      : { clientOf: (request) => proxyAddr(request, [...trustedProxies]) }),
  });
  let isOpen = true;
  const backend: Backend = {
    isOpen: () => isOpen,
    request: (request, response) => app.routing(request, response),
    upgrade(request, socket, head) {
      if (isOpen && request.url === channelPath) standbys.accept(socket);
      else if (!isOpen || !links.handleUpgrade(request, socket, head)) socket.destroy();
    },
  };
  const setupToken = await openSetup({ db, clock });
  // The CLI token is recreated if its file was lost or the token was revoked.
  const accessFor = async (present: string): Promise<LocalAccess> => ({
    localToken: (await actorOfToken({ db, clock }, present))
      ? present
      : await createLocalToken({ db, clock }),
    setupToken: (await db.people.count()) === 0 ? setupToken : null,
  });
  const standbys = acceptStandbys({
    signingKey,
    backend,
    roster,
    accessFor,
    notReady: () => health.message,
    log,
  });
  onStop(async () => {
    isOpen = false;
    hub.beginStop();
    await links.close();
    // No report can come now, and a request or job that waited for one would hold up the stop.
    confirmations.stop();
    standbys.close();
    await site.listeners.close();
  });
  const access = await accessFor(await site.localToken());
  site.listeners.serve(backend);
  site.listeners.readiness = () => ({ role: "active", problem: health.message });
  await site.announce(access);
}

/** Exits after losing the database, because a standby may be active by now. A controller without standbys waits instead. */
function exitWhenIsolated(
  { database, onDatabaseLost }: ActiveOptions,
  roster: ControllerRegistry,
  lastAlerts: () => Promise<void>,
): () => void {
  const timer = setInterval(() => {
    if (database.isRecent() || !roster.hasOthers) return;
    clearInterval(timer);
    const message =
      "This controller lost contact with the database for so long that another one may have taken over. Start it again.";
    void lastAlerts().finally(() => onDatabaseLost({ isTaken: true, message }));
  }, 250);
  return () => clearInterval(timer);
}

/** Stores the key ID, so that a later start with different keys is detected. */
async function storeKeyId(
  { db, clock }: { db: Db; clock: Clock },
  { keyId: known }: ControllerIdentity,
  keyId: string,
): Promise<void> {
  if (known === keyId && (await db.settings.get(keySetting)) === keyId) return;
  const object = { kind: "controller", name: "controller" };
  await db.change(async (tx) => {
    await tx.settings.set(keySetting, keyId);
    tx.audit.append(
      systemEvent({
        at: clock.nowMs(),
        action: "controller.key",
        object,
        outcome: "done",
        detail: { keyId },
      }),
    );
  });
}
