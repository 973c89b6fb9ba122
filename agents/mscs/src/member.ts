/** Wires together the components that this node needs as a member of a pair. */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { CibModel, MscsPolicy } from "@bulkhead/core/mscs";
import { compileCib } from "@bulkhead/core/mscs";
import type { BundleSecrets } from "@bulkhead/protocol";
import { createSerialQueue, type ModuleContext, type SerialQueue } from "@bulkhead/runtime";
import { removeCib } from "./files.ts";
import { type CommandRunner, createCommandRunner } from "./operations/command-runner.ts";
import { createMembership, type LocalCluster } from "./operations/membership.ts";
import { createOperationStore, type OperationStore } from "./operations/operation-store.ts";
import { createCibUpgrader } from "./reconcilers/cib-upgrade.ts";
import { createDaemonRestarter } from "./reconcilers/crashed-daemons.ts";
import { createLostChildCheck } from "./reconcilers/lost-children.ts";
import { createAttributeRestorer } from "./reconcilers/node-attributes.ts";
import { enforcePause } from "./reconcilers/pause.ts";
import { createQuorumRestorer } from "./reconcilers/quorum.ts";
import { createStartRetrier } from "./reconcilers/start-retries.ts";
import { createStopWatchdog } from "./reconcilers/stop-watchdog.ts";
import { createTrialWatcher } from "./reconcilers/trials.ts";
import { askRedis } from "./servers/ask-redis.ts";
import { attempt } from "./servers/attempt.ts";
import { QueueWatch } from "./servers/queue-watch.ts";
import { RedisWatch } from "./servers/redis-watch.ts";
import { ServerWatch } from "./servers/server-watch.ts";
import { bringUp, rewriteCorosync, type SetupTools } from "./setup/bring-up.ts";
import { type ConfigureResult, checkDrift, configure, revertChanges } from "./setup/configure.ts";
import { readEvicted, writeEvicted } from "./setup/evicted.ts";
import { superviseQdevice } from "./setup/qdevice.ts";
import { releaseNode, stopCluster } from "./setup/release.ts";
import { createTracker, type Tracker } from "./tracker/tracker.ts";

/** The contents of the latest bundle. Always replaced as a whole. */
export interface ActivePolicy {
  policy: MscsPolicy;
  secrets: BundleSecrets;
}

export interface Member {
  /** This node. */
  readonly node: string;
  readonly tracker: Tracker;
  readonly servers: ServerWatch;
  readonly redis: RedisWatch;
  readonly commandRunner: CommandRunner;
  readonly tools: SetupTools;
  /** Policies and changes of membership take turns. Otherwise one would start the daemons that the other is stopping. */
  readonly setupQueue: SerialQueue;
  active: ActivePolicy;
  /**
   * The model written to Pacemaker. Null until `active` has been applied, and from when the node begins to leave, so
   * that no reconciler starts a daemon that was just stopped.
   */
  model: CibModel | null;
  /** The last policy that was applied since the agent started. It is kept if a newer one is refused. */
  lastApplied: MscsPolicy | null;
  /** Applies `active`. Rejects with a message for the admin. */
  apply(): Promise<void>;
}

interface StateFiles {
  /** The file with the digest of the last policy that this node saw in effect. */
  policy: string;
  evicted: string;
}

export function createMember(context: ModuleContext, tools: SetupTools, active: ActivePolicy): Member {
  const records = stateFilesIn(context.stateDir);
  const board = createOperationStore({
    stateDir: context.stateDir,
    onChange: () => tracker.operationsChanged(),
  });
  const { cluster } = active.policy;
  const tracker = createMemberTracker({ context, cluster, board, tools, member: () => member });
  const commandRunner = createCommandRunner({
    ...tools,
    store: board,
    onFinished: () => void tracker.refresh(),
    tools: () => ({
      node: context.node,
      policy: member.active.policy,
      model: member.model ?? compileCib(member.active.policy),
      actions: tools.runner.actions,
      membership: createMembership(localCluster(context.node, member, records)),
      revert: () => revert(member),
    }),
  });
  const member: Member = {
    node: context.node,
    tracker,
    servers: new ServerWatch({
      ...context,
      actions: tools.runner.actions,
      queueWatch: new QueueWatch(context.clock),
      attempt,
    }),
    redis: new RedisWatch({ ...context, actions: tools.runner.actions, ask: askRedis }),
    commandRunner,
    tools,
    setupQueue: createSerialQueue(),
    active,
    model: null,
    lastApplied: null,
    async apply() {
      await member.setupQueue.run(() => applyPolicy(context.node, member, records));
      if (member.model !== null) await commandRunner.recover();
    },
  };
  return member;
}

/** Paths of this module's files in its state directory. */
function stateFilesIn(stateDir: string): StateFiles {
  return { policy: join(stateDir, "policy-in-force"), evicted: join(stateDir, "evicted") };
}

/**
 * Leaves the pair and restores the node's original state, including changes made by earlier runs of the
 * agent.
 */
export async function releaseMember(stateDir: string, tools: SetupTools): Promise<void> {
  const { policy, evicted } = stateFilesIn(stateDir);
  await releaseNode(tools, [policy, evicted]);
  for (const name of await readdir(stateDir).catch(() => []))
    await rm(join(stateDir, name), { recursive: true, force: true });
}

