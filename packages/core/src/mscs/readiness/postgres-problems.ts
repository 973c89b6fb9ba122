/** PostgreSQL problems that leave the pair protected: retained WAL, and objects that a takeover leaves behind. */
import { type FindingMessage, type FindingText } from "../../fixes/finding.ts";
import { defineMessages, formatList, render } from "../../fleet/index.ts";
import type { MscsPolicy } from "../types.ts";
import { labelOf, type NodeServer, type Reports, type Servers, serversOf } from "./postgres-servers.ts";
import { isRaisedOnReplica, postgresSettings, settingOf } from "./postgres-settings.ts";

interface PostgresProblem extends FindingText {
  code:
    | "unlogged-tables"
    | "replication-slot"
    | "archiving-failing"
    | "commits-not-durable"
    | "replica-limit-lower"
    | "indexes-outdated";
  /** Identifies the problem within its pair. */
  topic: string;
}

/** Something that a takeover of the group would lose. */
export interface Loss {
  group: string;
  /** A failover also loses whatever a move does. */
  lostIn: "move" | "failover";
  message: string;
}

interface Found extends Pick<PostgresProblem, "code"> {
  topic?: string;
  lostIn?: Loss["lostIn"] | undefined;
  text: FindingMessage;
}

export type FoundLoss = Omit<Loss, "message"> & Pick<Found, "text">;

type Slot = NodeServer["slots"][number] & { server: NodeServer };
type Indexes = NonNullable<NodeServer["outdatedIndexes"]>[number];

const slotText = ({ name, server }: Slot): string =>
  `The replication slot ${name} of ${labelOf(server)} on ${server.node}`;

const dropText = ({ name, server }: Slot): string =>
  `drop it on ${server.node}: SELECT pg_drop_replication_slot('${name}')`;

const say = defineMessages({
  "not-archived": (server: NodeServer, isReplicated: boolean) => ({
    message: `WAL archiving of ${labelOf(server)} is failing on ${server.node}. WAL fills its disk${isReplicated ? ", and a move or failover now leaves a gap in the archive" : ""}.`,
    fix: `Look for the archiver's error in PostgreSQL's log on ${server.node}.${isReplicated ? " If the group moves before it is fixed, take a new base backup." : ""}`,
  }),
  "unlogged-tables": (primary: NodeServer, isReplicated: boolean) => ({
    message: `A ${isReplicated ? "move or failover" : "failover"} of ${labelOf(primary)} empties the unlogged tables in ${formatList(primary.unloggedIn)}.`,
    fix: "If their rows must survive, run ALTER TABLE ... SET LOGGED. To list them: SELECT oid::regclass FROM pg_class WHERE relpersistence = 'u'",
  }),
  "weak-commits": (primary: NodeServer, modes: { scope?: string; value: string }[]) => ({
    message: `A failover of ${labelOf(primary)} can lose acknowledged commits: synchronous_commit is ${formatList(modes.map(({ scope = "the server", value }) => `${value} for ${scope}`))}.`,
    fix: "Unless that is intended, reset it, for example with ALTER ROLE or ALTER DATABASE ... RESET synchronous_commit.",
  }),
  "limit-lower": (name: string, primary: NodeServer, standby: NodeServer) => ({
    message: `${name} of ${labelOf(primary)} is set to ${settingOf(standby, name)} on ${standby.node}, but to ${settingOf(primary, name)} on ${primary.node}.`,
    fix: "Set the same value on both nodes.",
  }),
  "indexes-outdated": (primary: NodeServer, { database, names, total }: Indexes) => ({
    message: `Queries in database ${database} of ${labelOf(primary)} can return wrong results. These indexes were built with another collation version: ${formatList([...names, ...(total > names.length ? [`${total - names.length} more`] : [])])}.`,
    fix: `On ${primary.node}, rebuild them with REINDEX. Then record the new version with ALTER DATABASE ... REFRESH COLLATION VERSION, or with ALTER COLLATION ... REFRESH VERSION.`,
  }),
  "slot-unused": (slot: Slot) => ({
    message: `${slotText(slot)} has no client, and keeps WAL.`,
    fix: `If no client needs it, ${dropText(slot)}`,
  }),
  "slot-blocks-sync": (slot: Slot) => ({
    message: `${slotText(slot)} keeps WAL, and keeps the primary's slot of that name from being synchronized.`,
    fix: `If its client now uses the primary, ${dropText(slot)}`,
  }),
  "slot-on-replica": (slot: Slot) => ({
    message: `${slotText(slot)} keeps WAL on the replica, and would repeat old changes after a move.`,
    fix: `If no client needs it, ${dropText(slot)}`,
  }),
  "slot-stays-behind": (slot: Slot) => ({
    message: `${slotText(slot)} stays behind in a move or failover, so its client loses its position.`,
    fix: `From PostgreSQL 17, a logical slot can be a failover slot. If no client needs it, ${dropText(slot)}`,
  }),
  "slot-not-synced": (slot: Slot, node: string, off: string[]) => ({
    message: `${slotText(slot)} is not synchronized to ${node}, so its client loses its position in a move or failover.`,
    fix:
      off.length > 0
        ? `Turn on ${formatList(off)} on both nodes.`
        : `Check that its client is reading, and PostgreSQL's log on ${node}.`,
  }),
});

