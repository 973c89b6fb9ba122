/** A step of a fix that Bulkhead can carry out, with its command and the label of its button. */
import { type MachineRole, serviceId, shellWord } from "../fleet/index.ts";
import type { Permission } from "../people/roles.ts";

/** Stands for `deploy` on the whole fleet: only admins have this permission, and never with a limit. */
export const deployFleetWide: Permission = "enrol";

/** A null `host` selects all hosts of the cluster. */
export type ClusterFixAction =
  | { kind: "host"; verb: "start" | "resume" | "reload"; cluster: string; host: string | null }
  | { kind: "rule"; verb: "enable"; cluster: string; host: string | null; rule: string; target: string };

export type PairFixAction =
  | { kind: "group"; verb: "online" | "offline" | "move" | "clear"; cluster: string; group: string }
  | {
      kind: "resource";
      verb: "clear" | "restart" | "recopy" | "promote";
      cluster: string;
      group: string;
      resource: string;
      /** The node to promote. */
      to?: string;
    }
  | { kind: "node"; verb: "resume" | "confirmOff"; cluster: string; node: string }
  | { kind: "pair"; verb: "maintenanceOff" | "revert"; cluster: string };

/** `setUp` is the first `backup`. */
interface DatabaseFixAction {
  kind: "database";
  verb: keyof typeof databaseSteps;
  cluster: string;
  group: string;
}

const databaseSteps = {
  setUp: ["database backup", "Set up backups of %", "deploy"],
  backUp: ["database backup", "Back up %", "operate"],
  testRestore: ["database test-restore", "Test the backup of %", "operate"],
  restart: ["restart", "Restart %", "operate"],
  enableChecksums: ["database checksums", "Enable checksums for %", "operate"],
  follow: ["database follow", "Copy the source of % again", "deploy"],
  cutOver: ["database cutover", "Cut % over", "deploy"],
} as const;

/** The command, the label and the permission of each page. `%` is its name. */
export const fixPages = {
  heartbeats: ["wlbs heartbeats %", "View the heartbeats", "see"],
  pair: ["mscs show %", "View the groups of %", "see"],
  drift: ["mscs drift %", "View the differences", "see"],
  job: ["jobs show %", "View the job", "see"],
  service: ["status %", "View %", "see"],
  activity: ["database activity %", "View the sessions of %", "see"],
  problems: ["problems", "View the problems", "see"],
  contacts: ["alerts", "Add a contact point", "sendAlerts"],
  logs: ["nodes logs %", "View the logs of %", "operate"],
  maintenance: ["maintain %", "Maintain %", "operate"],
  release: ["release %", "Release to %", "release"],
  adoption: ["mscs adopt %", "Adopt the pair of %", deployFleetWide],
} as const;

/** The console opens a page instead of a dialog. `name` is the argument of the page's command. */
type PageFixAction = { kind: "show"; what: keyof typeof fixPages; name: string } | { kind: "acceptAuditLog" };

export type FixAction =
  | ClusterFixAction
  | PairFixAction
  | PageFixAction
  /** A null `host` selects the hosts on which the unit fails. */
  | { kind: "restartUnit"; cluster: string; unit: string; host: string | null }
  | { kind: "unitLog"; node: string; unit: string }
  /** Sets `unit` on these port rules. */
  | { kind: "addUnit"; cluster: string; rules: string[]; unit: string }
  | { kind: "restartApplication"; cluster: string }
  | { kind: "switch"; cluster: string }
  | { kind: "drill"; target: string }
  | DatabaseFixAction
  | { kind: "updateAgent"; node: string }
  | { kind: "replaceMachine"; node: string; role: MachineRole }
  | { kind: "finishMaintenance"; node: string; job: string }
  | { kind: "job"; verb: "resume" | "cancel"; job: string; needs: Permission }
  | { kind: "testContact"; contact: string }
  | { kind: "setSecret"; cluster: string; name: string };

