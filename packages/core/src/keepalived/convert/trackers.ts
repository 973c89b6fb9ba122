/** Converts what a VRRP instance tracks (scripts, processes and interfaces) to probes. */
import {
  entriesOf,
  findAll,
  findLast,
  numberOf,
  optionOf,
  type Statement,
  settingOf,
} from "../parser/statements.ts";
import { readScript } from "./commands.ts";
import { hasNotifyScripts } from "./hooks.ts";
import { accountOf, type HostConfig } from "./host-configs.ts";
import { blocksOf, byHost, type Instance, type Unit } from "./instances.ts";
import { serverProbes } from "./lvs-checks.ts";
import { type Candidate, mergeHosts } from "./per-host.ts";
import { type Probe, probeFields, type Setting, scriptCheck, timingOf, watchesKeepalived } from "./probes.ts";
import type { Report } from "./report.ts";
import { maskArguments } from "./secrets.ts";
import type { Written } from "./types.ts";
import { reportWeights } from "./weights.ts";

interface Tracker extends Candidate<Probe> {
  /** 0 means that a failure takes the host out of service. Otherwise it changes the host's priority. */
  weight: number;
  definition?: Statement;
}

export const probesMax = 8;

/** Returns the probe fields of the unit's rule, and the `vrrp_script` and `vrrp_track_process` blocks that they come from. */
export function trackerProbes(unit: Unit, report: Report): { fields: Written; definitions: Statement[] } {
  const hosts = byHost(unit);
  const perHost = hosts.map((instances) => trackersOf(instances, report));
  const { kept, values } = mergeHosts(perHost, probesMax, report);
  const isStrict = kept.every(({ weight }) => weight === 0);
  const isKept = new Set(kept);
  reportWeights(
    hosts.flatMap(([instance], at) =>
      instance ? { instance, checks: perHost[at]?.filter((each) => isKept.has(each)) ?? [] } : [],
    ),
    report,
  );
  return {
    fields: probeFields(
      hasNotifyScripts(unit) ? values.map((probe) => withHookState(probe, kept)) : values,
      isStrict ? "stop" : "serve",
    ),
    definitions: kept.flatMap(({ definition }) => definition ?? []),
  };
}

/** A failed check with a weight only lowers keepalived's priority, so its scripts see BACKUP instead of FAULT. */
function withHookState(probe: Probe, trackers: readonly Tracker[]): Probe {
  const isWeighted = trackers.every(
    ({ value, weight }) => weight !== 0 || JSON.stringify(value) !== JSON.stringify(probe),
  );
  return isWeighted ? { ...probe, fields: { ...probe.fields, hookState: "standby" } } : probe;
}

function trackersOf(instances: readonly Instance[], report: Report): Tracker[] {
  const config = instances[0]?.config;
  if (config === undefined) return [];
  const served = instances.flatMap(({ vips }) => vips.map((vip) => vip.interface));
  return blocksOf(instances).flatMap((block) => {
    const instance = instances.find(({ statement }) => statement === block);
    const isUnweighted =
      instance?.syncGroup !== undefined &&
      !findLast(instance.syncGroup, "sync_group_tracking_weight", "global_tracking");
    const tracked = (list: string, keyword: string) =>
      entriesOf(block, list).flatMap((entry) =>
        definedTracker(entry, { config, block, keyword, isUnweighted }, report),
      );
    return [
      ...(instance?.ownServers ?? []).flatMap((server) =>
        serverProbes({ ...server, config, rulePort: null }, report).map((probe) => ({
          ...probe,
          key: `${server.port} ${probe.key}`,
          weight: 0,
        })),
      ),
      ...tracked("track_script", "vrrp_script"),
      ...tracked("track_process", "vrrp_track_process"),
      ...entriesOf(block, "track_interface")
        .flatMap((entry) => interfaceTracker(entry, served, report))
        .map((tracker) => (isUnweighted ? { ...tracker, weight: 0 } : tracker)),
    ];
  });
}

interface Place {
  config: HostConfig;
  /** The instance or sync group. */
  block: Statement;
  /** The keyword of the tracker's definition. */
  keyword: string;
  isUnweighted: boolean;
}

