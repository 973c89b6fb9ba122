/**
 * Sets up Corosync and Pacemaker on this node: writes their files, starts the daemons in order, and seeds the
 * first CIB. It is idempotent, so it changes nothing on a node that is already set up.
 */

import {
  type CibModel,
  compileCib,
  hasWitnessTerm,
  type MscsPolicy,
  pairTimeLimits,
} from "@bulkhead/core/mscs";
import {
  corosyncConf,
  corosyncConfHeader,
  deviceSettings,
  isExampleCluster,
  newCib,
  type PacemakerRunner,
  type XmlElement,
} from "@bulkhead/pacemaker";
import type { BundleSecrets } from "@bulkhead/protocol";
import { type Logger, readOrNull, type WaitContext, waitUntil, writeIfChanged } from "@bulkhead/runtime";
import type { ClientMirror } from "../clients/client-mirror.ts";
import { backUpOriginal, type ClusterPaths, hasCib, removeCib, seedCib } from "../files.ts";
import { installOcfAgents } from "../ocf-agents.ts";
import type { AddressProbe } from "../operations/running-peer.ts";
import type { Triggers } from "../tracker/triggers.ts";
import type { WritePolicy } from "../watchdog/handover.ts";
import { type WatchdogFencing } from "../watchdog/watchdog-fencing.ts";
import { writeTermKeys } from "../witness/term-keys.ts";
import type { installWitnessKeys } from "../witness/witness-keys.ts";
import type { CorosyncConf } from "./corosync-conf.ts";
import { writeDropIns } from "./drop-ins.ts";
import { refuseExpiringVote, restartQdevice } from "./qdevice.ts";

export interface SetupTools extends WaitContext {
  runner: PacemakerRunner;
  corosyncConf: CorosyncConf;
  watchdog: WatchdogFencing;
  clientMirror: ClientMirror;
  /** Installs the witness certificates. Returns true if they changed. */
  installKeys: typeof installWitnessKeys;
  /** Rejects if another machine is already using one of the pair's new addresses. */
  checkAddresses(policy: MscsPolicy, live: () => Promise<XmlElement | null>): Promise<void>;
  /** Checks whether a machine responds at an address. */
  answers: AddressProbe;
  paths: ClusterPaths;
  log: Logger;
  /** The tracker's event sources. Defaults to Pacemaker's subscriptions and alerts. */
  triggers: Triggers | undefined;
}

/** knet needs at least 1024 bits; corosync-keygen generates 2048. */
const minAuthkeyBytes = 128;

/** The desired Pacemaker and Corosync setup for this node. */
export interface DesiredSetup {
  policy: MscsPolicy;
  secrets: BundleSecrets;
  /** The peer's name if it has been evicted. */
  evicted: string | null;
}

/** Rejects with a message for the admin if Pacemaker could not be started. */
export async function bringUp(
  tools: SetupTools,
  wanted: DesiredSetup,
  write: WritePolicy,
): Promise<CibModel> {
  const { runner, paths, watchdog } = tools;
  const model = compileCib(wanted.policy);
  await installOcfAgents(paths.ocfAgents);
  if (wanted.policy.engine === "adopted") {
    // An adopted cluster must already be running. Bulkhead changes only the groups in its CIB.
    await waitForPacemaker(tools, wanted.policy);
    return model;
  }
  await replaceExampleCluster(tools);
  await refuseExpiringVote(tools, wanted.policy);
  await watchdog.prepare(wanted.policy, write);
  const changed = await writeFiles(tools, wanted);
  await writeDropIns(tools, wanted.policy.tokenMs);
  const isFirst = !(await hasCib(paths));
  if (isFirst) await tools.checkAddresses(wanted.policy, () => Promise.resolve(null));
  if (isFirst) await seedCib(paths, newCib(model));
  await startCorosync(tools);
  await startQdevice(tools, wanted.policy, changed);
  await watchdog.start(wanted.policy);
  if (isFirst) await waitForPeer(tools, wanted);
  if (!(await runner.units.isActive("pacemaker"))) await runner.units.start("pacemaker");
  await waitForPacemaker(tools, wanted.policy);
  return model;
}

/** Applies a changed node list to the running Corosync. */
export async function rewriteCorosync(tools: SetupTools, wanted: DesiredSetup): Promise<void> {
  const changed = await writeFiles(tools, wanted);
  await startCorosync(tools);
  await startQdevice(tools, wanted.policy, changed);
}

