/**
 * Which services' daemons are on this machine. R3 looks at the machine, not at what we did: whoever enabled or started a daemon, it
 * counts. The process list is read besides, because a daemon started by hand is in no unit, and systemd may not answer.
 */
import { lstatSync, readdirSync, readFileSync, statSync } from "node:fs";
import type { Service } from "@bulkhead/core/fleet";
import type { RunCommand } from "@bulkhead/runtime";

const mscsUnits = ["corosync", "pacemaker"];
const mscsProcesses = new Set(["corosync", "pacemakerd"]);

/** systemd makes one of these links when a unit starts, or is enabled in the usual way. */
const unitLinks = mscsUnits.flatMap((unit) => [
  `/run/systemd/units/invocation:${unit}.service`,
  `/run/systemd/system/multi-user.target.wants/${unit}.service`,
  `/etc/systemd/system/multi-user.target.wants/${unit}.service`,
]);

/** What is unlikely to have changed is asked at every twelfth routine look: once a minute. */
const askEvery = 12;

export interface Look {
  /** For the periodic report, in which some answers may be a minute old. Not for the guard of a bundle. */
  isRoutine: boolean;
  /** The node has a WLBS policy, so our tables on it break no rule. */
  isFrontHost?: boolean;
}

export class SeenServices {
  readonly #run: RunCommand;
  readonly #procPath: string;
  readonly #links: readonly string[];
  /** The links as they were when systemd last said that no unit is on. */
  #linksWhenOff: string | null = null;
  #looks = 0;
  /** For so many more routine looks a front host is taken to have its tables. */
  #tablesTrusted = 0;

  constructor(run: RunCommand, { procPath = "/proc", links = unitLinks } = {}) {
    this.#run = run;
    this.#procPath = procPath;
    this.#links = links;
  }

  async read(look: Look = { isRoutine: false }): Promise<Service[]> {
    const [hasMscs, hasWlbs] = await Promise.all([this.#hasMscs(look.isRoutine), this.#hasWlbs(look)]);
    return [...(hasWlbs ? ["wlbs" as const] : []), ...(hasMscs ? ["mscs" as const] : [])];
  }

  async #hasWlbs({ isRoutine, isFrontHost }: Look): Promise<boolean> {
    if (isRoutine && isFrontHost && --this.#tablesTrusted > 0) return true;
    // Names all tables too. For `list tables`, nft 1.0.6 fetches every rule and set of the machine.
    const { stdout } = await this.#run("nft", ["list", "chains"]);
    const hasTables = hasLine(stdout, /^table \w+ bulkhead \{$/);
    this.#tablesTrusted = hasTables ? askEvery : 0;
    return hasTables;
  }

  async #hasMscs(isRoutine: boolean): Promise<boolean> {
    if (processes(this.#procPath).some(({ name, isApart }) => mscsProcesses.has(name) && !isApart()))
      return true;
    const links = this.#links
      .filter((link) => orNull(() => lstatSync(link, { throwIfNoEntry: false })))
      .join();
    if (isRoutine && links === this.#linksWhenOff && ++this.#looks % askEvery !== 0) return false;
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

interface ProcessView {
  name: string;
  /** In a network of its own (a container, a rehearsal): it does not touch this node's addresses. */
  isApart(): boolean;
}

function processes(procPath: string): ProcessView[] {
  return readdirSync(procPath)
    .filter((entry) => /^\d+$/.test(entry))
    .map((pid) => ({
      name: orNull(() => readFileSync(`${procPath}/${pid}/comm`, "utf8").trim()) ?? "",
      isApart: () => isOtherNetwork(procPath, pid),
    }));
}

/**
 * Every network has files of its own below /proc/PID/net, and everybody may see their numbers; the plainer ns/net may only
 * be read with powers that the agent's unit does not have. Not able to look means not apart: the guard errs on the safe side.
 */
function isOtherNetwork(procPath: string, pid: string): boolean {
  const theirs = orNull(() => statSync(`${procPath}/${pid}/net/dev`).ino);
  const ours = orNull(() => statSync(`${procPath}/self/net/dev`).ino);
  return theirs !== null && ours !== null && theirs !== ours;
}

/** Processes end while they are looked at. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}

function hasLine(text: string, form: RegExp): boolean {
  return text.split("\n").some((line) => form.test(line.trim()));
}