function definedTracker(
  entry: Statement,
  { config, block, keyword, isUnweighted }: Place,
  report: Report,
): Tracker[] {
  const leaveOut = (why: string): Tracker[] => {
    report.drop(entry, why);
    report.warn(entry, `This check is left out. ${why}`);
    return [];
  };
  const definition = findAll(config.root, keyword).find(({ values }) => values[0] === entry.keyword);
  if (definition === undefined) return leaveOut(`There is no ${keyword} with this name.`);
  if (config.statements.indexOf(definition) > config.statements.indexOf(block))
    return leaveOut(`keepalived ignores it too, because its ${keyword} comes later in the file.`);
  const weight = Number(optionOf(entry, "weight") ?? numberOf(definition, "weight")) || 0;
  if (weight !== 0 && isUnweighted && keyword === "vrrp_script")
    return leaveOut(
      "keepalived ignores it too, because the instance is in a sync group and the script has a weight.",
    );
  const options = [...(findLast(definition, "weight")?.values ?? []), ...entry.values];
  if (
    (options.includes("reverse") && !options.includes("noreverse")) ||
    numberOf(definition, "quorum_max") === 0
  )
    return leaveOut("A probe cannot be reversed. Use a script that exits with 0 when the host can serve.");
  const probe =
    keyword === "vrrp_script" ? scriptProbe(definition, config, report) : processProbe(definition, report);
  if (probe === null) return leaveOut(`Its ${keyword} has no command that can run.`);
  if (watchesKeepalived(probe))
    return leaveOut(
      "It looks for keepalived itself, so it would always fail after the switch. Add a probe for your service instead.",
    );
  report.taken(definition);
  report.taken(
    findLast(definition, "weight"),
    "Decides what happens if the probe fails on all hosts (whenAllFail).",
  );
  return [
    {
      key: `${keyword} ${entry.keyword}`,
      action: probe.fields,
      value: probe,
      statement: entry,
      weight,
      definition,
    },
  ];
}

function scriptProbe(definition: Statement, config: HostConfig, report: Report): Probe | null {
  const script = readScript(findLast(definition, "script"), report);
  if (script === null) return null;
  if (script.rest.length > 0)
    report.differs(
      script.statement,
      "The arguments are left out. keepalived ignores them too, because they are outside the quotes.",
    );
  const user = findLast(definition, "user");
  const check = scriptCheck(
    script,
    { config, account: accountOf(config, user?.values), stem: definition.values[0] ?? "" },
    report,
  );
  if (check === null) return null;
  report.taken(user);
  const setting = (keyword: string, usual: number): Setting => [
    numberOf(definition, keyword) || usual,
    findLast(definition, keyword),
  ];
  const period = setting("interval", 1);
  // A script may take its whole interval. The other probes are quick, and keep their own default.
  const timeout = setting("timeout", check.kind === "script" ? period[0] : 1);
  return {
    ...check,
    timing: timingOf({ period, timeout, rise: setting("rise", 1), fall: setting("fall", 1) }, report),
  };
}

function processProbe(definition: Statement, report: Report): Probe | null {
  const statement = findLast(definition, "process");
  const [name = "", ...args] = statement?.values.join(" ").split(" ") ?? [];
  if (!/^[ -~]{1,255}$/.test(name)) return null;
  for (const delay of findAll(definition, "delay", "fork_delay", "terminate_delay"))
    report.warnDiffers(
      delay,
      "The state changes after two equal results, one second apart. To wait longer, set rise and fall.",
    );
  const quorum = findLast(definition, "quorum");
  if (settingOf(definition, "quorum") === "1") report.taken(quorum);
  else
    report.warnDropped(
      quorum,
      "One running process now counts as healthy. To count them, use a script probe.",
    );
  if (args.length === 0 && !name.includes("/")) {
    report.taken(statement, "A process probe, which runs once a second.");
    return { kind: "process", fields: { name }, timing: {} };
  }
  // Arguments are matched up to the first that may be a secret.
  const masked = maskArguments([name, ...args], report.secrets).slice(1);
  const end = masked.findIndex((arg, at) => at >= 8 || !/^[\w./=-]{1,60}$/.test(arg));
  const pattern = [name, ...args.slice(0, end < 0 ? args.length : end)]
    .join(" ")
    .replace(/[^\w /=-]/g, "\\$&");
  report.differs(
    statement,
    "A script probe matches the start of the command line with pgrep. Check its pattern in the fleet file.",
  );
  for (const option of findAll(definition, "full_command", "param_match")) report.taken(option);
  return { kind: "script", fields: { command: "/usr/bin/pgrep", args: ["-f", `^${pattern}`] }, timing: {} };
}

function interfaceTracker(
  entry: Statement,
  served: readonly (string | undefined)[],
  report: Report,
): Tracker[] {
  const name = entry.keyword;
  if (served.includes(name)) {
    report.taken(entry, "A host that loses this link leaves the cluster.");
    return [];
  }
  if (!/^\w[\w.-]{0,14}$/.test(name) || entry.values.includes("reverse")) {
    report.warnDropped(
      entry,
      "This check is left out, because it is reversed or its interface has an invalid name. Use a script probe.",
    );
    return [];
  }
  report.differs(entry, "A script probe reads the state of the link once a second.");
  const fields = { command: "/bin/grep", args: ["-qx", "1", `/sys/class/net/${name}/carrier`] };
  const weight = Number(optionOf(entry, "weight")) || 0;
  return [
    {
      key: `interface ${name}`,
      action: fields,
      value: { kind: "script", fields, timing: {} },
      statement: entry,
      weight,
    },
  ];
}
