/**
 * The events that make the tracker poll: Pacemaker's subscriptions, its alerts, and a periodic check of
 * everything that has no subscription. Triggers carry no state, so a lost one only delays an update.
 */
import { watch } from "node:fs";
import { errorText } from "@bulkhead/core/fleet";
import { type AlertEvent, groupAddresses, type MscsPolicy } from "@bulkhead/core/mscs";
import {
  cibChanges,
  createDaemonWatch,
  type DaemonCheck,
  type DaemonState,
  logStamp,
  type Subscription,
  subscribe,
} from "@bulkhead/pacemaker";
import type { Clock, Logger } from "@bulkhead/runtime";
import { localInterfaces } from "../local-interfaces.ts";
import { type AlertPaths, alertPaths, installAlerts } from "./alert-agent.ts";
import { createAlertSpool } from "./alert-spool.ts";
import { witnessState } from "./witness-state.ts";

/** The daemons on a node of a pair, in start order. */
export const daemonNames: readonly string[] = [
  "corosync",
  "corosync-qdevice",
  "pacemakerd",
  "pacemaker-based",
  "pacemaker-fenced",
  "pacemaker-execd",
  "pacemaker-attrd",
  "pacemaker-schedulerd",
  "pacemaker-controld",
];

/** Corosync logs here immediately when a link, a member or the quorum changes, and is silent otherwise. */
const corosyncLog = "/var/log/corosync";
/**
 * Poll interval for state without a subscription (witness, daemons, local addresses). Changes are reported
 * within a second.
 */
const beatMs = 700;

export interface PeriodicCheck {
  daemons: DaemonState[];
  /** True if any of that state has changed since the previous check. */
  isChanged: boolean;
  /** Stays the same while Pacemaker and Corosync do nothing. Absent if that cannot be known. */
  stamp?: string;
}

/** The tracker's event sources, which tests override. */
export interface Triggers {
  start(listener: TriggerListener): void;
  /** Returns the alerts since the last call. */
  alerts(): Promise<AlertEvent[]>;
  check(): Promise<PeriodicCheck>;
  /** True while the subscription is running. Otherwise the tracker has to poll. */
  isSubscribed(): boolean;
  stop(): void;
}

export interface TriggerListener {
  /** Called when Pacemaker's state has changed. */
  onPacemaker(): void;
  /** Called when Corosync's links have changed. */
  onLinks(): void;
  /** Called after each restart of pacemaker-controld, including one from before the agent started. */
  onNewController: () => void;
}

export interface TriggerOptions {
  clock: Clock;
  log: Logger;
  policy: () => MscsPolicy | null;
  paths?: AlertPaths;
}

export function createTriggers({ clock, log, policy, paths = alertPaths }: TriggerOptions): Triggers {
  const spool = createAlertSpool(paths.spool, () => clock.monotonicMs());
  let onNewController = (): void => {};
  // A frozen daemon logs nothing.
  let frozenCount = 0;
  const daemons = createDaemonWatch(
    () => clock.monotonicMs(),
    { name: "pacemaker-controld", sibling: "pacemaker-attrd", onRestart: () => onNewController() },
    () => (frozenCount += 1),
  );
  const check = createPeriodicCheck(daemons, policy);
  const after = (delayMs: number, wake: () => void) => clock.after(delayMs, wake);
  let subscription: Subscription | null = null;
  let stops: (() => void)[] = [];

  /** A missing directory is not fatal. Changes are then detected by the slower periodic poll. */
  function watchDirectory(directory: string, onChange: () => void): void {
    try {
      const watcher = watch(directory, onChange);
      watcher.on("error", (error) =>
        log.warn({ directory, error: errorText(error) }, "cannot watch the directory for changes"),
      );
      stops.push(() => watcher.close());
    } catch (error) {
      log.warn({ directory, error: errorText(error) }, "cannot watch the directory for changes");
    }
  }

  async function watchAlerts(onPacemaker: () => void): Promise<void> {
    if ((await installAlerts(paths)) && subscription !== null) watchDirectory(paths.directory, onPacemaker);
  }

  return {
    start({ onPacemaker, onLinks, ...listener }) {
      onNewController = listener.onNewController;
      subscription = subscribe({ command: cibChanges, onChange: onPacemaker, after });
      stops = [() => subscription?.stop()];
      watchDirectory(corosyncLog, onLinks);
      watchAlerts(onPacemaker).catch((error: unknown) =>
        log.warn({ error: errorText(error) }, "cannot receive Pacemaker alerts"),
      );
    },
    async alerts() {
      const { alerts, isIncomplete } = await spool.take();
      if (isIncomplete)
        log.warn({}, "some Pacemaker events were not recorded; failover steps may be missing");
      return alerts;
    },
    async check() {
      const checked = await check();
      // An adopted pair may log elsewhere.
      const logs =
        policy()?.engine === "made" ? [logStamp(), logStamp(`${corosyncLog}/corosync.log`)] : [null];
      return logs.includes(null) ? checked : { ...checked, stamp: [...logs, frozenCount].join() };
    },
    isSubscribed: () => subscription?.isAlive() ?? false,
    stop() {
      subscription = null;
      for (const stop of stops.splice(0)) stop();
    },
  };
}

/** The interval between periodic checks. */
export const checkPeriodMs = beatMs;

function createPeriodicCheck(
  daemons: DaemonCheck,
  policy: () => MscsPolicy | null,
): () => Promise<PeriodicCheck> {
  let before = "";
  return async () => {
    const running = await daemons(daemonNames.filter((name) => isExpected(name, policy())));
    const witness = policy()?.witness === null ? null : await witnessState();
    const now = JSON.stringify([running, fixedAddresses(policy()), witness]);
    const isChanged = before !== "" && now !== before;
    before = now;
    return { daemons: running, isChanged };
  };
}

/** Excludes floating addresses, whose moves do not affect links or votes. */
function fixedAddresses(policy: MscsPolicy | null): string[] {
  const floating = groupAddresses(policy?.groups ?? []);
  const own = Object.values(localInterfaces()).flatMap((rows = []) => rows.map(({ address }) => address));
  return own.filter((address) => !floating.includes(address));
}

function isExpected(name: string, policy: MscsPolicy | null): boolean {
  return name !== "corosync-qdevice" || policy?.witness !== null;
}
