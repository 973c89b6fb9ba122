/**
 * Detects which services' daemons are present on this machine. R3 counts a daemon no matter who enabled or started
 * it. The process list is also read, because a manually started daemon has no unit and systemd may not respond.
 */
import { lstatSync } from "node:fs";
import type { Service } from "@bulkhead/core/fleet";
import type { RunCommand } from "@bulkhead/runtime";
import { orNull } from "../base/system-files.ts";
import { processes } from "./processes.ts";

const mscsUnits = ["corosync", "pacemaker"];
const mscsProcesses = new Set(["corosync", "pacemakerd"]);

/** systemd creates one of these symlinks when a unit starts or is enabled in the usual way. */
const unitLinks = mscsUnits.flatMap((unit) => [
  `/run/systemd/units/invocation:${unit}.service`,
  `/run/systemd/system/multi-user.target.wants/${unit}.service`,
  `/etc/systemd/system/multi-user.target.wants/${unit}.service`,
]);

/** Things that rarely change are queried on every twelfth routine check, which is once a minute. */
const queryEvery = 12;

export interface DetectOptions {
  /** Set for the periodic report, which may use results up to a minute old. Never set when checking a bundle. */
  isRoutine: boolean;
  /** The node has a WLBS policy, so our nftables tables are expected. */
  isFrontHost?: boolean;
}

export class ServiceDetector {
  readonly #run: RunCommand;
  readonly #procPath: string;
  readonly #links: readonly string[];
  /** The symlinks that existed when systemd last reported no active or enabled unit. */
  #linksWhenOff: string | null = null;
  #checkCount = 0;
  /** The number of further routine checks for which a front host is assumed to still have its tables. */
  #tablesTrusted = 0;

  constructor(run: RunCommand, { procPath = "/proc", links = unitLinks } = {}) {
    this.#run = run;
    this.#procPath = procPath;
    this.#links = links;
  }

  async read(detect: DetectOptions = { isRoutine: false }): Promise<Service[]> {
    const [hasMscs, hasWlbs] = await Promise.all([this.#hasMscs(detect.isRoutine), this.#hasWlbs(detect)]);
    return [...(hasWlbs ? ["wlbs" as const] : []), ...(hasMscs ? ["mscs" as const] : [])];
  }

  async #hasWlbs({ isRoutine, isFrontHost }: DetectOptions): Promise<boolean> {
    if (isRoutine && isFrontHost && --this.#tablesTrusted > 0) return true;
    // This lists all tables too. `list tables` would make nft 1.0.6 fetch every rule and set on the machine.
    const { stdout } = await this.#run("nft", ["list", "chains"]);
    const hasTables = hasLine(stdout, /^table \w+ bulkhead \{$/);
    this.#tablesTrusted = hasTables ? queryEvery : 0;
    return hasTables;
  }

  async #hasMscs(isRoutine: boolean): Promise<boolean> {
    if (processes(this.#procPath).some(({ name, isIsolated }) => mscsProcesses.has(name) && !isIsolated()))
      return true;
    const links = this.#links
      .filter((link) => orNull(() => lstatSync(link, { throwIfNoEntry: false })))
      .join();
    if (isRoutine && links === this.#linksWhenOff && ++this.#checkCount % queryEvery !== 0) return false;
    const [active, enabled] = await Promise.all([
      this.#run("systemctl", ["is-active", ...mscsUnits]),
      this.#run("systemctl", ["is-enabled", ...mscsUnits]),
    ]);
    const isOn =
      hasLine(active.stdout, /^(active|activating|reloading)$/) ||
      hasLine(enabled.stdout, /^enabled(-runtime)?$/);
    this.#linksWhenOff = isOn ? null : links;
    return isOn;
  }
}

function hasLine(text: string, form: RegExp): boolean {
  return text.split("\n").some((line) => form.test(line.trim()));
}
