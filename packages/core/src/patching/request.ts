/** The options of a patch run, with their defaults and limits. The console, the command line and the agent load only this file. */
import { isSameName } from "../fleet/names.ts";

/** `none` only reboots. `manual` is maintenance of one machine: the run waits while the admin does the work. */
export const updateKinds = ["packages", "script", "none", "manual"] as const;
export const rebootModes = ["if-needed", "always", "never"] as const;

export interface PatchSettings {
  update: (typeof updateKinds)[number];
  /** The name of a file in `scriptDirectory`, if `update` is `script`. */
  script: string | null;
  reboot: (typeof rebootModes)[number];
  /** After this time, a host closes its remaining connections. */
  drainTimeoutS: number;
  updateTimeoutS: number;
  /** For the reboot, and again for the machine to become healthy. */
  healthTimeoutS: number;
  /** Shown in the machine's maintenance window. */
  reason: string | null;
}

export interface ReviewedMachine {
  name: string;
  machineId: string;
  role: "wlbs" | "mscs" | "witness" | null;
  clusters: string[];
}

export interface PatchRequest extends PatchSettings {
  /** Clusters, pairs and nodes. Empty means every machine of every cluster and pair. `node/NAME` is a node that has a cluster's name. */
  targets: string[];
  /** Set by the plan. The run is refused if one of these machines has been replaced or reassigned since. */
  reviewed?: ReviewedMachine[] | undefined;
  /** Epoch milliseconds. Null starts now. */
  startAt: number | null;
  /** No machine is taken after this time. Null chooses a time from the number of machines. */
  endAt: number | null;
}

export const defaultSettings: PatchSettings = {
  update: "packages",
  script: null,
  reboot: "if-needed",
  drainTimeoutS: 5 * 60,
  updateTimeoutS: 30 * 60,
  healthTimeoutS: 15 * 60,
  reason: null,
};

export const nodePrefix = "node/";

/** The target that selects only this node. */
export function nodeTarget(node: string, clusters: readonly string[]): string {
  return clusters.some((cluster) => isSameName(cluster, node)) ? nodePrefix + node : node;
}

export const scriptDirectory = "/etc/bulkhead/patch.d";
export const scriptNamePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;
export const scriptNameHint = `Enter the name of a file in ${scriptDirectory}, without a path or arguments.`;

/** The systemd unit in which a node runs its update. */
export const updateUnit = "bulkhead-patch";

/** How far ahead a run can start, and how long it can last. */
export const horizonMs = 30 * 86_400_000;

export function defaultDurationMs(machines: number): number {
  return Math.min(horizonMs, Math.max(4 * 3_600_000, machines * 30 * 60_000));
}

/** For example "2026-12-27 02:00 GMT+1". The default time zone is the local one. */
export function zonedTime(at: number, timeZone?: string, timeStyle: "short" | "medium" = "short"): string {
  const date = new Date(at);
  const time = date.toLocaleString("sv-SE", { timeZone, dateStyle: "short", timeStyle });
  const parts = new Intl.DateTimeFormat("en", { timeZone, timeZoneName: "short" }).formatToParts(date);
  return `${time} ${parts.find(({ type }) => type === "timeZoneName")?.value}`;
}

export function scheduleText({ startAt, endAt }: { startAt: number | null; endAt: number }): string {
  return `Starts ${startAt === null ? "now" : `at ${zonedTime(startAt)}`}, and takes no machine after ${zonedTime(endAt)}.`;
}

/** The command that makes this request. */
export function patchCommand(request: PatchRequest): string {
  const { targets, update, script, reboot, startAt, endAt } = request;
  const time = (flag: string, at: number | null): string[] =>
    at === null ? [] : [flag, `${new Date(at).toISOString().slice(0, 16)}Z`];
  const timeout = (name: "drain" | "update" | "health"): string[] => {
    const seconds = request[`${name}TimeoutS`];
    if (seconds === defaultSettings[`${name}TimeoutS`]) return [];
    return [`--${name}-timeout`, seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`];
  };
  return [
    update === "manual" ? "bulkhead maintain" : "bulkhead patch",
    ...targets,
    ...(script === null ? [] : ["--script", script]),
    ...(update === "none" ? ["--no-update"] : []),
    ...(update === "manual" || reboot === defaultSettings.reboot ? [] : ["--reboot", reboot]),
    ...time("--at", startAt),
    ...time("--until", endAt),
    ...timeout("drain"),
    ...timeout("update"),
    ...timeout("health"),
  ].join(" ");
}

/** A host's record of its application's version. */
export interface Installed {
  cluster: string;
  /** The last version whose installation succeeded. */
  version: string | null;
  /** A later installation that is running, has failed or was interrupted. */
  unfinished: string | null;
}
