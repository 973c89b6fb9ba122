/** Decides whether a node could copy a source, before any data is set aside. */
import { error, type Finding, warning } from "../../../fixes/finding.ts";
import { defineMessages, formatList } from "../../../fleet/index.ts";
import { bytes } from "../../../format/format.ts";
import { type Source, sourceName } from "../fields.ts";
import type { SourceData, SourceServer } from "./facts.ts";
import { findingsOf, sqlIdentifier } from "./findings.ts";

export interface SourceHost extends Pick<SourceData, "admin"> {
  major: number;
  isPrimary: boolean;
  mayReplicate: boolean;
  maxSenders: number;
  freeSenders: number;
  tablespaces: string[];
  /** The slot that it uses as a standby. */
  ownSlot: string;
  server: SourceServer;
}

export type SourceAnswer = { host: string } & ({ facts: SourceHost } | { facts: null; error: string });

/** A node's attempt on the source's primary. */
export interface CopyAttempt {
  host: string;
  facts: Omit<SourceHost, "admin" | "server">;
  /** Why a replication connection has failed. Null if it has not, or if the user may not replicate. */
  replicationError: string | null;
  dataBytes: number;
  /** The node's own version, and the room on its data disk if that is known. */
  major: number;
  freeBytes: number | null;
}

/** Each node has one connection for the files, one for the WAL and one for a slot while it copies. */
const sendersNeeded = 6;
const raiseSenders = "Raise max_wal_senders on the source.";

const say = defineMessages({
  "no-login": (node: string, login: Record<"host" | "user" | "error", string>, hasPrimary: boolean) =>
    (hasPrimary ? warning : error)(
      `${node} cannot log in to ${login.host} as ${login.user}: ${login.error}.`,
      `Check the address, the password, that it has the database postgres, and that its pg_hba.conf admits ${node} to "all,replication". It needs ssl = on, unless you pass --allow-clear-text.`,
    ),
  "no-primary": (source: string) =>
    error(`There is no primary on ${source}.`, "List every server that can be the source's primary."),
  "several-primaries": (hosts: string[]) =>
    warning(`${formatList(hosts)} each take writes.`, "Check that they are addresses of the same server."),
  "other-major": (node: string, theirs: number, own: number) =>
    error(
      `The source has PostgreSQL ${theirs}, but ${node} has ${own}.`,
      theirs < 13
        ? "Upgrade the source to version 13 or newer first."
        : `Install version ${theirs} on both nodes. If they then have several, set dataDir.`,
    ),
  "may-not-replicate": (user: string) =>
    error(
      `The source's user ${user} may not replicate.`,
      `On the source, run: ALTER ROLE ${sqlIdentifier(user)} REPLICATION`,
    ),
  "cannot-replicate": (node: string, user: string, { host, replicationError, facts }: CopyAttempt) =>
    error(
      `${node} cannot replicate from ${host}: ${replicationError}.`,
      facts.freeSenders > 0
        ? `In its pg_hba.conf, admit ${user} from both nodes to the database replication.`
        : raiseSenders,
    ),
  "few-senders": (free: number, max: number) =>
    warning(
      `The source has ${free} of ${max} WAL senders free, and both nodes need ${sendersNeeded} to copy it at once.`,
      raiseSenders,
    ),
  tablespaces: (names: string[]) =>
    error(
      `The source has tablespaces, which cannot be copied: ${formatList(names)}.`,
      "Move their tables to the default tablespace, and drop them.",
    ),
  "no-room": (node: string, size: number, free: number) =>
    error(
      `The source has ${bytes(size)} of data, but ${node} has ${bytes(free)} free.`,
      "Enlarge its data disk.",
    ),
});

/** A server that doesn't answer is an error only if no other one is the primary. */
export function sourceLoginFindings(
  node: string,
  source: Source,
  answers: readonly SourceAnswer[],
): Finding[] {
  const primaries = answers.flatMap(({ host, facts }) => (facts?.isPrimary ? host : []));
  const found = answers.flatMap((answer) =>
    answer.facts ? [] : say("no-login", node, { ...answer, user: source.user }, primaries.length > 0),
  );
  if (primaries.length === 0 && found.length === 0) found.push(say("no-primary", sourceName(source)));
  if (primaries.length > 1) found.push(say("several-primaries", primaries));
  return findingsOf(found);
}

export function copyFindings(node: string, { user }: Source, attempt: CopyAttempt): Finding[] {
  const { facts, major, dataBytes, freeBytes } = attempt;
  const { freeSenders, maxSenders, tablespaces } = facts;
  return findingsOf(
    [
      facts.major !== major && say("other-major", node, facts.major, major),
      !facts.mayReplicate && say("may-not-replicate", user),
      attempt.replicationError !== null && say("cannot-replicate", node, user, attempt),
      freeSenders > 0 && freeSenders < sendersNeeded && say("few-senders", freeSenders, maxSenders),
      tablespaces.length > 0 && say("tablespaces", tablespaces),
      freeBytes !== null && dataBytes > freeBytes && say("no-room", node, dataBytes, freeBytes),
    ].filter((message) => message !== false),
  );
}

/** `trial` are the findings of a trial with the source's settings. A warning doesn't keep them from being carried over. */
export function carryOverFindings(trial: readonly Finding[]): Finding[] {
  return trial
    .filter(({ severity }) => severity === "error")
    .map(({ message }) =>
      error(
        `The source's settings cannot be carried over. ${message}`,
        "Install what the setting needs on both nodes. If the application doesn't need it, follow the source with --leave-behind setting:NAME.",
      ),
    );
}
