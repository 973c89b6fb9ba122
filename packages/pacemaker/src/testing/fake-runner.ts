/**
 * An in-memory runner for testing the code that uses it. It simulates no Pacemaker behavior: each test
 * defines the effect of an action.
 */

import {
  type CibModel,
  type ClusterView,
  compileCib,
  type MscsPolicy,
  unresponsiveView,
} from "@bulkhead/core/mscs";
import { ProgramError } from "@bulkhead/runtime/machine";
import { createActions, type PacemakerActions } from "../actions.ts";
import { mergeCib } from "../cib/merge.ts";
import { modelToWrite } from "../cib/trials.ts";
import { modelFor } from "../cib/upgrade.ts";
import { modelDigest, newCib } from "../cib/write.ts";
import type { LinkState } from "../corosync/cfgtool.ts";
import type { ForcedQuorumState } from "../corosync/forced-quorum.ts";
import type { QuorumState } from "../corosync/quorum-tool.ts";
import type { ClusterUnit, Units } from "../machine/units.ts";
import type { PacemakerRunner } from "../runner.ts";
import { element, parseXml, type XmlElement } from "../xml.ts";

export class FakePacemakerRunner implements PacemakerRunner {
  /** The view that `read` returns. */
  view: ClusterView;
  /** The models that were written, newest first. */
  readonly written: CibModel[] = [];
  /** The live CIB, which is created by the first policy write and modified by actions. */
  live: XmlElement = element("cib", {});
  /** Called after every action, so that a test can update the view. */
  onOrder: () => void = () => {};
  readonly running = new Set<Parameters<Units["isActive"]>[0]>();
  /** Unit calls in order, for example `start pacemaker`. */
  readonly calls: string[] = [];
  /** The programs that actions ran, with their arguments. */
  readonly tools: string[] = [];
  drift: string[] = [];
  members: number[] = [1, 2];
  quorate = true;
  isForced = false;
  voteIntervalMs = 500;
  /** The links on which the other node is connected. */
  connected: number[] = [0, 1];
  units: Units = {
    start: (unit) => this.#unit("start", unit),
    restart: (unit) => this.#unit("restart", unit),
    stop: (unit) => this.#unit("stop", unit),
    killMain: (unit) => this.#unit("stop", unit),
    msSinceStart: async () => Number.POSITIVE_INFINITY,
    stateOf: (unit) => Promise.resolve(this.running.has(unit) ? "active" : "inactive"),
    reload: () => Promise.resolve(),
    isActive: (unit) => Promise.resolve(this.running.has(unit)),
  };

  readonly actions: PacemakerActions;

  constructor(view: ClusterView | string) {
    this.view = typeof view === "string" ? unresponsiveView(view, "not started", null) : view;
    this.actions = createActions({
      run: (command, args) => this.#tool([command, ...args].join(" ")),
      cib: () => this.cib(),
      edit: (change) => this.edit(change),
    });
  }

  read(): Promise<ClusterView> {
    return Promise.resolve(this.view);
  }

  newestRead(): Promise<ClusterView> | null {
    return this.read();
  }

  readAll(): Promise<ClusterView> {
    return this.read();
  }

  inspect(policy: MscsPolicy) {
    const model = modelFor(this.live, policy);
    const last = this.written[0];
    const isSamePolicy = last !== undefined && modelDigest(last) === modelDigest(model);
    return Promise.resolve({
      epoch: `0.${this.written.length}.0`,
      isSamePolicy,
      drift: this.drift,
      differences: [],
      foreign: [],
    });
  }

  apply(policy: MscsPolicy): Promise<"written" | "outdated"> {
    const model = this.written.length === 0 ? compileCib(policy) : modelToWrite(this.live, policy);
    this.live = this.written.length === 0 ? parseXml(newCib(model), "cib") : mergeCib(this.live, model);
    this.written.unshift(model);
    return Promise.resolve("written");
  }

  cib(): Promise<XmlElement> {
    return Promise.resolve(this.live);
  }

  edit(change: (cib: XmlElement) => XmlElement): Promise<void> {
    if (this.view.engineBlind !== null)
      return Promise.reject(new ProgramError("cibadmin --query: Transport endpoint is not connected", 107));
    this.live = change(this.live);
    this.onOrder();
    return Promise.resolve();
  }

  quorum(): Promise<(QuorumState & { isForced: boolean }) | null> {
    if (!this.running.has("corosync")) return Promise.resolve(null);
    const { quorate, members, isForced } = this;
    return Promise.resolve({ quorate, witnessVotes: !isForced, members, isForced });
  }

  forcedQuorum(): Promise<ForcedQuorumState | null> {
    return Promise.resolve({ isVoteSuspended: this.isForced, witness: null });
  }

  async qdevice(): ReturnType<PacemakerRunner["qdevice"]> {
    if (!this.running.has("corosync-qdevice")) return null;
    return { state: "Connected", isConnected: true, isTls: true, voteIntervalMs: this.voteIntervalMs };
  }

  links(): Promise<LinkState[]> {
    return Promise.resolve(
      this.connected.map((link) => ({ link, local: "", remote: "", peer: 2, isConnected: true })),
    );
  }

  pingTimeouts(): Promise<Map<number, number>> {
    return Promise.resolve(new Map<number, number>());
  }

  reloadCorosync(): Promise<void> {
    this.calls.push("reload corosync");
    return Promise.resolve();
  }

  #tool(line: string) {
    this.tools.push(line);
    this.onOrder();
    return Promise.resolve({ code: 0, stdout: "", stderr: "" });
  }

  #unit(verb: "start" | "restart" | "stop", unit: ClusterUnit): Promise<void> {
    this.calls.push(`${verb} ${unit}`);
    if (verb === "stop") this.running.delete(unit);
    else this.running.add(unit);
    return Promise.resolve();
  }
}
