/** An in-memory WLBS cluster: the real WLBS module with a fake kernel, a fake network and a manual clock. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodePolicy } from "@bulkhead/core/plan";
import {
  type Connection,
  type DataPlane,
  type HookRun,
  type Link,
  type ObservedHeartbeat,
  rollCall,
  signalPort,
  type WlbsPolicy,
  type WlbsStatus,
} from "@bulkhead/core/wlbs";
import { samplePolicy, sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import type { CheckOutcome } from "@bulkhead/net";
import { createFakeSegment } from "@bulkhead/net/testing/fake-segment";
import type { Neighbors } from "@bulkhead/nft";
import type { BundleSecrets } from "@bulkhead/protocol";
import type { ServiceModule } from "@bulkhead/runtime";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import type { WlbsDependencies } from "../dependencies.ts";
import { WlbsDriver } from "../driver/driver.ts";
import { wlbsModule } from "../wlbs-module.ts";
import { FakeBackend } from "./fake-backend.ts";
import { FakeWorkerSystem } from "./fake-worker-system.ts";

const key = (fill: number): string => Buffer.alloc(32, fill).toString("base64");
export const oldKey = { id: 1, key: key(1) };
export const newKey = { id: 2, key: key(2) };
export const secrets: BundleSecrets = { heartbeatKeys: [oldKey] };
export const otherSecrets: BundleSecrets = { heartbeatKeys: [{ id: 1, key: key(3) }] };

const policy: WlbsPolicy = samplePolicy(2, {
  rules: [
    sampleRule(2, { name: "web" }),
    sampleRule(2, { name: "shop", startPort: 443, endPort: 443, affinity: "single" }),
  ],
});

export function policyOf(change: Partial<WlbsPolicy> = {}): NodePolicy {
  return { service: "wlbs", wlbs: { ...policy, ...change }, wall: { vips: [], mscsAddresses: [] } };
}

export const nodePolicy = policyOf();

/** A client connection to a port of the virtual IP. */
export const connectionTo = (localPort: number, port = 40_000): Connection => ({
  vip: policy.vips[0]?.address ?? "",
  localPort,
  address: "192.0.2.200",
  port,
});

export const addressOf = (node: string): string =>
  samplePolicy(32).hosts.find((host) => host.node === node)?.dedicatedIp ?? "";

export interface TestHost {
  module: ServiceModule;
  kernel: FakeBackend;
  warnings: string[];
  link: Link;
  /** The offset of this host's wall clock. */
  skew: { ms: number };
  /** The result of every health check on this host. */
  service: { outcome: CheckOutcome };
  /** The hooks that have started. Each takes `takesMs`, prints `output`, and then fails with `failure` if that is set. */
  hooks: { runs: HookRun[]; takesMs: number; output: string; failure: string | null; isRestarting: boolean };
  /** The units that were reloaded. Each reload fails with `failure` if that is set. */
  reloads: { units: string[]; failure: string | null };
  workers: FakeWorkerSystem;
  /** Freezes the process: no timers fire and nothing is sent or received. Its kernel keeps running. */
  freeze(): void;
  status(): WlbsStatus;
}

export class TestCluster {
  /** The interfaces on which the host has asked for LRO to be off, with null for none. */
  offloadUses: (string | null)[] = [];
  /** The most recent health check run by any host. */
  lastCheck: Parameters<WlbsDependencies["runCheck"]>[0] | null = null;
  /** The machines that the hosts see besides each other. */
  neighbors: Neighbors | null = null;
  readonly segment = createFakeSegment();
  readonly clock = new ManualClock();
  readonly #directory = mkdtempSync(join(tmpdir(), "bh-wlbs-"));
  /** The arrival time of the last frame, by "sender destination" and port. */
  readonly #frames = new Map<string, Map<number, number>>();

  readonly #kernels = new Map<string, FakeBackend>();

  constructor() {
    const [request, answer] = [
      Buffer.from(rollCall.request, "latin1"),
      Buffer.from(rollCall.answer, "latin1"),
    ];
    this.segment.reflect = (to, bytes) =>
      this.#kernels.get(to)?.current && request.equals(bytes) ? answer : null;
    this.segment.onFrame = (from, port, to) => {
      const key = `${from} ${to ?? "group"}`;
      const ports = this.#frames.get(key) ?? new Map<number, number>();
      this.#frames.set(key, ports.set(port, this.clock.monotonicMs()));
    };
  }

