/** The steps that move one machine between keepalived and its cluster. Each one can be repeated. */
import { heldVips } from "@bulkhead/core/fields";
import { errorText, formatList, shellLine, shellWord } from "@bulkhead/core/fleet";
import type { KeepalivedMachine, WlbsStatus } from "@bulkhead/core/wlbs";
import type { CommandResult } from "@bulkhead/protocol";
import { type Clock, sleep } from "@bulkhead/runtime";
import type { Systemctl } from "../machine/systemctl.ts";
import type { SwitchRecord } from "./switch-record.ts";

export interface SwitchSystem {
  clock: Clock;
  systemctl: Systemctl;
  addresses(): KeepalivedMachine["addresses"];
  ipvsAddresses(): string[];
  /** Sends a command to this machine's front host, without the check for a running keepalived. */
  host(verb: string, args?: Record<string, string>): Promise<CommandResult>;
  hostStatus(): WlbsStatus | null;
}

const releaseLimitMs = 10_000;
/** keepalived listens for three advertisement intervals first, and its checks may have to pass several times. */
const masterLimitMs = 30_000;
const drainS = 3;
/** A new default host announces the virtual IPs for a second. keepalived's announcement has to come last. */
const announcingMs = 1_200;

export class SwitchSteps {
  readonly #system: SwitchSystem;
  readonly #record: SwitchRecord;

  constructor(system: SwitchSystem, record: SwitchRecord) {
    this.#system = system;
    this.#record = record;
  }

  get held(): string[] {
    return heldVips({ addresses: this.#system.addresses() }, this.#record.vips);
  }

  /** A master's connections stall until its host has joined, so only a quiet host waits for keepalived to exit. */
  async startHost(isQuiet: boolean): Promise<void> {
    if (this.#record.keepalived && !this.#isStarted) {
      await this.systemctl(isQuiet ? ["stop"] : ["stop", "--no-block"]);
      await this.#until(
        () => this.held.length === 0,
        releaseLimitMs,
        () =>
          `keepalived did not remove ${formatList(this.held)}. Check whether it runs with --dont-release-vrrp.`,
      );
    }
    if (isQuiet) await this.trial("quiet");
    // keepalived runs notify_stop as it exits, which would undo the work of an earlier hook.
    await this.trial("hold-hooks");
    await this.#command("start");
    await this.systemctl(["stop"]);
    await this.trial("run-hooks");
    const left = this.#system.ipvsAddresses().filter((address) => this.#record.vips.includes(address));
    if (left.length > 0 && this.#record.wasStarted !== null)
      throw new Error(
        `IPVS still forwards ${formatList(left)}. Check whether keepalived runs with --dont-release-ipvs.`,
      );
  }

  async stopHost(isFirst: boolean): Promise<void> {
    if (!this.#isStarted) return this.#command("stop");
    const hasPeers = (this.#system.hostStatus()?.members.length ?? 0) > 1;
    if (isFirst && hasPeers) await this.#command("drainstop", { deadlineS: `${drainS}` });
    else await this.#command("stop");
    await this.#until(
      () => !this.#isStarted && this.held.length === 0,
      releaseLimitMs,
      () => "The host did not release the virtual IPs.",
    );
    if (isFirst && hasPeers) await sleep(this.#system.clock, announcingMs);
  }

  async awaitMaster(): Promise<void> {
    const missing = (): string[] =>
      this.#record.vips.filter(
        (vip) => this.#record.keepalived?.vips.includes(vip) && !this.held.includes(vip),
      );
    await this.#until(
      () => missing().length === 0,
      masterLimitMs,
      () =>
        `keepalived did not take ${formatList(missing())} within ${masterLimitMs / 1_000} s. See journalctl -u keepalived.`,
    );
  }

  /** Controls the host's part of the switch; see `trial` in the WLBS host. Returns its message. */
  async trial(action: string): Promise<string> {
    if (this.#record.wasStarted === null) return "";
    const { code, message } = await this.#system.host("wlbs.trial", { action });
    if (code !== "ok") throw new Error(message);
    return message;
  }

  /** Runs a systemctl command for keepalived's units, if there are any. */
  async systemctl(args: string[], units = this.#record.keepalived?.units ?? []): Promise<void> {
    if (units.length === 0) return;
    await this.#system.systemctl(...args, "--", ...units).catch((error: unknown) => {
      throw new Error(
        `systemctl ${shellWord(args[0] ?? "")} ${shellLine(units)} failed: ${errorText(error).trim().split("\n").slice(1).join(" ")}`,
      );
    });
  }

  get #isStarted(): boolean {
    const state = this.#record.wasStarted === null ? undefined : this.#system.hostStatus()?.state;
    return state !== undefined && state !== "stopped" && state !== "suspended";
  }

  async #command(verb: "start" | "stop" | "drainstop", args: Record<string, string> = {}): Promise<void> {
    if (this.#record.wasStarted === null) return;
    const { code, message } = await this.#system.host(`wlbs.${verb}`, args);
    const isDone =
      ["ok", "already", "drain-stop"].includes(code) || (code === "suspended" && verb === "stop");
    if (!isDone) throw new Error(message);
  }

  async #until(isMet: () => boolean, limitMs: number, failure: () => string): Promise<void> {
    const { clock } = this.#system;
    for (const end = clock.monotonicMs() + limitMs; !isMet(); await sleep(this.#system.clock, 10))
      if (clock.monotonicMs() > end) throw new Error(failure());
  }
}
