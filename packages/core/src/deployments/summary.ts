/** Summarizes a deployment in one line. It names what changes but no values, which may be secret. */
import { isSameJson, serviceId } from "../fleet/index.ts";
import type { Intent, MscsIntent, WlbsIntent } from "../plan/index.ts";

const maxShown = 3;

/** For example "web: change the probe of web/http; data: add resource exporter in data/sql". Null if the two are equal. */
export function summarizeChanges(before: Intent, after: Intent): string | null {
  const changes = [
    ...compare("cluster", [before.wlbs, after.wlbs], (name, both) =>
      within(name, clusterChanges(name, both)),
    ),
    ...compare("pair", [before.mscs, after.mscs], (name, both) => within(name, pairChanges(name, both))),
  ];
  const rest = changes.length - maxShown;
  return [...changes.slice(0, maxShown), ...(rest > 0 ? [`${rest} more`] : [])].join("; ") || null;
}

/** The clusters and pairs that differ. */
export function changedClusters(before: Intent, after: Intent): string[] {
  return [...changedKeys([before.wlbs, after.wlbs]), ...changedKeys([before.mscs, after.mscs])];
}

type Both<T> = readonly [before: T, after: T];

function clusterChanges(cluster: string, [before, after]: Both<WlbsIntent>): string[] {
  return [
    ...compare("rule", [byId(cluster, before.rules), byId(cluster, after.rules)], (name, both) => {
      const keys = changedKeys(both).sort().join().replace("probe,probes", "probes");
      return [`change ${["probe", "probes", "hooks"].includes(keys) ? `the ${keys} of ` : ""}${name}`];
    }),
    ...compare(
      "worker",
      [byId(cluster, before.workers ?? {}), byId(cluster, after.workers ?? {})],
      (name) => [`change ${name}`],
    ),
    ...compare("host", [before.hosts, after.hosts], (name) => [`change host ${name}`]),
    ...settingChanges([before, after], ["rules", "workers", "hosts"]),
  ];
}

function pairChanges(pair: string, [before, after]: Both<MscsIntent>): string[] {
  const byName = ({ resources }: MscsIntent["groups"][string]) =>
    Object.fromEntries(resources.map((resource) => [resource.name, resource]));
  return [
    ...compare("group", [byId(pair, before.groups), byId(pair, after.groups)], (group, [old, present]) => {
      const resources = compare("resource", [byName(old), byName(present)], (name) => [
        `change resource ${name}`,
      ]);
      return resources.length > 0 ? resources.map((change) => `${change} in ${group}`) : [`change ${group}`];
    }),
    ...settingChanges([before, after], ["groups"]),
  ];
}

function byId<T>(cluster: string, services: Record<string, T>): Record<string, T> {
  return Object.fromEntries(Object.entries(services).map(([name, one]) => [serviceId(cluster, name), one]));
}

function settingChanges(both: Both<object>, except: readonly string[]): string[] {
  const keys = changedKeys(both).filter((key) => !except.includes(key));
  return keys.length === 0 ? [] : [`change ${keys.join(", ")}`];
}

function within(cluster: string, changes: readonly string[]): string[] {
  return changes.map((change, index) => (index === 0 ? `${cluster}: ${change}` : change));
}

function compare<T>(
  noun: string,
  [before, after]: Both<Record<string, T>>,
  describe: (name: string, both: Both<T>) => string[],
): string[] {
  return changedKeys([before, after]).flatMap((name) => {
    if (!Object.hasOwn(before, name)) return [`add ${noun} ${name}`];
    if (!Object.hasOwn(after, name)) return [`remove ${noun} ${name}`];
    return describe(name, [before[name] as T, after[name] as T]);
  });
}

function changedKeys(both: Both<object>): string[] {
  const [before, after] = both.map((each) => new Map(Object.entries(each)));
  const keys = new Set(both.flatMap((each) => Object.keys(each)));
  return [...keys].filter((key) => !isSameJson(before?.get(key) ?? null, after?.get(key) ?? null));
}
