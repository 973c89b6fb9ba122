/** A step of a fix that Bulkhead can carry out, with its command and the label of its button. */
import { shellWord } from "../fleet/index.ts";
import type { Permission } from "../people/roles.ts";

/** A null `host` selects all hosts of the cluster. */
export type ClusterFixAction =
  | { kind: "host"; verb: "start" | "resume" | "reload"; cluster: string; host: string | null }
  | { kind: "rule"; verb: "enable"; cluster: string; host: string | null; rule: string; target: string };

export type PairFixAction =
  | { kind: "group"; verb: "online" | "clear"; cluster: string; group: string }
  | {
      kind: "resource";
      verb: "clear" | "recopy" | "promote";
      cluster: string;
      group: string;
      resource: string;
      /** The node to promote. */
      to?: string;
    }
  | { kind: "node"; verb: "resume" | "confirmOff"; cluster: string; node: string }
  | { kind: "pair"; verb: "maintenanceOff" | "revert"; cluster: string };

/** The console opens a page instead of a dialog. `name` is a cluster, a pair, or the ID of a job. */
export type PageFixAction =
  | { kind: "show"; what: "heartbeats" | "pair" | "drift" | "job"; name: string }
  | { kind: "acceptAuditLog" };

export type FixAction =
  | ClusterFixAction
  | PairFixAction
  | PageFixAction
  | { kind: "switch"; cluster: string }
  | { kind: "drill"; target: string }
  | { kind: "updateAgent"; node: string }
  | { kind: "finishMaintenance"; node: string; job: string }
  | { kind: "job"; verb: "resume" | "cancel"; job: string; needs: Permission }
  | { kind: "testContact"; contact: string };

interface FixStep {
  command: string;
  /** An imperative, such as "Bring sql online". */
  label: string;
  needs: Permission;
}

function step(args: readonly string[], label: string, needs: Permission = "operate"): FixStep {
  return { command: `bulkhead ${args.map(shellWord).join(" ")}`, label, needs };
}

export function describeAction(action: FixAction): FixStep {
  switch (action.kind) {
    case "host":
    case "rule":
      return clusterStep(action);
    case "group":
    case "resource":
    case "node":
    case "pair":
      return pairStep(action);
    case "show":
      return pageStep(action);
    case "acceptAuditLog":
      return step(["audit", "accept", "--reason", "TEXT"], "Review and accept the log", "readLog");
    case "switch":
      return step(["wlbs", "switch", action.cluster], "Take over from keepalived", "deploy");
    case "drill":
      return step(["drill", action.target], `Start a drill on ${action.target}`);
    case "updateAgent":
      return step(["nodes", "update", action.node], `Update the agent on ${action.node}`, "enrol");
    case "finishMaintenance":
      return step(["maintain", action.node, "--done"], `Return ${action.node} to service`);
    case "job": {
      const label = action.verb === "resume" ? "Resume the job" : "Cancel the job";
      return step(["jobs", action.verb, action.job.slice(0, 8)], label, action.needs);
    }
    case "testContact":
      return step(["alerts", "test", action.contact], `Send a test to ${action.contact}`, "sendAlerts");
  }
}

const hostLabels = { start: "Start", resume: "Resume", reload: "Reload the policy of" };

function clusterStep(action: ClusterFixAction): FixStep {
  const { verb, cluster, host } = action;
  const args = ["wlbs", verb, host === null ? cluster : `${cluster}:${host}`];
  return action.kind === "rule"
    ? step([...args, action.target], `Enable ${action.rule}${host === null ? "" : ` on ${host}`}`)
    : step(args, `${hostLabels[action.verb]} ${host ?? "all hosts"}`);
}

function pairStep(action: PairFixAction): FixStep {
  const [target, name] = targetOf(action);
  const to = action.kind === "resource" && action.to ? ["--to", action.to] : [];
  switch (action.verb) {
    case "online":
      return step(["mscs", "online", target], `Bring ${name} online`);
    case "clear":
      return step(["mscs", "clear", target], `Clear the failures of ${name}`);
    case "recopy":
      return step(["mscs", "recopy", target], `Copy the replica of ${name} again`);
    case "promote":
      return step(["mscs", "promote", target, ...to], `Promote ${to[1] ?? "a replica"} by force`);
    case "resume":
      return step(["mscs", "resume", target], `Resume ${name}`);
    case "confirmOff":
      // The fix states the condition that `--yes` confirms.
      return step(["mscs", "confirm-off", target, "--yes"], `Confirm that ${name} is off`);
    case "maintenanceOff":
      return step(["mscs", "maintenance", target, "off"], "Exit maintenance mode");
    case "revert":
      return step(["mscs", "revert", target], `Revert ${name}`);
  }
}

/** The target as the command line takes it, and its short name. */
function targetOf(action: PairFixAction): [string, string] {
  const { cluster } = action;
  if (action.kind === "pair") return [cluster, cluster];
  if (action.kind === "resource") return [`${cluster}:${action.group}/${action.resource}`, action.resource];
  const name = action.kind === "group" ? action.group : action.node;
  return [`${cluster}:${name}`, name];
}

function pageStep({ what, name }: FixAction & { kind: "show" }): FixStep {
  switch (what) {
    case "heartbeats":
      return step(["wlbs", "heartbeats", name], "View the heartbeats", "see");
    case "pair":
      return step(["mscs", "show", name], `View the groups of ${name}`, "see");
    case "drift":
      return step(["mscs", "drift", name], "View the differences", "see");
    case "job":
      return step(["jobs", "show", name.slice(0, 8)], "View the job", "see");
  }
}
