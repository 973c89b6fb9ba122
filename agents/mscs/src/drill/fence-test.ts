/** Fences the other node for a drill, through Pacemaker, as a real failure would. */

import { errorText } from "@bulkhead/core/fleet";
import {
  type ClusterView,
  drainProgress,
  type FenceReport,
  fenceAgentError,
  fenceOrder,
  fenceTimeoutS,
  peerOf,
} from "@bulkhead/core/mscs";
import { secretMasker } from "@bulkhead/core/secrets";
import { withFleetNames } from "@bulkhead/pacemaker";
import type { CommandResult } from "@bulkhead/protocol";
import { execute } from "@bulkhead/runtime";
import type { Member } from "../member.ts";

const withState = (state: FenceReport["state"]): FenceReport => ({ state, failedDevices: [], error: "" });

const latest = new WeakMap<Member, { id: string; report: FenceReport }>();

/** Without `target`, it only reports. An `id` is fenced at most once. */
export async function handleFence(
  member: Member,
  { id = "", target, isServing }: Record<string, string>,
): Promise<CommandResult> {
  const view = target === undefined ? null : await member.tracker.refresh();
  const known = latest.get(member);
  if (known?.id === id) return { code: "ok", message: "", data: known.report };
  if (target === undefined || view === null) return { code: "ok", message: "", data: withState("absent") };
  const obstacle = obstacleTo(member, view, { target, isServing: isServing === "true" });
  if (obstacle !== null)
    return { code: "refused", message: `${target} was not fenced, because ${obstacle}.` };
  member.tools.log.warn({ target, id }, "fencing the other node for a drill");
  const test = { id, report: withState("running") };
  latest.set(member, test);
  const mask = secretMasker(Object.values(member.active.secrets.named ?? {}));
  void fence(member, target).then((report) => {
    test.report = { ...report, error: mask(String(report.error)) };
  });
  return { code: "ok", message: "", data: test.report };
}

/** The controller has checked this too, but its view is older. */
function obstacleTo(
  { node, active }: Member,
  view: ClusterView,
  { target, isServing }: { target: string; isServing: boolean },
): string | null {
  const stateOf = (name: string): string | undefined => view.nodes.find((each) => each.name === name)?.state;
  if (target !== peerOf(active.policy, node)) return "it is not the other node of this pair";
  if (stateOf(node) !== "up" || view.isMaintenance || view.witness.votes !== true)
    return `${node} could not run the groups alone`;
  const isEmpty = stateOf(target) === "paused" && drainProgress(view, target).state === "done";
  return isServing || isEmpty ? null : "it is not drained";
}

/** Never rejects. */
async function fence({ node, active: { policy }, tools }: Member, target: string): Promise<FenceReport> {
  const startedAt = tools.clock.nowMs();
  const inPair = withFleetNames(execute, () => ({ node, policy }));
  const run = (program: string, args: string[], timeoutMs = 15_000) =>
    inPair(program, args, { timeoutMs }).catch((error: unknown) => ({
      code: null,
      stdout: "",
      stderr: errorText(error),
    }));
  const timeoutS = fenceTimeoutS(policy);
  const limitMs = (fenceOrder(policy.fencing, target).length + 1) * timeoutS * 2_000;
  const { code, stderr } = await run(
    "stonith_admin",
    ["--reboot", target, "--timeout", String(timeoutS)],
    limitMs,
  );
  // Pacemaker's history names neither the device nor its error.
  const since = `--since=@${Math.floor(startedAt / 1000)}`;
  const log = await run("journalctl", [
    "--identifier=pacemaker-fenced",
    "--output=cat",
    "--lines=500",
    since,
  ]);
  const { failedDevices, error } = deviceFailures(log.stdout);
  if (code === 0) return { state: "done", failedDevices, error };
  // The controller keeps the result. A failure in the history would mark the device as broken, and so block the next test.
  await run("stonith_admin", ["--cleanup", "--history", target]);
  return { state: "failed", failedDevices, error: error || fenceAgentError(stderr) };
}

/** Reads the log of pacemaker-fenced. */
export function deviceFailures(log: string): Omit<FenceReport, "state"> {
  const results = log.matchAll(
    /Operation '(?:reboot|off)'.* targeting \S+ using (\S+) (?:returned [^0]|could not be executed)/g,
  );
  const failedDevices = [...new Set([...results].map(([, device = ""]) => device))];
  const output = [...log.matchAll(/\] (?:stderr:|error output) \[ (.*) \]$/gm)].map(([, line]) => line);
  return { failedDevices, error: failedDevices.length === 0 ? "" : fenceAgentError(output.join("\n")) };
}
