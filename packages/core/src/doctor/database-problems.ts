/** The problems of a replicated database's declared settings and of the source that it follows, and the risks of missing checksums and default settings. */
import { fixTo, fixWith } from "../fixes/fix.ts";
import { defineMessages, formatList, render, serviceId, withPeriod } from "../fleet/index.ts";
import { proposeSettings } from "../fleet/postgresql/tuning.ts";
import {
  type Database,
  type DatabaseReading,
  type DatabaseStatus,
  type DeclaredDatabase,
  followersOf,
  type GroupView,
  hasDeclarations,
  type InstanceView,
  restartNeed,
  type Tunable,
} from "../mscs/index.ts";
import { createProblem, type Problem } from "../problems/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

interface Target {
  cluster: string;
  group: string;
}

type Override = DatabaseStatus["overrides"][number] & { node: string };

const idOf = ({ cluster, group }: Target): string => serviceId(cluster, group);

const say = defineMessages({
  "restart-pending": (target: Target, names: string[], nodes: string[]) => ({
    message: `${idOf(target)} still runs with the previous ${names.length === 1 ? "value" : "values"} of ${formatList(names)} on ${formatList(nodes)}.`,
    ...fixTo("apply the change", { kind: "database", verb: "restart", ...target }),
  }),
  "setting-overridden": (target: Target, overrides: Override[]) => ({
    message: `${idOf(target)} does not use the fleet file's value of ${formatList([...new Set(overrides.map(({ name }) => name))])}.`,
    evidence: overrides.map(({ node, name, by }) => `${node}: ${name} is set by ${by}.`),
    fix: `Remove the setting from the fleet file, or run ${formatList(overrides.map(({ node, reset }) => `"${reset}" on ${node}`))}.`,
  }),
  "no-checksums": (target: Target, nodes: string[]) => ({
    message: `${idOf(target)} has no data checksums on ${formatList(nodes)}, so a row that a disk has damaged is served and backed up unnoticed.`,
    evidence: [],
    ...fixTo("enable them with one move", { kind: "database", verb: "enableChecksums", ...target }),
  }),
  "default-settings": (target: Target, settings: [string, string][]) => ({
    message: `${idOf(target)} runs with PostgreSQL's default ${formatList(settings.map(([name]) => name))}.`,
    evidence: [],
    fix: `Add to the database's settings: { ${settings.map(([name, value]) => `${name}: ${value}`).join(", ")} }.${settings.some(([name]) => restartNeed(name) === "yes") ? " The deployment moves the database once." : ""}`,
  }),
  "following-interrupted": (target: Target, followers: InstanceView[]) => ({
    message: `${idOf(target)} receives no WAL from its source on ${formatList(followers.map(({ node }) => node))}.`,
    evidence: followers.flatMap(({ node, needs }) => (needs ? `${node}: ${withPeriod(needs)}` : [])),
    ...fixWith`Check that the source is running and accepts the login. If it has removed WAL that the copy needs, ${{ kind: "database", verb: "follow", ...target }}.`,
  }),
});

interface Facts {
  cluster: string;
  database: DeclaredDatabase;
  /** The primary comes first. */
  readings: readonly DatabaseReading[];
  seen: GroupView | undefined;
  /** A job is changing the pair, and may be about to restart the database. */
  isBusy: boolean;
}

export function databaseProblems({ cluster, database, readings, seen, isBusy }: Facts): Problem[] {
  const target = { cluster, group: database.group.name };
  // Without declarations, the settings are the admin's own business.
  const declared = hasDeclarations(database) ? readings : [];
  const pending = isBusy ? [] : declared.filter(({ status }) => status.pendingRestart.length > 0);
  const names = [...new Set(pending.flatMap(({ status }) => status.pendingRestart))];
  const overrides = overridesOf(declared);
  const interrupted = (seen ? followersOf(seen) : []).filter(({ following }) => following === "interrupted");
  const problem = (
    code: "restart-pending" | "setting-overridden" | "following-interrupted",
    text: { message: string; fix: string },
  ): Problem =>
    createProblem(
      code,
      { kind: "mscs", name: cluster },
      { key: `${code} ${idOf(target)}`, subject: { kind: "group", name: target.group }, ...text },
    );
  const nodes = pending.map(({ node }) => node);
  return [
    pending.length > 0 && problem("restart-pending", render(say("restart-pending", target, names, nodes))),
    overrides.length > 0 &&
      problem("setting-overridden", render(say("setting-overridden", target, overrides))),
    interrupted.length > 0 &&
      problem("following-interrupted", render(say("following-interrupted", target, interrupted))),
  ].filter((one) => one !== false);
}

/** A database that follows its source can get checksums only after the cutover. */
export function checksumRisks({ pair, group }: Database, readings: readonly DatabaseReading[]): Risk[] {
  const nodes = readings.filter(({ status }) => status.hasChecksums === false).map(({ node }) => node);
  if (nodes.length === 0 || !readings.some(({ status }) => status.isPrimary)) return [];
  const scope = { place: { kind: "mscs", name: pair.cluster }, service: group.name } as const;
  const text = say("no-checksums", { cluster: pair.cluster, group: group.name }, nodes.toSorted());
  return [createRisk("no-checksums", scope, text)];
}

/** `machines` has the nodes that have answered. A declared setting is the admin's choice, even with the default value. */
export function settingRisks(
  { pair, group, settings, nodes }: Database,
  machines: readonly Tunable[],
): Risk[] {
  if (machines.length < nodes.length) return [];
  const proposed = Object.entries(proposeSettings(machines)).filter(
    ([name]) => !Object.hasOwn(settings, name),
  );
  if (proposed.length === 0) return [];
  const scope = { place: { kind: "mscs", name: pair.cluster }, service: group.name } as const;
  return [
    createRisk(
      "default-settings",
      scope,
      say("default-settings", { cluster: pair.cluster, group: group.name }, proposed),
    ),
  ];
}

/** Only `ALTER SYSTEM` is local to a node. A replica merely repeats the other overrides of its primary. */
function overridesOf(readings: readonly DatabaseReading[]): Override[] {
  const all = readings.flatMap(({ node, status }) => status.overrides.map((one) => ({ ...one, node })));
  return all.filter(
    ({ reset }, index) =>
      !/^ALTER (DATABASE|ROLE)\b/.test(reset) || all.findIndex((other) => other.reset === reset) === index,
  );
}
