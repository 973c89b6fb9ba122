/**
 * This machine's part of a switch between keepalived and a front cluster. The controller sends the steps. Until it commits them,
 * nothing changes for the next boot, and the agent undoes them if the controller falls silent or the agent itself restarts.
 */
import { keepalivedUse } from "@bulkhead/core/fields";
import { canonicalAddress, errorText, formatList, shellWord } from "@bulkhead/core/fleet";
import type { KeepalivedFacts, WlbsPolicy } from "@bulkhead/core/wlbs";
import {
  type CommandResult,
  type KeepalivedInspection,
  type SwitchStep,
  switchLeaseMs,
  switchStep,
} from "@bulkhead/protocol";
import { createSerialQueue, type Logger, type StateFile } from "@bulkhead/runtime";
import { arpObstacle, whoAnswers } from "../machine/network.ts";
import { scriptWarnings } from "./scripts.ts";
import { isReplaced, type SwitchRecord } from "./switch-record.ts";
import { SwitchSteps, type SwitchSystem } from "./switch-steps.ts";

export interface KeepalivedSwitchOptions extends SwitchSystem {
  node: string;
  log: Logger;
  file: StateFile<SwitchRecord>;
  detect(): Promise<KeepalivedFacts | undefined>;
  addresses(): KeepalivedInspection["addresses"];
  policy(): WlbsPolicy | null;
  /** Called when a switch has ended. `undoneBecause` is set if the agent undid it on its own. */
  onEnd(undoneBecause: string | null): void;
}

const retryMs = 2_000;
/** After that, the admin must be able to start the host. */
const maxAttempts = 10;
/** The other machines undo their parts at about the same time, and the last announcement wins. */
const announceAgainMs = 4_000;

export class KeepalivedSwitch {
  readonly #options: KeepalivedSwitchOptions;
  readonly #queue = createSerialQueue();
  #record: SwitchRecord | null;
  /** The switch is pending, but its lease has run out or it predates this process. */
  #isAbandoned = false;
  #failedAttempts = 0;
  #cancelTimer = (): void => undefined;

