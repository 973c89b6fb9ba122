/** The test harness for this package: a service module with a fake Pacemaker and a temporary directory. */
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ClusterView, type MscsPolicy, toClusterView } from "@bulkhead/core/mscs";
import { sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import type { NodePolicy } from "@bulkhead/core/plan";
import { renderXml } from "@bulkhead/pacemaker";
import { FakePacemakerRunner } from "@bulkhead/pacemaker/testing/fake-runner";
import { type Clock, type ServiceModule, silentLogger } from "@bulkhead/runtime";
import type { ClusterPaths } from "../files.ts";
import { createPairModule } from "../pair-module.ts";
import { pingTimeoutDelayMs } from "../setup/corosync-conf.ts";
import { trackerDelaysMs } from "../tracker/tracker.ts";
import type { Triggers } from "../tracker/triggers.ts";

/** A dummy Corosync key. */
export const authkey = Buffer.alloc(256, 7).toString("base64");

export const policy: MscsPolicy = samplePair({
  groups: [
    sampleGroup({
      preferredOwners: ["db-1", "db-2"],
      failover: { threshold: 1, periodHours: 6 },
      resources: sampleGroup().resources.filter(({ type }) => type === "ipAddress"),
    }),
  ],
});

export const nodePolicy = (mscs: MscsPolicy = policy): NodePolicy => ({
  service: "mscs",
  mscs,
  wall: { vips: [], mscsAddresses: [] },
});

/** Both nodes are up, `dc` is the coordinator, and group sql runs on db-1. */
export function healthyView(dc: string): ClusterView {
  const node = {
    online: true,
    standby: false,
    maintenance: false,
    pending: false,
    unclean: false,
    attributes: {},
  };
  return toClusterView(
    {
      dc,
      withQuorum: true,
      stonithEnabled: true,
      isMaintenance: false,
      nodes: [
        { ...node, name: "db-1" },
        { ...node, name: "db-2" },
      ],
      groups: [
        {
          id: "sql",
          resources: [
            {
              id: "sql.ip",
              agent: "ocf:heartbeat:IPaddr2",
              role: "Started",
              targetRole: null,
              active: true,
              failed: false,
              blocked: false,
              pending: null,
              nodes: ["db-1"],
            },
          ],
        },
      ],
      fenceDevices: [],
      failCounts: [],
      failures: [],
      operations: [],
      fenceEvents: [],
    },
    { cluster: "data", witnessVotes: true, cibEpoch: "0.1.0" },
  );
}

/**
 * A clock on which short waits complete immediately and advance the time. The tracker's timers never fire.
 */
function instantClock(): Clock {
  let nowMs = 0;
  return {
    nowMs: () => nowMs,
    monotonicMs: () => nowMs,
    after(delayMs, wake) {
      const isLong = delayMs >= 1000 && delayMs !== pingTimeoutDelayMs;
      if (isLong || trackerDelaysMs.includes(delayMs)) return () => {};
      const handle = setImmediate(() => {
        nowMs += delayMs;
        wake();
      });
      return () => clearImmediate(handle);
    },
  };
}

/** Triggers that never fire. */
function quietTriggers(): Triggers {
  return {
    start() {},
    alerts: () => Promise.resolve([]),
    check: () => Promise.resolve({ daemons: [], isChanged: false }),
    isSubscribed: () => true,
    stop() {},
  };
}

export interface Harness {
  module: ServiceModule;
  runner: FakePacemakerRunner;
  paths: ClusterPaths;
  clock: Clock;
  /** The addresses that respond on the network. */
  respondingAddresses: Set<string>;
  stateDir: string;
  /** Makes the fake Pacemaker follow its CIB from now on: pins, standby, and offline groups. */
  follow(): void;
  /** Creates a new service module, as if the agent had restarted. */
  restart(): ServiceModule;
  [Symbol.asyncDispose](): Promise<void>;
}

/** `node` is the local node. The pair is healthy, with db-1 as its coordinator. */
export async function createHarness(node = "db-1"): Promise<Harness> {
  const directory = await mkdtemp(join(tmpdir(), "bulkhead-mscs-"));
  const paths: ClusterPaths = {
    corosyncConf: join(directory, "etc/corosync.conf"),
    authkey: join(directory, "etc/authkey"),
    qnetdDefaults: join(directory, "etc/qnetd"),
    sbdOptions: join(directory, "etc/sbd"),
    corosyncDropIn: join(directory, "etc/corosync.service.d/bulkhead.conf"),
    pacemakerDropIn: join(directory, "etc/pacemaker.service.d/bulkhead.conf"),
    sbdDropIn: join(directory, "etc/sbd.service.d/bulkhead.conf"),
    softdogModule: join(directory, "etc/softdog.conf"),
    corosyncLogs: join(directory, "log"),
    corosyncState: join(directory, "rings"),
    qdeviceKeys: join(directory, "etc/qdevice/nssdb"),
    qnetdKeys: join(directory, "etc/qnetd-nssdb"),
    termKeys: join(directory, "term-keys.pem"),
    termsUnit: join(directory, "bulkhead-terms.service"),
    terms: join(directory, "terms/terms"),
    ocfAgents: join(directory, "ocf/bulkhead"),
    alerts: join(directory, "alerts"),
    cibDirectory: join(directory, "cib"),
    backups: join(directory, "state/before"),
  };
  for (const name of ["etc", "cib", "state"]) await mkdir(join(directory, name));
  const runner = new FakePacemakerRunner(healthyView("db-1"));
  const clock = instantClock();
  const context = { node, clock, log: silentLogger, stateDir: join(directory, "state"), onStatus() {} };
  const answering = new Set<string>();
  const create = () =>
    createPairModule(context, {
      runner: () => runner,
      triggers: quietTriggers(),
      paths,
      checkAddresses: () => Promise.resolve(),
      clientMirror: { maintain: () => Promise.resolve(), remove: () => Promise.resolve() },
      answers: (address) => Promise.resolve(answering.has(address)),
      installKeys: (place) => Promise.resolve(place.directory === ""),
      preflight: (given) => Promise.resolve(given),
    });
  const module = create();
  return {
    module,
    runner,
    paths,
    clock,
    respondingAddresses: answering,
    stateDir: context.stateDir,
    follow: () => {
      runner.onOrder = () => {
        runner.view = viewFromCib(runner.view, renderXml(runner.live));
      };
    },
    restart: create,
    async [Symbol.asyncDispose]() {
      await module.stop({ keepDataPlane: true });
      await rm(directory, { recursive: true, maxRetries: 5 });
    },
  };
}

/** Approximates the view that Pacemaker would produce from this CIB, in as much detail as the tests need. */
function viewFromCib(view: ClusterView, cib: string): ClusterView {
  const pin = /<expression [^>]*attribute="#uname" [^>]*value="([^"]+)"/.exec(cib)?.[1];
  const isOffline = cib.includes('name="target-role" value="Stopped"');
  const paused = /uname="([^"]+)">\s*<instance_attributes[^>]*>\s*<nvpair [^>]*name="standby"/.exec(cib)?.[1];
  const groups = view.groups.map((group) => {
    const owner = isOffline ? null : (pin ?? group.owner ?? "db-1");
    const state = isOffline ? ("offline" as const) : ("online" as const);
    return { ...group, owner, state, resources: group.resources.map((item) => ({ ...item, owner, state })) };
  });
  const nodes = view.nodes.map((node) => ({
    ...node,
    state: node.name === paused ? ("paused" as const) : ("up" as const),
  }));
  return { ...view, groups, nodes };
}
