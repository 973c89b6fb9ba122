/** The color of a problem, and the page where it can be investigated. */
import type { Problem, ProblemCode } from "@bulkhead/core/problems";
import type { StateRole } from "@bulkhead/ui/state.tsx";
import {
  auditIntegrityPath,
  type MscsView,
  mscsViewPath,
  nodePath,
  patchPath,
  servicePath,
  settingsPath,
  wlbsPath,
} from "../paths.ts";

/** These mean that the state is unknown, which is neither failed nor healthy. */
const unknownStates: readonly ProblemCode[] = [
  "service-unknown",
  "service-unchecked",
  "host-not-reporting",
  "host-waiting",
  "node-not-reporting",
  "node-not-connected",
  "pair-not-reporting",
  "member-not-reporting",
  "pacemaker-not-responding",
  "node-unclean",
  "protection-unverified",
];

const inProgress: readonly ProblemCode[] = [
  "host-converging",
  "host-draining",
  "rule-draining",
  "rule-missing",
  "probe-pending",
  "policy-pending",
  "group-pending",
];

export function problemRole({ code, severity, isPlanned }: Problem): StateRole {
  if (isPlanned) return "off";
  if (unknownStates.includes(code)) return "unknown";
  if (inProgress.includes(code)) return "active";
  if (severity === "note") return "off";
  return severity === "error" ? "bad" : "warn";
}

const pairViews: Partial<Record<ProblemCode, MscsView>> = {
  "not-protected": "quorum",
  "protection-unverified": "quorum",
  "no-quorum": "quorum",
  "quorum-forced": "quorum",
  "node-unclean": "quorum",
  "fence-failed": "quorum",
  "node-paused": "nodes",
  "member-not-reporting": "nodes",
  "clock-wrong": "nodes",
  "network-down": "networks",
  "links-pending": "networks",
  "cib-copies-differ": "setup",
  "config-drift": "setup",
};

const shownWithNode: readonly ProblemCode[] = [
  "duplicate-machine",
  "disk-nearly-full",
  "policy-refused",
  "policy-unknown",
  "policy-pending",
];

export function problemLink(problem: Problem): { href: string; label: string } {
  const { code, key, place, subject } = problem;
  const [node] = problem.nodes;
  // The page of a patch run can show any job.
  if (code === "job-held") return { href: patchPath(key.replace("job ", "")), label: "Open job" };
  if (node !== undefined && (place.kind === "wall" || place.kind === "node" || shownWithNode.includes(code)))
    return { href: nodePath(node), label: `Open ${node}` };
  const service = (subject?.kind === "rule" || subject?.kind === "group") && `${place.name}/${subject.name}`;
  if (service) return { href: servicePath(service), label: `Open ${service}` };
  const label = `Open ${place.name}`;
  switch (place.kind) {
    case "wlbs":
      return { href: wlbsPath(place.name), label };
    case "mscs":
      return { href: mscsViewPath(place.name, pairViews[code] ?? "groups"), label };
    case "audit":
      return { href: auditIntegrityPath, label: "Open audit log" };
    default:
      return code === "contact-failing"
        ? { href: settingsPath("contacts"), label: "Open contact points" }
        : { href: settingsPath("controller"), label: "Open settings" };
  }
}
