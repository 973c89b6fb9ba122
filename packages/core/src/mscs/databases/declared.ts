/** What a fleet file declares for a replicated database, in the form that its nodes apply. */
import { isSameJson, shellWord } from "../../fleet/index.ts";
import { archiveScript, declaredDirectory, stanzaOf } from "../backups/managed.ts";
import type { MscsGroup, MscsPolicy, MscsResource } from "../types.ts";
import { restartNeed } from "./setting-names.ts";

export type ReplicatedResource = Extract<MscsResource, { type: "replicatedPostgresql" }>;

export interface DeclaredDatabase {
  group: MscsGroup;
  resource: ReplicatedResource;
  /** By lowercase name. They include those that Bulkhead's backups need. */
  settings: Record<string, string>;
  clients: string[];
}

export function declaredDatabases(pair: Pick<MscsPolicy, "cluster" | "groups">): DeclaredDatabase[] {
  return pair.groups.flatMap((group) =>
    group.resources
      .filter((resource) => resource.type === "replicatedPostgresql")
      .map((resource) => {
        const own = Object.entries(resource.settings ?? {}).map(([name, value]) => [
          name.toLowerCase(),
          value,
        ]);
        const settings = { ...archiving(pair.cluster, group), ...(Object.fromEntries(own) as object) };
        return { group, resource, settings, clients: resource.clients ?? [] };
      }),
  );
}

function archiving(pair: string, group: MscsGroup): Record<string, string> {
  if (!group.backup?.machine) return {};
  const config = `${declaredDirectory}/pgbackrest.conf`;
  return {
    archive_mode: "on",
    archive_command: `sh ${shellWord(`${declaredDirectory}/${archiveScript}`)} pgbackrest --config=${shellWord(config)} --stanza=${shellWord(stanzaOf(pair, group))} archive-push %p`,
    // At most this much is lost together with both nodes.
    archive_timeout: "1min",
  };
}

export const hasDeclarations = ({ settings, clients }: DeclaredDatabase): boolean =>
  Object.keys(settings).length + clients.length > 0;

export interface DeclaredChange extends DeclaredDatabase {
  /** Null for a new database. */
  before: DeclaredDatabase | null;
  /** The settings that are added, changed or removed. */
  names: string[];
  mayRestart: boolean;
}

/** The databases whose settings, clients or source change. */
export function declaredChanges(before: MscsPolicy | undefined, after: MscsPolicy): DeclaredChange[] {
  const former = before ? declaredDatabases(before) : [];
  return declaredDatabases(after).flatMap((database) => {
    const { group, resource, settings, clients } = database;
    const old = former.find((one) => one.group.name === group.name && one.resource.name === resource.name);
    const [was, is] = [old?.settings ?? {}, settings].map((values) => new Map(Object.entries(values)));
    const names = [...new Set([...(was?.keys() ?? []), ...(is?.keys() ?? [])])]
      .filter((name) => was?.get(name) !== is?.get(name))
      .sort();
    const isRestSame =
      isSameJson(old?.clients ?? [], clients) &&
      isSameJson(old?.resource.follow ?? null, resource.follow ?? null);
    if (names.length === 0 && isRestSame) return [];
    const mayRestart = names.some((name) => restartNeed(name) !== "no");
    return [{ ...database, before: old ?? null, names, mayRestart }];
  });
}