/**
 * Refuses to touch a corosync.conf that is neither Bulkhead's nor the package's example. The example is a
 * single-node loopback cluster that the package starts automatically; it is stopped and backed up.
 */
async function replaceExampleCluster(tools: SetupTools): Promise<void> {
  const { runner, paths, log } = tools;
  const present = (await readOrNull(paths.corosyncConf))?.toString("utf8") ?? "";
  if (present.startsWith(corosyncConfHeader)) return;
  if (present !== "" && !isExampleCluster(present)) {
    throw new Error(
      `This node already belongs to a Corosync cluster that Bulkhead did not set up (${paths.corosyncConf}). If it is no longer needed, stop pacemaker and corosync and move that file away, then apply again`,
    );
  }
  log.info({}, "setting up Pacemaker and Corosync for the first time");
  await backUpOriginal(paths, paths.corosyncConf);
  for (const unit of ["pacemaker", "corosync-qdevice", "corosync"] as const) {
    if (await runner.units.isActive(unit)) await runner.units.stop(unit);
  }
  await removeCib(paths);
}

interface FileChanges {
  /** qdevice's settings or certificates changed. It reads them only at startup. */
  device: boolean;
}

async function writeFiles(
  tools: SetupTools,
  { policy, secrets, evicted }: DesiredSetup,
): Promise<FileChanges> {
  const { paths, installKeys } = tools;
  const authkey = secrets.corosyncAuthkey;
  const isKeyNew = authkey !== undefined && (await writeAuthkey(paths, authkey));
  if (authkey === undefined && (await readOrNull(paths.authkey)) === null) {
    throw new Error("The bundle has no heartbeat key for the pair. Apply the deployment again");
  }
  const place = { directory: paths.qdeviceKeys, nickname: "Cluster Cert" } as const;
  const keys = policy.witness !== null && (await installKeys(place, secrets));
  if (policy.groups.some(hasWitnessTerm)) await writeTermKeys(paths, secrets);
  const before = (await readOrNull(paths.corosyncConf))?.toString("utf8") ?? "";
  await tools.corosyncConf.write({ policy, evicted }, isKeyNew);
  return { device: keys || deviceSettings(before) !== deviceSettings(corosyncConf(policy)) };
}

async function writeAuthkey(paths: ClusterPaths, authkey: string): Promise<boolean> {
  const key = Buffer.from(authkey, "base64");
  if (key.length < minAuthkeyBytes) {
    throw new Error(
      `The pair's heartbeat key has ${key.length} bytes; Corosync needs at least ${minAuthkeyBytes}`,
    );
  }
  return writeIfChanged(paths.authkey, key, 0o400);
}

async function startCorosync({ runner }: SetupTools): Promise<void> {
  if (!(await runner.units.isActive("corosync"))) await runner.units.start("corosync");
}

/** A lone node depends on the witness's vote, so a restart of qdevice is deferred until the peer is back. */
async function startQdevice(tools: SetupTools, policy: MscsPolicy, changed: FileChanges): Promise<void> {
  const { units } = tools.runner;
  const isRunning = await units.isActive("corosync-qdevice");
  if (policy.witness === null) {
    if (isRunning) await units.stop("corosync-qdevice");
    return;
  }
  if ((await tools.runner.forcedQuorum())?.isVoteSuspended) return;
  if (isRunning && changed.device) await restartQdevice(tools);
  else await units.start("corosync-qdevice");
}

async function waitForPeer(tools: SetupTools, { policy, evicted }: DesiredSetup): Promise<void> {
  const isComplete = async () => {
    const members = (await tools.runner.quorum())?.members ?? [];
    return policy.nodes.every(({ node, nodeId }) => node === evicted || members.includes(nodeId));
  };
  const waitedMs = pairTimeLimits(policy.tokenMs).firstPeer;
  if (await waitUntil(tools, waitedMs, isComplete)) return;
  tools.log.warn({ waitedMs }, "the other node did not appear; continuing without it");
}

async function waitForPacemaker(tools: SetupTools, { tokenMs }: MscsPolicy): Promise<void> {
  const limitMs = pairTimeLimits(tokenMs).pacemakerStart;
  let why: string | null = null;
  const answers = async () => {
    const view = await tools.runner.read();
    why = view.engineBlind;
    return why === null && view.dc !== null;
  };
  if (await waitUntil(tools, limitMs, answers)) return;
  throw new Error(
    `Pacemaker did not start within ${Math.round(limitMs / 1000)} s: ${why ?? "no coordinator was elected"}. See /var/log/pacemaker/pacemaker.log on this node`,
  );
}