/** `member` is not called until the tracker has started. */
function createMemberTracker(parts: {
  context: ModuleContext;
  cluster: string;
  board: OperationStore;
  tools: SetupTools;
  member: () => Member;
}): Tracker {
  const { context, cluster, board, tools, member } = parts;
  const { runner, triggers } = tools;
  const { node, clock, log } = context;
  const upgradeCib = createCibUpgrader({ node, clock, log, runner });
  const retryStarts = createStartRetrier({ node, clock, log, actions: runner.actions });
  const watchTrials = createTrialWatcher({ node, clock, log, runner });
  const watchStops = createStopWatchdog({
    node,
    clock,
    log,
    ocfAgents: tools.paths.ocfAgents,
    isHung: (id) => member().servers.isDeclaredFailed(id),
  });
  const restartDaemons = createDaemonRestarter({ clock, log, runner });
  const checkLostChildren = createLostChildCheck({ clock, log });
  const restoreQuorum = createQuorumRestorer(tools);
  const attributes = createAttributeRestorer({ node, clock, log, actions: runner.actions });
  return createTracker({
    context,
    cluster,
    runner,
    policy: () => member().active.policy,
    ...(triggers === undefined ? {} : { triggers }),
    operations: () => board.acts(),
    pendingLinks: () => (member().model === null ? null : tools.corosyncConf.pendingLinks),
    onConfiguration: () => refreshDrift(member()),
    onNewController: () => attributes.schedule(),
    onView: async (view) => {
      const active = member().model === null ? null : member().active.policy;
      void restoreQuorum(view);
      void restartDaemons(member().active.policy, member().tracker.status().daemons);
      void checkLostChildren(member().tracker.status().daemons);
      void attributes.restore(view);
      void tools.watchdog.supervise(view);
      if (active !== null) void tools.clientMirror.maintain(active);
      // While a new policy is being applied, the resources that it removes are stopping, so use the previous
      // policy.
      watchStops(active ?? member().lastApplied, view);
      member().servers.follow(active ?? member().lastApplied, view);
      member().redis.follow(active ?? member().lastApplied, view);
      await enforcePause({ node, actions: runner.actions }, view);
      // Clearing a failure may take seconds, and the tracker must keep reporting meanwhile.
      void retryStarts(active, view);
      if (active !== null) void member().commandRunner.removeLeftPins(view);
      await watchTrials(active, member().servers.describe(view));
      if (active !== null) await tools.corosyncConf.advance();
      await superviseQdevice(tools, active);
      // An upgrade takes seconds, and the tracker must keep reporting meanwhile.
      void upgradeCib(active, view);
    },
  });
}

async function applyPolicy(node: string, member: Member, records: StateFiles): Promise<void> {
  const { tools, tracker, active } = member;
  member.model = null;
  const evicted = await readEvicted(records.evicted);
  if (evicted === node) return tracker.setError(evictedText(node, active.policy));
  const write = (policy: MscsPolicy): Promise<ConfigureResult> =>
    configure(tools, compileCib(policy), {
      node,
      recordFile: records.policy,
      policy,
      before: member.lastApplied,
    });
  const model = await bringUp(tools, { ...active, evicted }, write);
  const found = await write(active.policy);
  member.model = model;
  member.lastApplied = active.policy;
  publishDrift(tracker, found);
  await tools.clientMirror.maintain(active.policy);
  await resetOfflineGroups(member);
}

/** After a cold start of the pair, brings offline groups back online unless they have `persistentState`. */
async function resetOfflineGroups({ tools, active }: Member): Promise<void> {
  const { actions } = tools.runner;
  const nonPersistent = active.policy.groups.filter(
    ({ persistentState, priority }) => !persistentState && priority !== "noAutoStart",
  );
  if (!(await actions.detectColdStart())) return;
  for (const { name } of nonPersistent) await actions.setGroupOnline(name);
}

function evictedText(node: string, { cluster }: MscsPolicy): string {
  return `${node} was evicted from pair ${cluster} and is not running any groups. Rebuild it to add it back, or remove it from the fleet file`;
}

/** Skipped while a policy is being applied, because those changes are our own. */
async function refreshDrift({ tools, tracker, model, active }: Member): Promise<void> {
  if (model === null) return;
  const found = await checkDrift(tools, active.policy);
  if (found !== null) publishDrift(tracker, found);
}

function publishDrift(tracker: Tracker, { drift }: ConfigureResult): void {
  tracker.setError(null);
  tracker.setDrift(drift);
}

async function revert(member: Member): Promise<void> {
  await revertChanges(member.tools, member.active.policy);
  await refreshDrift(member);
}

function localCluster(node: string, member: Member, records: StateFiles): LocalCluster {
  const { tools, setupQueue } = member;
  const peerOf = () => member.active.policy.nodes.find((item) => item.node !== node)?.node ?? "";
  return {
    node,
    actions: tools.runner.actions,
    leave: () =>
      setupQueue.run(async () => {
        await writeEvicted(records.evicted, node);
        member.model = null;
        await releaseNode(tools, [records.policy]);
        member.tracker.setError(evictedText(node, member.active.policy));
      }),
    rejoin: () =>
      setupQueue.run(async () => {
        member.model = null;
        await stopCluster(tools);
        await removeCib(tools.paths);
        await writeEvicted(records.evicted, null);
        await applyPolicy(node, member, records);
      }),
    setPeerMember: (isMember) =>
      setupQueue.run(async () => {
        const evicted = isMember ? null : peerOf();
        await writeEvicted(records.evicted, evicted);
        await rewriteCorosync(tools, { ...member.active, evicted });
      }),
  };
}
