/**
 * Turns watchdog fencing on and off without restarting Pacemaker. Each node announces that its sbd runs, and
 * Pacemaker relies on the watchdog only while both do. A node ends that reliance before it stops its sbd.
 */
import { rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  type MscsPolicy,
  type WatchdogSettings,
  watchdogId,
  watchdogOf,
} from "@bulkhead/core/mscs";
import {
  corosyncConfHeader,
  minimumWaitAttribute,
  type PacemakerRunner,
  parseXml,
  reliesOnWatchdog,
  transientAttribute,
  watchdogAttribute,
  withWatchdogWait,
  type XmlElement,
} from "@bulkhead/pacemaker";
import {
  createSerialQueue,
  type Logger,
  readOrNull,
  type WaitContext,
  waitUntil,
  writeIfChanged,
} from "@bulkhead/runtime";
import { backUpOriginal, type ClusterPaths, hasCib, restoreOriginal } from "../files.ts";
import { usesDisks } from "./device.ts";
import { createFencerCheck, type Fencer } from "./fencer.ts";
import { handOverToDevices, type WritePolicy, withoutRetiredDevices } from "./handover.ts";
import { driversIn, sbdDropIn, sbdOptions } from "./sbd-files.ts";
import type { SbdService } from "./sbd-service.ts";

const limitMs = 60_000;
const retryMs = 15_000;

export interface WatchdogOptions extends WaitContext {
  /** This node. */
  node: string;
  runner: PacemakerRunner;
  sbd: SbdService;
  fencer: Fencer;
  paths: ClusterPaths;
  log: Logger;
}

export class WatchdogFencing {
  readonly #options: WatchdogOptions;
  readonly #queue = createSerialQueue();
  readonly #checkFencer: () => Promise<void>;
  /** The settings that sbd was started with, or null while it is not supposed to run. */
  #active: { settings: WatchdogSettings; policy: MscsPolicy } | null = null;
  /** The state in which there was nothing to do. */
  #idleAt = "";
  #retryAt = Number.NEGATIVE_INFINITY;
  #isSupervising = false;

  constructor(options: WatchdogOptions) {
    this.#options = options;
    this.#checkFencer = createFencerCheck(options.fencer, options.clock, options.log);
  }

