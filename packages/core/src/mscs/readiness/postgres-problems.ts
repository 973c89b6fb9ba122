/** PostgreSQL problems that leave the pair protected: retained WAL, and objects that a takeover leaves behind. */
import { formatList } from "../../fleet/index.ts";
import type { MscsPolicy } from "../types.ts";
import {
  isRaisedOnReplica,
  type NodeServer,
  type Reports,
  type Servers,
  serversOf,
  settingOf,
} from "./postgres-servers.ts";
import { postgresSettings } from "./postgres-settings.ts";

interface PostgresProblem {
  code:
    | "unlogged-tables"
    | "replication-slot"
    | "archiving-failing"
    | "commits-not-durable"
    | "replica-limit-lower"
    | "indexes-outdated";
  /** Identifies the problem within its pair. */
  topic: string;
  message: string;
  fix: string;
}

/** Something that a takeover of the group would lose. */
export interface Loss {
  group: string;
  /** A failover also loses whatever a move does. */
  lostIn: "move" | "failover";
  message: string;
}

export function postgresProblems(policy: MscsPolicy, reports: Reports): PostgresProblem[] {
  return findAll(policy, reports).map(({ code, topic, message, fix }) => ({ code, topic, message, fix }));
}

export function postgresLosses(policy: MscsPolicy, reports: Reports): Loss[] {
  return findAll(policy, reports).flatMap(({ group, lostIn, message }) =>
    lostIn ? { group, lostIn, message } : [],
  );
}

function findAll(policy: MscsPolicy, reports: Reports): (Found[number] & { group: string; topic: string })[] {
  return serversOf(policy, reports).flatMap((servers) => {
    const label = `${servers.group.name}/${servers.resource.name}`;
    return [archiving, unloggedTables, weakCommits, lowerLimits, slots, outdatedIndexes]
      .flatMap((find) => find(servers, label))
      .map((problem) => ({
        ...problem,
        group: servers.group.name,
        topic: `${problem.code} ${label} ${problem.topic ?? ""}`.trim(),
      }));
  });
}

type Found = (Omit<PostgresProblem, "topic"> & { topic?: string; lostIn?: Loss["lostIn"] | undefined })[];

function archiving({ all, isReplicated }: Servers, label: string): Found {
  return all
    .filter(({ isArchivingFailing }) => isArchivingFailing)
    .map(({ node }) => ({
      code: "archiving-failing",
      lostIn: isReplicated ? "move" : undefined,
      message: `WAL archiving of ${label} is failing on ${node}. WAL fills its disk${isReplicated ? ", and a move or failover now leaves a gap in the archive" : ""}.`,
      fix: `Look for the archiver's error in PostgreSQL's log on ${node}.${isReplicated ? " If the group moves before it is fixed, take a new base backup." : ""}`,
    }));
}

function unloggedTables({ primary, isReplicated }: Servers, label: string): Found {
  if (!primary?.unloggedIn.length) return [];
  return [
    {
      code: "unlogged-tables",
      lostIn: isReplicated ? "move" : "failover",
      message: `A ${isReplicated ? "move or failover" : "failover"} of ${label} empties the unlogged tables in ${formatList(primary.unloggedIn)}.`,
      fix: "If their rows must survive, run ALTER TABLE ... SET LOGGED. To list them: SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u'",
    },
  ];
}

function weakCommits({ primary, resource, isReplicated }: Servers, label: string): Found {
  if (!primary || (resource.type === "replicatedPostgresql" && !resource.synchronous)) return [];
  // For a whole replicated server, this ends the pair's protection instead.
  const server = isReplicated
    ? []
    : [{ scope: "the server", value: settingOf(primary, "synchronous_commit") }];
  const lowered = [...server, ...primary.commitModes].filter(
    ({ value }) => value === "off" || (isReplicated && value === "local"),
  );
  if (lowered.length === 0) return [];
  return [
    {
      code: "commits-not-durable",
      lostIn: "failover",
      message: `A failover of ${label} can lose acknowledged commits: synchronous_commit is ${formatList(lowered.map(({ scope, value }) => `${value} for ${scope}`))}.`,
      fix: "Unless that is intended, reset it, for example with ALTER ROLE or ALTER DATABASE ... RESET synchronous_commit.",
    },
  ];
}