const finders = [archiving, unloggedTables, weakCommits, lowerLimits, slots, outdatedIndexes];
const findAll = (servers: Servers): Found[] => finders.flatMap((find) => find(servers));

export function postgresProblems(policy: MscsPolicy, reports: Reports): PostgresProblem[] {
  return serversOf(policy, reports).flatMap((servers) =>
    findAll(servers).map(({ code, topic = "", text }) => ({
      code,
      topic: `${code} ${servers.group.name}/${servers.resource.name} ${topic}`.trim(),
      ...render(text),
    })),
  );
}

export function postgresLosses({ policy, reports }: { policy: MscsPolicy; reports: Reports }): FoundLoss[] {
  return serversOf(policy, reports).flatMap((servers) =>
    findAll(servers).flatMap(({ lostIn, text }) =>
      lostIn ? { group: servers.group.name, lostIn, text } : [],
    ),
  );
}

function archiving({ all, isReplicated }: Servers): Found[] {
  const lostIn = isReplicated ? "move" : undefined;
  return all
    .filter(({ isArchivingFailing }) => isArchivingFailing)
    .map((one) => ({ code: "archiving-failing", lostIn, text: say("not-archived", one, isReplicated) }));
}

function unloggedTables({ primary, isReplicated }: Servers): Found[] {
  if (!primary?.unloggedIn.length) return [];
  const lostIn = isReplicated ? "move" : "failover";
  return [{ code: "unlogged-tables", lostIn, text: say("unlogged-tables", primary, isReplicated) }];
}

function weakCommits({ primary, resource, isReplicated }: Servers): Found[] {
  if (!primary || (resource.type === "replicatedPostgresql" && !resource.synchronous)) return [];
  // For a whole replicated server, this ends the pair's protection instead.
  const server = isReplicated ? [] : [{ value: settingOf(primary, "synchronous_commit") }];
  const lowered = [...server, ...primary.commitModes].filter(
    ({ value }) => value === "off" || (isReplicated && value === "local"),
  );
  if (lowered.length === 0) return [];
  return [{ code: "commits-not-durable", lostIn: "failover", text: say("weak-commits", primary, lowered) }];
}

function lowerLimits({ primary, standby, isReplicated }: Servers): Found[] {
  if (!isReplicated || !primary || !standby) return [];
  return [...postgresSettings.keys()]
    .filter(isRaisedOnReplica)
    .filter((name) => Number(settingOf(standby, name)) < Number(settingOf(primary, name)))
    .map((name) => ({ code: "replica-limit-lower", text: say("limit-lower", name, primary, standby) }));
}

function outdatedIndexes({ primary }: Servers): Found[] {
  if (!primary?.outdatedIndexes) return [];
  return primary.outdatedIndexes.map((indexes) => ({
    code: "indexes-outdated",
    topic: indexes.database,
    text: say("indexes-outdated", primary, indexes),
  }));
}

function slots(servers: Servers): Found[] {
  const all = servers.all.flatMap((server) => server.slots.map((slot) => ({ ...slot, server })));
  return all.flatMap((slot) => {
    const text = slotFault(slot, servers);
    // A client that finds an old slot of its name on the new primary gets rows twice.
    const isInUse = servers.primary?.slots.some(({ name }) => name === slot.name);
    const lostIn = servers.isReplicated && isInUse ? "move" : undefined;
    return text ? { code: "replication-slot", topic: `${slot.server.node} ${slot.name}`, lostIn, text } : [];
  });
}

function slotFault(slot: Slot, { primary, standby, isReplicated }: Servers): Found["text"] | null {
  if (!isReplicated) return slot.isActive ? null : say("slot-unused", slot);
  if (!slot.server.isPrimary) {
    const isOnPrimary = primary?.slots.some(({ name, isFailover }) => name === slot.name && isFailover);
    return slot.isSynced ? null : say(isOnPrimary ? "slot-blocks-sync" : "slot-on-replica", slot);
  }
  if (!slot.isFailover) return say("slot-stays-behind", slot);
  if (standby === undefined) return null;
  const off = ["sync_replication_slots", "hot_standby_feedback"].filter(
    (setting) => settingOf(standby, setting) !== "on",
  );
  // An unsynchronized slot of the same name is reported for the replica.
  if (off.length === 0 && standby.slots.some(({ name }) => name === slot.name)) return null;
  return say("slot-not-synced", slot, standby.node, off);
}