interface FixStep {
  command: string;
  /** An imperative, such as "Bring data/sql online". */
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
    case "restartUnit":
    case "unitLog":
    case "addUnit":
      return unitStep(action);
    case "restartApplication":
      return step(["restart", action.cluster], `Restart the application of ${action.cluster}`);
    case "acceptAuditLog":
      return step(["audit", "accept", "--reason", "TEXT"], "Review and accept the log", "readLog");
    case "switch":
      return step(["wlbs", "switch", action.cluster], "Switch from keepalived", deployFleetWide);
    case "drill":
      return step(["drill", action.target], `Start a drill on ${action.target}`);
    case "database": {
      const [command, label, needs] = databaseSteps[action.verb];
      const id = serviceId(action.cluster, action.group);
      return step([...command.split(" "), id], label.replace("%", id), needs);
    }
    case "updateAgent":
      return step(["nodes", "update", action.node], `Update the agent on ${action.node}`, "enrol");
    case "replaceMachine":
      return step(
        ["nodes", "replace", action.node, "--role", action.role],
        `Replace ${action.node}`,
        "enrol",
      );
    case "finishMaintenance":
      return step(["maintain", action.node, "--done"], `Return ${action.node} to service`);
    case "job": {
      const label = action.verb === "resume" ? "Resume the job" : "Cancel the job";
      return step(["jobs", action.verb, action.job.slice(0, 8)], label, action.needs);
    }
    case "testContact":
      return step(["alerts", "test", action.contact], `Send a test to ${action.contact}`, "sendAlerts");
    case "setSecret":
      return step(
        ["secrets", "set", action.name, "--cluster", action.cluster],
        `Set secret ${action.name}`,
        "deploy",
      );
  }
}

/** Both tiers' command tables are above this folder, so a test of the console checks that these titles match theirs. */
const hostTitles = { start: "Start", resume: "Resume", reload: "Reload policy of" };
const pairTitles = {
  online: "Bring % online",
  offline: "Take % offline",
  move: "Move %",
  clear: "Clear the failures of %",
  restart: "Restart %",
  recopy: "Copy the replica of % again",
  promote: "Promote a replica of % by force",
  resume: "Resume %",
  confirmOff: "Confirm that % is off",
  revert: "Revert %",
};

function clusterStep(action: ClusterFixAction): FixStep {
  const { verb, cluster, host } = action;
  const args = ["wlbs", verb, host === null ? cluster : `${cluster}:${host}`];
  return action.kind === "rule"
    ? step(
        [...args, action.target],
        `Enable ${serviceId(cluster, action.rule)}${host === null ? "" : ` on ${host}`}`,
      )
    : step(args, `${hostTitles[action.verb]} ${host ?? "all hosts"}`);
}

function unitStep(action: Extract<FixAction, { unit: string }>): FixStep {
  const { unit } = action;
  if (action.kind === "unitLog") return step(["nodes", "logs", action.node, "--unit", unit], "View the log");
  if (action.kind === "addUnit")
    return step(
      ["wlbs", "set-unit", action.cluster, unit, ...action.rules],
      `Add ${unit} to the fleet file`,
      "deploy",
    );
  const { host, cluster } = action;
  return step(["restart", host ?? cluster, unit], `Restart ${unit}${host === null ? "" : ` on ${host}`}`);
}

function pairStep(action: PairFixAction): FixStep {
  const { verb, cluster } = action;
  if (verb === "maintenanceOff")
    return step(["mscs", "maintenance", cluster, "off"], "Exit maintenance mode");
  const command = verb === "confirmOff" ? "confirm-off" : verb;
  const name = objectNameOf(action);
  const args = ["mscs", command, action.kind === "pair" ? cluster : `${cluster}:${name}`];
  if (action.kind === "resource" && action.to)
    return step([...args, "--to", action.to], `Promote ${action.to} by force`);
  // The fix states the condition that `--yes` confirms.
  return step(
    verb === "confirmOff" ? [...args, "--yes"] : args,
    pairTitles[verb].replace(
      "%",
      action.kind === "group" ? serviceId(cluster, name) : name.replace(/.*\//, ""),
    ),
  );
}

/** The name of the action's target in a command to its pair. */
export function objectNameOf(action: PairFixAction): string {
  if (action.kind === "resource") return `${action.group}/${action.resource}`;
  return action.kind === "pair" ? action.cluster : action.kind === "group" ? action.group : action.node;
}

function pageStep({ what, name }: FixAction & { kind: "show" }): FixStep {
  const [command, label, needs] = fixPages[what];
  const argument = what === "job" ? name.slice(0, 8) : name;
  const args = command.split(" ").map((word) => (word === "%" ? argument : word));
  return step(args, label.replace("%", name), needs);
}