function lowerLimits({ primary, standby, isReplicated }: Servers, label: string): Found {
  if (!isReplicated || !primary || !standby) return [];
  return [...postgresSettings.keys()]
    .filter(
      (name) =>
        isRaisedOnReplica(name) && Number(settingOf(standby, name)) < Number(settingOf(primary, name)),
    )
    .map((name) => ({
      code: "replica-limit-lower",
      message: `${name} of ${label} is set to ${settingOf(standby, name)} on ${standby.node}, but to ${settingOf(primary, name)} on ${primary.node}.`,
      fix: "Set the same value on both nodes.",
    }));
}

function outdatedIndexes({ primary }: Servers, label: string): Found {
  return (primary?.outdatedIndexes ?? []).map(({ database, names, total }) => ({
    code: "indexes-outdated",
    topic: database,
    message: `Queries in database ${database} of ${label} can return wrong results. These indexes were built with another collation version: ${formatList([...names, ...(total > names.length ? [`${total - names.length} more`] : [])])}.`,
    fix: `On ${primary?.node}, rebuild them with REINDEX. Then record the new version with ALTER DATABASE ... REFRESH COLLATION VERSION, or with ALTER COLLATION ... REFRESH VERSION.`,
  }));
}

function slots(servers: Servers, label: string): Found {
  return servers.all.flatMap((server) =>
    server.slots.flatMap((slot): Found => {
      const fault = slotFault(slot, server, servers);
      if (fault === null) return [];
      const message = `The replication slot ${slot.name} of ${label} on ${server.node} ${fault.text}.`;
      // A client that finds an old slot of its name on the new primary gets rows twice.
      const isInUse = servers.primary?.slots.some(({ name }) => name === slot.name);
      const lostIn = servers.isReplicated && isInUse ? "move" : undefined;
      return [
        { code: "replication-slot", topic: `${server.node} ${slot.name}`, lostIn, message, fix: fault.fix },
      ];
    }),
  );
}

function slotFault(
  { name, isActive, isFailover, isSynced }: NodeServer["slots"][number],
  { node, isPrimary }: NodeServer,
  { primary, standby, isReplicated }: Servers,
): { text: string; fix: string } | null {
  const drop = `drop it on ${node}: SELECT pg_drop_replication_slot('${name}')`;
  const unused = `If no client needs it, ${drop}`;
  if (!isReplicated) return isActive ? null : { text: "has no client, and keeps WAL", fix: unused };
  if (!isPrimary) {
    if (isSynced) return null;
    return primary?.slots.some((slot) => slot.name === name && slot.isFailover)
      ? {
          text: "keeps WAL, and keeps the primary's slot of that name from being synchronized",
          fix: `If its client now uses the primary, ${drop}`,
        }
      : { text: "keeps WAL on the replica, and would repeat old changes after a move", fix: unused };
  }
  if (!isFailover)
    return {
      text: "stays behind in a move or failover, so its client loses its position",
      fix: `From PostgreSQL 17, a logical slot can be a failover slot. ${unused}`,
    };
  if (standby === undefined) return null;
  const off = ["sync_replication_slots", "hot_standby_feedback"].filter(
    (setting) => settingOf(standby, setting) !== "on",
  );
  // An unsynchronized slot of the same name is reported for the replica.
  if (off.length === 0 && standby.slots.some((slot) => slot.name === name)) return null;
  return {
    text: `is not synchronized to ${standby.node}, so its client loses its position in a move or failover`,
    fix:
      off.length > 0
        ? `Turn on ${formatList(off)} on both nodes.`
        : `Check that its client is reading, and PostgreSQL's log on ${standby.node}.`,
  };
}
