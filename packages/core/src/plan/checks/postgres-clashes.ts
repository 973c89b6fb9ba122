/**
 * A replicated PostgreSQL server runs on both nodes and listens on every address, so no other resource of its pair can
 * have its port or its data directory. A clash that is already deployed is only a warning, so that it blocks no other change.
 */
import { defineMessages, isSameJson, type Message, render } from "../../fleet/index.ts";
import type { MscsResource } from "../../mscs/index.ts";
import { type RefusalMessage, refusal, warnIf } from "../refusals.ts";
import type { Intent } from "../types.ts";
import { type GroupContext, groupsOf, resourceObjects } from "./iteration.ts";

interface Server {
  at: GroupContext;
  label: string;
  resource: Extract<MscsResource, { type: "replicatedPostgresql" | "postgresql" | "messageQueue" }>;
}

interface Clash {
  /** Completes "A and B ...". */
  text: Message;
  field: "port" | "dataDir";
  /** The port or the directories, the same in either order. Empty for the default directory. */
  values: readonly (number | string)[];
  isCertain: boolean;
}

const reasons = {
  port: "A replicated PostgreSQL server listens on every address of both nodes, so one of the two could not start.",
  dataDir: "Each would stop the other's server, or replace its data.",
};

const clashText = defineMessages({
  "same-port": (port: number) => `both use port ${port}`,
  "same-directory": (path: string) => `both use the data directory ${path}`,
  "nested-directories": (outer: string, inner: string) =>
    `have nested data directories: ${inner} is inside ${outer}`,
  "both-default": () => "both use the default data directory",
  "one-default": () => "may use the same data directory, because one has the default",
});

const say = defineMessages({
  "postgresql-clash": (changed: Server, kept: Server, { text, field, values, isCertain }: Clash) =>
    refusal("B-postgresql-clash", resourceObjects(changed.at, changed.resource.name), {
      about: [kept.label, field, ...values.map(String)],
      message: `${changed.label} and ${kept.label} of ${kept.at.cluster} ${render(text)}`,
      reason: reasons[field],
      fix: isCertain
        ? `Set another ${field} for ${changed.label}.`
        : "Set dataDir for both, each to the directory that has its data.",
    }),
});

/** `deployed` is null before the first deployment. */
export function checkPostgresClashes(intent: Intent, deployed: Intent | null): RefusalMessage[] {
  const before = deployed === null ? [] : serversOf(deployed);
  const earlier = ({ at, label }: Server) =>
    before.find((old) => old.at.cluster === at.cluster && old.label === label);
  const servers = serversOf(intent);
  return servers.flatMap((a, index) =>
    servers.slice(index + 1).flatMap((b) =>
      clashesOf(a, b).map((clash) => {
        const { field, values, isCertain } = clash;
        const [oldA, oldB] = [earlier(a), earlier(b)];
        const oldClashes = oldA && oldB ? clashesOf(oldA, oldB) : [];
        const isDeployed = oldClashes.some((old) => old.isCertain && isSameJson(old.values, values));
        const [kept, changed] = oldB && oldA?.resource[field] !== a.resource[field] ? [b, a] : [a, b];
        return warnIf(!isCertain || isDeployed, say("postgresql-clash", changed, kept, clash));
      }),
    ),
  );
}

function serversOf(intent: Intent): Server[] {
  return Object.entries(intent.mscs).flatMap(([cluster, pair]) =>
    groupsOf(cluster, pair).flatMap((at) =>
      at.group.resources.flatMap((resource) =>
        resource.type === "replicatedPostgresql" ||
        resource.type === "postgresql" ||
        resource.type === "messageQueue"
          ? [{ at, label: `${at.name}/${resource.name}`, resource }]
          : [],
      ),
    ),
  );
}

function clashesOf({ at, resource: a }: Server, { at: other, resource: b }: Server): Clash[] {
  if (at.cluster !== other.cluster || ![a.type, b.type].includes("replicatedPostgresql")) return [];
  const directory = directoryClash(a, b);
  return [
    ...(a.port === b.port
      ? [{ text: clashText("same-port", a.port), field: "port", values: [a.port], isCertain: true } as const]
      : []),
    ...(directory === null ? [] : [{ ...directory, field: "dataDir" } as const]),
  ];
}

function directoryClash(a: Server["resource"], b: Server["resource"]): Omit<Clash, "field"> | null {
  if (a.dataDir !== null && b.dataDir !== null) {
    const [outer = "", inner = ""] = [normalized(a.dataDir), normalized(b.dataDir)].sort();
    if (outer === inner)
      return { text: clashText("same-directory", outer), values: [outer], isCertain: true };
    return inner.startsWith(`${outer}/`)
      ? { text: clashText("nested-directories", outer, inner), values: [outer, inner], isCertain: true }
      : null;
  }
  // Without dataDir, each node takes the directory from the settings file, or looks for a cluster.
  if (a.dataDir === b.dataDir && settingsFile(a) === settingsFile(b))
    return { text: clashText("both-default"), values: [], isCertain: true };
  const isSearched = [a, b].some((item) => item.dataDir === null && settingsFile(item) === null);
  return isSearched && a.type === b.type
    ? { text: clashText("one-default"), values: [], isCertain: false }
    : null;
}

function settingsFile(resource: Server["resource"]): string | null {
  return "configFile" in resource && resource.configFile ? normalized(resource.configFile) : null;
}

function normalized(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return `/${parts.join("/")}`;
}
