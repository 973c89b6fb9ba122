/** The messages about a deployment's progress and result. */
import {
  defineMessages,
  formatList,
  type Message,
  refusalLine,
  render,
  sentence,
} from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";
import { pendingLinksFix } from "@bulkhead/core/mscs";
import type { JobStepRow } from "@bulkhead/db";
import { jobLabel, type LockHolder } from "../jobs/job-kind.ts";
import type { BundleResult } from "../nodes/links/hub.ts";
import type { LeavingDatabase } from "./leaving-databases.ts";
import type { Restoration } from "./rollout-job.ts";

/** A condition that a lane waits for. */
export type Goal = keyof typeof goals;

const goals = {
  connect: "to connect",
  report: "to report",
  accept: "to accept the policy",
  health: "to become healthy",
  links: "to use the new heartbeat networks",
  verdict: "to be checked",
  outside: "to be checked from outside",
};

const undo = "To revert it, undo this deployment.";

const about = (nodes: string[], singular: string, plural: string): string =>
  `${formatList(nodes)} ${nodes.length === 1 ? singular : plural}`;

export const say = defineMessages({
  // A lane's status and result. A result follows the lane's name and a colon.
  starting: () => "Starting.",
  waiting: (names: readonly string[], goal: Goal) => `Waiting for ${formatList(names)} ${goals[goal]}.`,
  "after-colon": (text: string) => text.charAt(0).toLowerCase() + text.slice(1),
  overtaken: ({ of, cluster }: Restoration) =>
    `not deployed, because this change is based on deployment ${shortHash(of)}, which is being rolled back. The rollback also removes this deployment's changes to ${cluster} from the fleet file.`,
  missed: (nodes: string[]) => `an earlier deployment stopped before it reached ${formatList(nodes)}.`,
  "not-connected": (nodes: string[]) =>
    `${formatList(nodes)} did not connect. A new pair starts only when both nodes are online. Connect them and apply again.`,
  superseded: (nodes: string[], by: string) =>
    `superseded by deployment ${shortHash(by)} while waiting for ${formatList(nodes)} to connect.`,
  refused: (responses: BundleResult[]) =>
    `${formatList(responses.map(({ node, refusal }) => `${node} refused its policy (${refusal ? refusalLine(refusal) : "no reason given"})`))}.`,
  late: (nodes: string[], ms: number) =>
    `${formatList(nodes)} did not respond within ${ms / 1000} s. Check the agent's log there, then apply again.`,
  unhealthy: (problems: Message[], ms: number) =>
    `not healthy after ${ms / 1000} s: ${formatList(problems.map(render))}.`,
  "links-pending": (cause: string | undefined, ms: number) =>
    `the groups keep running, but the new heartbeat networks are not in use after ${ms / 1000} s. ${cause}. ${pendingLinksFix}`,
  unconfirmed: (nodes: string[]) =>
    `unconfirmed, because ${formatList(nodes)} did not report the change. Check bulkhead problems, then apply again.`,
  "database-left": ({ service, primary, replica }: LeavingDatabase) =>
    `${primary} has the current data of ${service}, and the copy on ${replica} is older. Both would start read-only. To run the database alone, delete standby.signal in its data directory on ${primary}, set listen_addresses, enable and start PostgreSQL's own service, and run SELECT pg_drop_replication_slot('bulkhead').`,

  // A node's health.
  silent: (node: string) => `${node} is not reporting`,
  "report-outdated": (node: string) => `${node} has not reported since it accepted its policy`,
  "status-problem": (node: string, problem: string) => `${node} ${problem}`,
  "no-report": () => "no report yet",

  // The deployment's progress.
  lane: ({ name, message }: JobStepRow) => `${name}: ${message}`,
  "lane-queued": (lane: string, blocker: LockHolder) => `${lane}: queued behind ${jobLabel(blocker)}.`,
  "rolling-back": (clusters: string[]) => `Rolling back ${formatList(clusters)}.`,
  "awaiting-nodes": (nodes: string[]) => `Waiting for ${nodes.join(", ")} to accept the policy.`,
  "restarting-application": () => "Restarting the application on one drained host at a time.",
  "others-continue": () => "The other clusters continue.",
  next: (nodes: string[]) => `Next: ${nodes.join(", ")}.`,
  checking: () => "Checking the nodes and their services.",

  // Its rollback.
  kept: (isHarmed: boolean) =>
    `The change was kept${isHarmed ? ", because rollback is turned off" : ""}. ${undo}`,
  "attempts-failed": (count: number) => `${count} attempts failed. See the controller's log`,
  "previous-unknown": () => "its previous configuration is unknown",
  "not-rolled-back": (problem: string | null) =>
    `${sentence(`The change could not be rolled back: ${problem}`)} It is still in the fleet file and on the nodes that accepted it. ${undo}`,
  "rolled-back": (id: string) => `Rolled back by deployment ${shortHash(id)}.`,
  "rollback-failed": (id: string) => `The rollback (deployment ${shortHash(id)}) failed and is not retried.`,
  "file-restored": (cluster: string | null) =>
    `The fleet file has the previous configuration of ${cluster} again.`,
  "rollback-running": () => ({
    reason: "Stopping a rollback would leave the faulty change on some nodes.",
    fix: "Wait for it to finish. To keep the change, apply it again with --no-rollback.",
  }),

  // The nodes, once it has finished.
  "has-policy": (nodes: string[]) => `${about(nodes, "has", "have")} the new policy.`,
  "may-apply": (nodes: string[]) =>
    `${about(nodes, "was", "were")} sent the new policy and may still apply it.`,
  "gets-later": (nodes: string[]) =>
    about(
      nodes,
      "was not connected and gets its policy when it connects.",
      "were not connected and get their policies when they connect.",
    ),
  "not-sent": (nodes: string[]) => `${about(nodes, "was", "were")} not sent the new policy.`,
  "not-reached": (nodes: string[]) =>
    `${about(nodes, "was", "were")} not sent anything. Fix the cause and apply again.`,
  "lists-not-sent": (nodes: string[]) =>
    `The wall's new address lists were not sent to ${formatList(nodes)}, where an earlier deployment has stopped or an unknown policy is running. The next deployment to their cluster sends the lists.`,
  unverified: (lanes: string[]) => `Health was not verified for: ${lanes.join(", ")}.`,
  "still-in-file": () =>
    "The change is still in the fleet file, so the next deployment to these clusters includes it. To finish, retry this deployment. To revert the change, undo it.",
});