  constructor(options: KeepalivedSwitchOptions) {
    this.#options = options;
    const entry = options.file.read();
    this.#record = entry.kind === "good" ? entry.value : entry.kind === "torn" ? entry.lastGood : null;
    this.#isAbandoned = this.#isPending;
    if (this.#isPending) this.#undoAfter(0, "the agent restarted");
  }

  async facts(): Promise<KeepalivedFacts | undefined> {
    const found = await this.#options.detect();
    const record = this.#record;
    const switching = this.#isPending ? { isSwitching: true } : {};
    if (found) return { ...found, ...switching };
    if (!record?.keepalived || !(this.#isPending || isReplaced(record))) return undefined;
    return { ...record.keepalived, state: "replaced", ...switching };
  }

  /** Why the host must not be started now, or null. */
  async whyNotStart(): Promise<string | null> {
    if (this.#isPending) return "A switch from or to keepalived is in progress.";
    const policy = this.#options.policy();
    const keepalived = await this.#options.detect();
    if (!policy || keepalived?.state !== "running") return null;
    const vips = policy.vips.map(({ address }) => address).filter((vip) => keepalived.vips.includes(vip));
    if (vips.length === 0) return null;
    return `keepalived runs here for ${formatList(vips)}. To take over, run: bulkhead wlbs switch ${shellWord(policy.cluster)}`;
  }

  async inspect({ ask = "" }: Record<string, string>): Promise<CommandResult> {
    const { node, policy, hostStatus, addresses } = this.#options;
    const nic = hostStatus()?.interface ?? policy()?.hosts.find((host) => host.node === node)?.interface;
    const vips = ask.split(" ").flatMap((text) => canonicalAddress(text) ?? []);
    const keepalived = await this.facts();
    const busy = this.#isPending
      ? "It is still busy with an earlier switch. Try again in half a minute."
      : null;
    const deployed = policy();
    const data: KeepalivedInspection = {
      ...(keepalived && { keepalived }),
      addresses: addresses(),
      obstacle: busy ?? (nic === undefined ? null : arpObstacle(nic)),
      answers: nic === undefined ? [] : await whoAnswers(nic, vips),
      ...(deployed && { scriptWarnings: await scriptWarnings(deployed) }),
    };
    return { code: "ok", message: "", data };
  }

  /** Rejects if the step fails. */
  async step({ step: text = "" }: Record<string, string>): Promise<CommandResult> {
    const step = switchStep.parse(JSON.parse(text));
    // A check renews the lease while a slow step is running.
    if (step.kind === "check")
      return { code: "ok", message: await this.#stepsOf(this.#renew(step)).trial("conflict") };
    await this.#queue.run(() => this.#run(step));
    return { code: "ok", message: "" };
  }

  /** An agent that exits may stay stopped, so it undoes a pending switch first. */
  async stop(): Promise<void> {
    if (this.#isPending) await this.#undoAlone("the agent is stopping");
    this.#cancelTimer();
  }

  get #isPending(): boolean {
    return this.#record?.outcome === "pending";
  }

  #stepsOf(record: SwitchRecord): SwitchSteps {
    return new SwitchSteps(this.#options, record);
  }

  #save(record: SwitchRecord): void {
    this.#options.file.write(record);
    this.#record = record;
  }

  /** Returns the record. Throws unless the step belongs to the switch that is in progress. */
  #renew({ id }: SwitchStep): SwitchRecord {
    const record = this.#record;
    if (record?.id !== id || !this.#isPending || this.#isAbandoned)
      throw new Error("Its agent restarted or lost contact with the controller, and has undone its part.");
    this.#undoAfter(switchLeaseMs, "the controller fell silent");
    return record;
  }

  async #run(step: SwitchStep): Promise<void> {
    if (step.kind === "begin") return this.#begin(step);
    const isOwn = this.#record?.id === step.id;
    if (step.kind === "undo") return isOwn ? this.#undo(step.isFirst, null) : undefined;
    if (step.kind === "commit" && isOwn && this.#record?.outcome === "committed") return;
    const record = this.#renew(step);
    const steps = this.#stepsOf(record);
    switch (step.kind) {
      case "start-host":
        return steps.startHost(step.isQuiet);
      case "start-keepalived":
        await steps.stopHost(step.isFirst);
        await steps.systemctl(["start"]);
        return step.isFirst ? steps.awaitMaster() : undefined;
      case "stop-backup":
        return steps.held.length === 0 ? steps.systemctl(["stop"]) : undefined;
      case "yield":
        return this.#save({ ...record, hasYielded: true });
      case "commit":
        await steps.systemctl(
          [record.to === "cluster" ? "disable" : "enable", "--no-reload"],
          record.enabledUnits,
        );
        await steps.trial("end");
        return this.#end({ ...record, outcome: "committed" }, null);
      default:
        await steps.trial(step.kind);
    }
  }

  async #begin({ id, to, vips }: SwitchStep & { kind: "begin" }): Promise<void> {
    if (this.#isPending) throw new Error("Another switch is in progress.");
    const { policy, hostStatus, addresses } = this.#options;
    const facts = await this.facts();
    const use = facts && keepalivedUse({ addresses: addresses(), keepalived: facts }, vips);
    const keepalived = facts && use ? { wasMaster: use.role === "master", ...facts } : null;
    const known = use?.role === "replaced" ? this.#record?.enabledUnits : undefined;
    const enabledUnits = known ?? (await this.#enabled(keepalived?.units ?? []));
    const isHost = policy()?.vips.some(({ address }) => vips.includes(address)) === true;
    const wasStarted = isHost ? hostStatus()?.state !== "stopped" : null;
    const record = { id, to, vips, keepalived, enabledUnits, wasStarted, hasYielded: false };
    this.#save({ ...record, outcome: "pending" });
    await this.#stepsOf(this.#renew({ id, kind: "check" })).trial("begin");
  }

  async #enabled(units: readonly string[]): Promise<string[]> {
    const states = units.map((unit) => this.#options.systemctl("is-enabled", "--", unit).catch(() => ""));
    return (await Promise.all(states)).flatMap((state, at) =>
      state.trim() === "enabled" ? (units[at] ?? []) : [],
    );
  }

  async #undo(isFirst: boolean, because: string | null): Promise<void> {
    const record = this.#record;
    if (!record || record.outcome === "undone") return;
    // If this fails halfway, the timer finishes it.
    this.#record = { ...record, outcome: "pending" };
    this.#isAbandoned = true;
    this.#undoAfter(
      because === null ? switchLeaseMs : retryMs,
      because ?? "the controller could not undo it",
    );
    const steps = this.#stepsOf(record);
    await (record.to === "cluster" ? this.#restoreKeepalived(record, isFirst) : this.#restoreHost(record));
    await steps.trial("end");
    this.#end({ ...record, outcome: "undone" }, because);
  }

  async #restoreKeepalived(record: SwitchRecord, isFirst: boolean): Promise<void> {
    const steps = this.#stepsOf(record);
    const { keepalived, enabledUnits, hasYielded } = record;
    const isRunning = (await this.#options.detect())?.state === "running";
    // keepalived has no command that repeats its announcements.
    const mustRestart = hasYielded && isRunning && steps.held.length > 0;
    try {
      await steps.stopHost(isFirst);
    } finally {
      // keepalived is started even if the host does not respond.
      if (keepalived?.state === "running") await steps.systemctl([mustRestart ? "restart" : "start"]);
      this.#record &&= { ...this.#record, hasYielded: false };
    }
    if (keepalived?.state !== "replaced") await steps.systemctl(["enable", "--no-reload"], enabledUnits);
    // It may be a backup now, for example with nopreempt.
    if (isFirst && keepalived?.state === "running") await steps.awaitMaster().catch(() => undefined);
  }

  async #restoreHost(record: SwitchRecord): Promise<void> {
    const steps = this.#stepsOf(record);
    await (record.wasStarted ? steps.startHost(false) : steps.systemctl(["stop"]));
    await steps.systemctl(["disable", "--no-reload"], record.enabledUnits);
    await steps.trial("announce");
    this.#options.clock.after(announceAgainMs, () => {
      if (this.#record?.id === record.id) steps.trial("announce").catch(() => undefined);
    });
  }

  #end(record: SwitchRecord, undoneBecause: string | null): void {
    // A machine that was already replaced stays so when a later switch to the cluster is undone.
    const staysReplaced =
      record.outcome === "undone" && record.to === "cluster" && record.keepalived?.state === "replaced";
    this.#save(staysReplaced ? { ...record, to: "keepalived" } : record);
    this.#isAbandoned = false;
    this.#failedAttempts = 0;
    this.#cancelTimer();
    this.#options.onEnd(undoneBecause);
  }

  #undoAfter(ms: number, because: string): void {
    this.#cancelTimer();
    this.#cancelTimer = this.#options.clock.after(ms, () => void this.#undoAlone(because));
  }

  /** Never rejects. */
  async #undoAlone(because: string): Promise<void> {
    this.#isAbandoned = true;
    const attempt = async (): Promise<void> => {
      const record = this.#record;
      if (!record || !this.#isPending) return;
      await this.#undo(false, because).catch(async (error: unknown) => {
        this.#failedAttempts += 1;
        if (this.#failedAttempts < maxAttempts) throw error;
        await this.#stepsOf(record)
          .trial("end")
          .catch(() => undefined);
        this.#end(
          { ...record, outcome: "undone" },
          `${because}. Part of that failed: ${errorText(error).replace(/\.$/, "")}`,
        );
      });
    };
    await this.#queue
      .run(attempt)
      .catch((error: unknown) =>
        this.#options.log.warn({ problem: errorText(error) }, "cannot undo the switch yet"),
      );
  }
}
