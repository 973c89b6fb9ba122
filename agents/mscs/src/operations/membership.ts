/**
 * Plans for evicting and rebuilding a node. Both agents receive the command and do their own part: the target
 * node leaves or rejoins, and the other node waits for that and then updates the membership. The nodes are
 * disconnected in between, so neither can do the other's part.
 */
import { type ClusterView, type CommandProgress, drainProgress } from "@bulkhead/core/mscs";
import type { PacemakerActions } from "@bulkhead/pacemaker";
import type { Membership, OperationPlan, OperationStep } from "./plan.ts";

/** Controls the local Pacemaker and Corosync, and this node's record of the pair's members. */
export interface LocalCluster {
  /** This node. */
  node: string;
  actions: PacemakerActions;
  /**
   * Stops Pacemaker and Corosync and removes their files. The node stays out of the pair until it is rebuilt.
   */
  leave(): Promise<void>;
  /** Stops Pacemaker and Corosync, discards the CIB, and rejoins the peer as a new member. */
  rejoin(): Promise<void>;
  /** Adds the peer to Corosync's node list, or removes it. */
  setPeerMember(isMember: boolean): Promise<void>;
}

export function createMembership(cluster: LocalCluster): Membership {
  return {
    evict: (node) => ({ steps: node === cluster.node ? leaveSteps(cluster) : evictSteps(cluster, node) }),
    rebuild: (node) => (node === cluster.node ? rejoinPlan(cluster) : readmitPlan(cluster, node)),
  };
}

function leaveSteps(cluster: LocalCluster): OperationStep[] {
  return [
    drainStep(cluster, cluster.node),
    {
      text: "Stopping Pacemaker and Corosync on this node and removing their files",
      begin: () => cluster.leave(),
      done: `${cluster.node} has left the pair`,
    },
  ];
}

function evictSteps(cluster: LocalCluster, node: string): OperationStep[] {
  return [
    drainStep(cluster, node),
    waitForLeaveStep(node),
    {
      text: `Removing ${node} from the pair`,
      begin: () => cluster.setPeerMember(false),
      progress: removalProgress(cluster, node),
    },
  ];
}

/**
 * The node must be absent for this many consecutive polls, because Pacemaker re-adds it once when Corosync's
 * node list changes.
 */
const requiredAbsentPolls = 10;

function removalProgress(cluster: LocalCluster, node: string): NonNullable<OperationStep["progress"]> {
  let absent = 0;
  return async (view) => {
    if (view.engineBlind !== null) return { state: "waiting", message: view.engineBlind };
    const exists = view.nodes.some((item) => item.name === node);
    absent = exists ? 0 : absent + 1;
    if (exists) await cluster.actions.removeNode(node);
    return absent >= requiredAbsentPolls
      ? { state: "done", message: `${node} was removed from the pair` }
      : { state: "waiting", message: `Pacemaker is removing ${node}` };
  };
}

function rejoinPlan(cluster: LocalCluster): OperationPlan {
  return {
    steps: [
      drainStep(cluster, cluster.node),
      {
        text: "Setting up Pacemaker and Corosync on this node again",
        begin: () => cluster.rejoin(),
        progress: (view) => upProgress(view, cluster.node),
      },
    ],
    cleanup: () => cluster.actions.resume(cluster.node),
  };
}

/** An evicted node is already down. A node that is still a member leaves first. */
function readmitPlan(cluster: LocalCluster, node: string): OperationPlan {
  return {
    steps: [
      waitForLeaveStep(node),
      {
        text: `Adding ${node} back to the pair`,
        begin: () => cluster.setPeerMember(true),
      },
      {
        text: `Waiting for ${node} to set up Pacemaker and Corosync again`,
        begin: () => Promise.resolve(),
        progress: (view) => upProgress(view, node),
      },
    ],
    cleanup: () => cluster.actions.resume(node),
  };
}

/** A node where Pacemaker is down has no groups to move. */
function drainStep(cluster: LocalCluster, node: string): OperationStep {
  return {
    text: `Moving groups off ${node}`,
    begin: () => cluster.actions.drain(node).catch(() => undefined),
    progress: (view) => (view.engineBlind === null ? drainProgress(view, node) : nothingToDrain(node)),
  };
}

function nothingToDrain(node: string): CommandProgress<string> {
  return { state: "done", message: `Pacemaker is not running on ${node}` };
}

function waitForLeaveStep(node: string): OperationStep {
  return {
    text: `Waiting for ${node} to leave`,
    begin: () => Promise.resolve(),
    progress(view) {
      const state = view.nodes.find((item) => item.name === node)?.state ?? "down";
      if (state === "down") return { state: "done", message: `${node} has left` };
      return {
        state: "waiting",
        message: `${node} is ${state}; its agent is stopping Pacemaker. If that fails, run the command on ${node} itself or power it off`,
      };
    },
  };
}

function upProgress(view: ClusterView, node: string): CommandProgress<string> {
  const state = view.nodes.find((item) => item.name === node)?.state ?? "unknown";
  if (view.engineBlind === null && (state === "up" || state === "paused"))
    return { state: "done", message: `${node} is a member of the pair again` };
  return { state: "waiting", message: view.engineBlind ?? `${node} is ${state}` };
}
