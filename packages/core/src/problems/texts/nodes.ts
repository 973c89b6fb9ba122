/** The texts of the problems that any node can have. */
import { fixWith } from "../../fixes/fix.ts";
import { formatList, type LowDisk, type Refusal } from "../../fleet/index.ts";
import { plural } from "../../format/format.ts";
import type { OfNode, ProblemText } from "./text.ts";

export function connectionFix(node: string): string {
  return `Check the power and network of ${node}, then its agent: systemctl status bulkhead-agent.`;
}

export const notReporting = ({ node }: OfNode): ProblemText => ({
  message: `${node} is not reporting to the controller.`,
  fix: connectionFix(node),
});

function versionText({
  node,
  cluster,
  wanted,
  version,
  unfinished,
}: OfNode &
  Record<"cluster" | "wanted", string> &
  Record<"version" | "unfinished", string | null>): ProblemText {
  const recorded = version === null ? "no recorded version" : `version ${version}`;
  const state = unfinished === null ? recorded : `an unfinished installation of ${unfinished}`;
  return {
    message: `${node} has ${state}. The version of ${cluster} is ${wanted}.`,
    ...fixWith`To catch up, ${{ kind: "show", what: "release", name: cluster }}.`,
  };
}

/** Without `node`, the disk is the controller's. */
export function lowDiskText({
  node,
  path,
  lacks,
  usedPercent,
  isFull,
}: LowDisk & { node: string | undefined }): { message: string; fix: string } {
  const state =
    lacks === "inodes"
      ? `has used ${usedPercent} % of its inodes`
      : isFull
        ? "has no space left"
        : `is ${usedPercent} % full`;
  return {
    message: `The disk of ${path} on ${node ?? "the controller"} ${state}.`,
    fix: `Free some ${lacks}, or grow the file system. To see what uses it, run du -xhd2${lacks === "inodes" ? " --inodes" : ""} in that directory.`,
  };
}

export type OldServer =
  { unit: string; services: string[] } | { cluster: string; group: string; resource: string };

function oldCodeText(
  args: OfNode &
    ({ error: string } | { server: OldServer; files: readonly { program: string; file: string }[] }),
): ProblemText {
  const { node } = args;
  if ("error" in args)
    return {
      message: `Servers on ${node} may run old code: its agent cannot check that.`,
      evidence: [args.error],
      fix: `Check that "systemd-run --wait true" works on ${node}.`,
    };
  const { server, files } = args;
  const title =
    "unit" in server
      ? `${server.unit}, the server of ${formatList(server.services)},`
      : `${server.group}/${server.resource}`;
  return {
    message: `${title} runs old code on ${node}: its program or a library was replaced after it started.`,
    evidence: [...new Set(files.map(({ program, file }) => `${program} uses the old ${file}`))],
    ...("unit" in server
      ? { fix: `Restart it. To move its clients away first, drain ${node}.` }
      : fixWith`When a short interruption is acceptable, ${{ kind: "resource", verb: "restart", ...server }}.`),
  };
}

type Halt = OfNode & { job: string; isMaintenance: boolean; stepMessage: string | null };

const haltText = (what: string, { node, job, stepMessage }: Halt): ProblemText => ({
  message: `${what} at ${node}. ${stepMessage}`,
  ...fixWith`For details and the way forward, ${{ kind: "show", what: "job", name: job }}.`,
});

const violation = ({ message, cure, reason }: Refusal): ProblemText => ({
  message: `${message}.`,
  fix: cure,
  evidence: [reason],
});

export const nodeTexts = {
  "wall-same-machine": violation,
  "wall-both-services": violation,
  "wall-address-is-vip": violation,
  "wall-address-taken": violation,
  "duplicate-machine": violation,
  "policy-refused": ({ node, refusal }: OfNode & { refusal: Refusal }) => ({
    ...violation(refusal),
    message: `${node} refused its policy (${refusal.rule}): ${refusal.message}.`,
  }),
  "policy-unknown": ({ node, generation }: OfNode & { generation: number }) => ({
    message: `${node} runs policy ${generation}, which this controller does not know.`,
    fix: "If the database was restored from a backup, or another controller has deployed, deploy the fleet file that you want to keep.",
  }),
  "policy-pending": ({ place, nodes }: { place: string; nodes: readonly string[] }) => ({
    message: `${nodes.length === 1 ? `${nodes[0]} is` : `${plural(nodes.length, "node")} of ${place} are`} waiting for a new policy.`,
  }),
  "node-not-reporting": notReporting,
  "agent-unsupported": ({ node, version }: OfNode & { version: string }) => ({
    message: `The controller refuses the agent on ${node}, because version ${version} is older than 0.6.0.`,
    fix: `Run the install command on ${node} again: curl -fsSL CONTROLLER_URL/install.sh | sudo sh. It needs no token, and services keep running. In a pair, do so on both nodes before you move a group.`,
  }),
  "node-uninstalled": ({ node, cluster }: OfNode & { cluster: string | null }) => ({
    message: `The agent on ${node} was uninstalled.`,
    fix:
      cluster === null
        ? `If you no longer need ${node}, revoke it under Machines.`
        : `Remove ${node} from ${cluster} in the fleet file, or install the agent again.`,
  }),
  "node-not-connected": ({ node }: OfNode) => ({
    message: `${node} is enrolled but has not connected yet.`,
    fix: connectionFix(node),
  }),
  "disk-nearly-full": lowDiskText,
  "disk-stalled": ({ node, path }: OfNode & { path: string }) => ({
    message: `The disk of ${path} on ${node} does not complete writes.`,
    fix: "Check its storage, and look for errors with journalctl -k. If a backup has left it frozen, run fsfreeze --unfreeze on it.",
  }),
  "server-outdated": oldCodeText,
  "patch-halted": (halt: Halt & { isRelease?: boolean; isRestart?: boolean }) =>
    haltText(
      halt.isMaintenance
        ? "Maintenance halted"
        : `The ${halt.isRelease ? "release" : halt.isRestart ? "restart" : "patch run"} halted`,
      halt,
    ),
  "settings-differ": ({ node, cluster }: OfNode & { cluster: string }) => ({
    message: `The application on ${node} has not restarted with the settings of ${cluster}.`,
    ...fixWith`${{ kind: "restartApplication", cluster }}.`,
  }),
  "version-differs": versionText,
  "drill-failed": (halt: Halt) => haltText("The drill failed", halt),
  "maintenance-overdue": ({ node, job, by, until }: OfNode & Record<"job" | "by" | "until", string>) => ({
    message: `${node} is still in maintenance, which ${by} planned until ${until}.`,
    ...fixWith`When the work is done, ${{ kind: "finishMaintenance", node, job }}.`,
  }),
};