  /**
   * Writes sbd's settings, and stops an sbd that has other ones. Call this before corosync.conf changes: sbd
   * resets the node if the witness is removed, or if the witness's timeout exceeds its own.
   */
  async prepare(policy: MscsPolicy, write: WritePolicy): Promise<void> {
    // The handover may take a minute, so it runs outside the queue, while sbd is still supervised.
    if (await this.#queue.run(() => this.#interruptsFencing(policy)))
      await handOverToDevices(this.#options, policy, write);
    return this.#queue.run(async () => {
      const { node, runner, sbd } = this.#options;
      const settings = watchdogOf(policy);
      const present = await this.#readOptions();
      const isOurs = present.startsWith(corosyncConfHeader);
      if (settings === null && !isOurs) return this.#disableUnused(present);
      if (settings !== null && present === sbdOptions(settings, node)) {
        await this.#writeDropIn(settings);
        return sbd.setEnabled(true);
      }
      const isPacemakerUp = await runner.units.isActive("pacemaker");
      if (isPacemakerUp) await this.#requireStablePair();
      this.#active = null;
      if (isPacemakerUp) await this.#withdraw();
      await this.#stop();
      await (settings === null ? this.#removeFiles() : this.#writeFiles(settings));
    });
  }

  /** Starts sbd if the policy uses it. Corosync must be running with the policy's settings. */
  start(policy: MscsPolicy): Promise<void> {
    return this.#queue.run(async () => {
      const settings = watchdogOf(policy);
      if (settings === null) return;
      this.#active = { settings, policy };
      this.#idleAt = "";
      await this.#start(settings);
    });
  }

  /** Restores the node's original sbd settings. Pacemaker must be stopped. */
  release(): Promise<void> {
    return this.#queue.run(async () => {
      this.#active = null;
      if (!(await this.#readOptions()).startsWith(corosyncConfHeader)) return;
      await this.#stop();
      await this.#removeFiles();
    });
  }

  /** Call this on every view. Never rejects. */
  async supervise(view: ClusterView): Promise<void> {
    if (this.#isSupervising || this.#active === null || view.cibEpoch === null) return;
    this.#isSupervising = true;
    await this.#queue
      .run(() => this.#supervise(view))
      .catch((error: unknown) =>
        this.#options.log.warn({ error: errorText(error) }, "watchdog fencing is not active; will retry"),
      );
    this.#isSupervising = false;
  }

  async #supervise({ cibEpoch, fencing }: ClusterView): Promise<void> {
    if (this.#active === null) return;
    const { node, runner, sbd, clock, log } = this.#options;
    const { settings, policy } = this.#active;
    if (!(await sbd.isWatching(settings.device))) {
      if (clock.monotonicMs() < this.#retryAt && this.#idleAt === "withdrawn") return;
      await this.#withdraw();
      [this.#idleAt, this.#retryAt] = ["withdrawn", clock.monotonicMs() + retryMs];
      log.warn({}, "sbd is not running; starting it");
      await sbd.setEnabled(true);
      return sbd.start();
    }
    const isActive = fencing.some(({ device }) => device === watchdogId);
    if (isActive) await this.#checkFencer();
    // Once it is active, only a change of the configuration matters, not one of the status.
    const state = (isActive ? cibEpoch?.replace(/\.\d+$/, "") : cibEpoch) ?? "";
    if (state === this.#idleAt) return;
    const isReady = (live: XmlElement, name: string) =>
      transientAttribute(live, name, watchdogAttribute) === String(settings.waitS);
    if (!isReady(await runner.cib(), node)) {
      await runner.actions.announceMinimumWait(await sbd.timeoutKnownToPacemaker());
      await runner.actions.announceWatchdog(settings.waitS);
    }
    const nodes = policy.nodes.map((each) => each.node);
    await runner.edit((live) => {
      if (!nodes.every((name) => isReady(live, name))) return live;
      const minimums = nodes.map((name) => Number(transientAttribute(live, name, minimumWaitAttribute)) || 0);
      return withoutRetiredDevices(withWatchdogWait(live, Math.max(settings.waitS, ...minimums)), policy);
    });
    this.#idleAt = state;
  }

  /** Whether the policy stops an sbd that Pacemaker relies on. Rejects if that is not safe now. */
  async #interruptsFencing(policy: MscsPolicy): Promise<boolean> {
    const { node, runner } = this.#options;
    const [settings, present] = [watchdogOf(policy), await this.#readOptions()];
    if (!present.startsWith(corosyncConfHeader)) return false;
    if (settings !== null && present === sbdOptions(settings, node)) return false;
    await this.#startIfReliedOn();
    if (!(await runner.units.isActive("pacemaker"))) return false;
    await this.#requireStablePair();
    return reliesOnWatchdog(await runner.cib());
  }

  /**
   * A stored CIB that relies on the watchdog keeps Pacemaker from starting with other settings. Only a running
   * Pacemaker can change that, so it starts with the current ones.
   */
  async #startIfReliedOn(): Promise<void> {
    const { runner, paths } = this.#options;
    if (await runner.units.isActive("pacemaker")) return;
    const stored = await readOrNull(join(paths.cibDirectory, "cib.xml"));
    if (stored === null || !reliesOnWatchdog(parseXml(stored.toString("utf8"), "cib"))) return;
    for (const unit of ["corosync", "corosync-qdevice", "pacemaker"] as const) await runner.units.start(unit);
    await waitUntil(this.#options, limitMs, async () => (await runner.read()).hasQuorum);
  }

  async #requireStablePair(): Promise<void> {
    const { runner } = this.#options;
    if (!reliesOnWatchdog(await runner.cib())) return;
    const { hasQuorum, nodes } = await runner.read();
    const lost = nodes.find(({ state }) => state === "unclean");
    if (hasQuorum && lost !== undefined)
      throw new Error(
        `Watchdog fencing cannot be changed while ${lost.name} is being fenced. Apply again afterward`,
      );
    if (hasQuorum) return;
    // The other node may be running the pair, and would not see the change.
    throw new Error(
      "Watchdog fencing cannot be changed while this node has no quorum. Bring back the other node or the witness, then apply again",
    );
  }

  /** The other node may set the property again for as long as it sees this node's announcement. */
  async #withdraw(): Promise<void> {
    const { node, runner } = this.#options;
    await runner.actions.announceWatchdog(null);
    const isWithdrawn = async () => {
      await runner.edit((live) => withWatchdogWait(live, null));
      const live = await runner.cib();
      return transientAttribute(live, node, watchdogAttribute) === undefined && !reliesOnWatchdog(live);
    };
    if (!(await waitUntil(this.#options, limitMs, isWithdrawn)))
      throw new Error("Timed out turning off watchdog fencing in Pacemaker. Apply again");
  }

  async #start({ device, bootDelayS }: WatchdogSettings): Promise<void> {
    const { sbd } = this.#options;
    if (await sbd.isWatching(device)) return;
    await sbd.start();
    const isOver = async () => (await sbd.isWatching(device)) || (await sbd.hasFailed());
    await waitUntil(this.#options, bootDelayS * 1000 + limitMs, isOver);
    if (!(await sbd.isWatching(device)))
      throw new Error(`sbd did not start with ${device}. See "journalctl -u sbd" on this node`);
  }

  async #stop(): Promise<void> {
    const { sbd } = this.#options;
    if (!(await sbd.isRunning())) return;
    await sbd.terminate();
    if (!(await waitUntil(this.#options, limitMs, async () => !(await sbd.isRunning()))))
      throw new Error('sbd did not stop. See "journalctl -u sbd" on this node');
  }

  /**
   * Debian enables sbd when it is installed. It would then keep Pacemaker from starting on a node without a
   * watchdog, and reset the nodes of a new pair that has not asked for it.
   */
  async #disableUnused(options: string): Promise<void> {
    const { sbd, paths } = this.#options;
    if (options === "" || usesDisks(options)) return;
    if (!(await hasCib(paths)) || !(await sbd.hasAnyWatchdog())) await sbd.setEnabled(false);
  }

  /** The options are written last, because they mark the setup as complete. */
  async #writeFiles(settings: WatchdogSettings): Promise<void> {
    const { node, sbd, paths } = this.#options;
    if (!(await this.#readOptions()).startsWith(corosyncConfHeader))
      await backUpOriginal(paths, paths.sbdOptions);
    if (await sbd.isSoftdog(settings.device)) await writeIfChanged(paths.softdogModule, "softdog\n", 0o644);
    await this.#writeDropIn(settings);
    await writeIfChanged(paths.sbdOptions, sbdOptions(settings, node), 0o644);
    await sbd.setEnabled(true);
  }

  /** Right after a boot the device may not exist yet, so the drivers that were recorded earlier are kept. */
  async #writeDropIn(settings: WatchdogSettings): Promise<void> {
    const { sbd, paths } = this.#options;
    const recorded = driversIn((await readOrNull(paths.sbdDropIn))?.toString("utf8") ?? "");
    const drivers = (await sbd.driversOf(settings.device)) ?? recorded;
    if (await writeIfChanged(paths.sbdDropIn, sbdDropIn(settings, drivers), 0o644)) await sbd.reloadUnits();
  }

  async #removeFiles(): Promise<void> {
    const { sbd, paths } = this.#options;
    await rm(paths.softdogModule, { force: true });
    await rm(paths.sbdDropIn, { force: true });
    await rmdir(dirname(paths.sbdDropIn)).catch(() => undefined);
    await sbd.setEnabled(false);
    await sbd.resetFailed();
    await restoreOriginal(paths, paths.sbdOptions);
  }

  async #readOptions(): Promise<string> {
    return (await readOrNull(this.#options.paths.sbdOptions))?.toString("utf8") ?? "";
  }
}