  /** The heartbeats that a host's kernel has recorded, even if its firewall dropped them afterward. */
  #beatsAt(address: string, plane: DataPlane | null): ObservedHeartbeat[] {
    const now = this.clock.monotonicMs();
    const { heartbeatPort } = policy;
    return [...this.#frames].flatMap(([key, ports]) => {
      const [from = "", to] = key.split(" ");
      if (to !== (plane?.hasUnicastHeartbeats ? address : "group")) return [];
      const beatAt = ports.get(heartbeatPort);
      if (from === address || beatAt === undefined || this.segment.cut.has(address)) return [];
      const word = (["deaf", "closed"] as const).find(
        (one) => (ports.get(signalPort(heartbeatPort, one)) ?? 0) > beatAt - 250,
      );
      return [{ from, agoMs: now - beatAt, word: word ?? null }];
    });
  }

  /** Creates a host without a policy. Creating the same node again simulates a restart. */
  host(node: string): TestHost {
    const { clock, segment } = this;
    const kernel = new FakeBackend(() => clock.monotonicMs());
    this.#kernels.set(addressOf(node), kernel);
    kernel.beats = () => this.#beatsAt(addressOf(node), kernel.current);
    const warnings: string[] = [];
    const link: Link = { up: true, mac: "02:00:00:00:00:01" };
    const service = { outcome: { ok: true, text: "connection accepted", refused: false } as CheckOutcome };
    const hooks: TestHost["hooks"] = { runs: [], takesMs: 10, output: "", failure: null, isRestarting: true };
    const reloads: TestHost["reloads"] = { units: [], failure: null };
    const workers = new FakeWorkerSystem();
    const skew = { ms: 0 };
    let isFrozen = false;
    const freeze = (): void => {
      isFrozen = true;
      segment.cut.add(addressOf(node));
    };
    const writeLog = (_fields: Record<string, unknown>, message: string): void => void warnings.push(message);
    const log = { debug() {}, info() {}, warn: writeLog, error: writeLog };
    const hostClock = {
      nowMs: () => clock.nowMs() + skew.ms,
      monotonicMs: () => clock.monotonicMs(),
      after: (delayMs: number, wake: () => void) => clock.after(delayMs, () => !isFrozen && wake()),
    };
    const ports: WlbsDependencies = {
      createDriver: ({ context, nextIncarnation }, listener) =>
        Object.assign(
          new WlbsDriver(
            {
              node: context.node,
              incarnation: nextIncarnation(),
              clock: hostClock,
              log,
              openMulticast: segment.open,
              openUnicast: segment.openUnicast,
              backend: kernel,
              links: { read: async () => link, watch() {}, close() {} },
            },
            listener,
          ),
          { problem: null, isRunning: true },
        ),
      readConnections: () => kernel.connections(),
      readIdleConnections: async () => [],
      closeSockets: async () => 0,
      tickle: async () => undefined,
      readListeners: async () => null,
      readUnaccepted: async () => [],
      readNeighbors: async () => this.neighbors,
      forgetNeighbors: async () => undefined,
      ping: async (to) =>
        [...Array(100).keys()].filter(
          () => !segment.loses(addressOf(node), to) && !segment.loses(to, addressOf(node)),
        ),
      solicit() {},
      createOffloads: () => ({ use: async (device) => void this.offloadUses.push(device) }),
      readForwardedPorts: async () => [],
      runCheck: async (check) => {
        this.lastCheck = check;
        return service.outcome;
      },
      createWorkerSystem: () => workers,
      hookLauncher: {
        run: (run, { signal, onOutput }) =>
          new Promise((resolve) => {
            hooks.runs.push(run);
            onOutput(hooks.output);
            hostClock.after(hooks.takesMs, () =>
              resolve(hooks.failure === null ? null : { text: hooks.failure, hasStarted: true }),
            );
            signal.addEventListener("abort", () => resolve({ text: "killed", hasStarted: true }));
          }),
        isRestarting: async () => hooks.isRestarting,
      },
      reloadUnit: async (unit) => {
        reloads.units.push(unit);
        return reloads.failure;
      },
      startMetricsServer: async () => ({ port: null, close: async () => undefined }),
    };
    const stateDir = join(this.#directory, node);
    const module = wlbsModule({ node, clock: hostClock, log, stateDir, onStatus() {} }, ports);
    const status = (): WlbsStatus => {
      const report = module.status();
      if (report.service !== "wlbs") throw new Error("not a WLBS report");
      return report.wlbs;
    };
    return { module, kernel, warnings, link, service, hooks, reloads, workers, skew, status, freeze };
  }

  async started(node: string, bundleSecrets = secrets, policyToApply = nodePolicy): Promise<TestHost> {
    const host = this.host(node);
    await host.module.apply(policyToApply, bundleSecrets);
    return host;
  }

  pass(ms: number): Promise<void> {
    return this.clock.pass(ms);
  }

  /** Advances the clock while a call that depends on it is pending. */
  async during<Result>(call: Promise<Result>, ms: number): Promise<Result> {
    await this.pass(ms);
    return call;
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
