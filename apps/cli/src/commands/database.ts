/** `bulkhead database`: users, sessions, backups, restores, copies, upgrades and cutovers of a replicated PostgreSQL. */

import { parseTimeSpan } from "@bulkhead/core/audit";
import { copyHours, recoveredName } from "@bulkhead/core/mscs/database-text";
import { type Command, InvalidArgumentError, Option } from "commander";
import { countParser } from "../option-values.ts";
import { print } from "../output.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";
import type { BackupOptions } from "./database/backup.ts";
import type { CopyOptions } from "./database/copy.ts";
import { createDatabase } from "./database/create.ts";
import { findDatabase, findGroup, targetOf } from "./database/find.ts";
import type { FollowOptions } from "./database/follow.ts";
import { askUnless, reportJob } from "./database/job.ts";
import { cutOver, restore } from "./database/recover.ts";

type AddVerb = (name: string, description: string) => Command;

const skipQuestion = "do not ask for confirmation";
const checksumEffect =
  "Clients are disconnected once, when the database moves. It cannot fail over while each node in turn rewrites its data.";

export function addDatabase(program: Command, session: Session): void {
  const database = program
    .command("database")
    .description(
      "manage the users and sessions of a replicated PostgreSQL, back it up, restore or upgrade it, or move in",
    );
  const verb: AddVerb = (name, description) =>
    database.command(name).description(description).argument("<service>", "a group, such as sql or data/sql");
  verb("create", "create a user and its database, and print their connection string with a new password")
    .argument("<name>", "the name of both")
    .option("--replication", "create only a user, with which another pair can follow this database", false)
    .action(async (service: string, name: string, { replication }: { replication: boolean }) => {
      const target = targetOf(await findDatabase(session, service));
      const created = await createDatabase(session, { ...target, name, isForReplication: replication });
      if (session.json()) print(true, created, String);
    });
  verb(
    "password",
    "give a user a new password, and roll it through the hosts that have its connection string",
  )
    .argument("<user>", "the database's user")
    .option("--yes", skipQuestion, false)
    .action(async (service: string, name: string, { yes }: { yes: boolean }) => {
      const { changePassword } = await import("./database/password.ts");
      await changePassword(session, service, { name, yes });
    });
  verb("checksums", "enable data checksums on both nodes, with one move")
    .option("--yes", skipQuestion, false)
    .action(async (service: string, { yes }: { yes: boolean }) => {
      const target = targetOf(await findDatabase(session, service));
      if (!session.json()) writeLine(checksumEffect);
      await askUnless(yes);
      await reportJob(session, await session.api().databases.enableChecksums.mutate(target));
    });
  verb("upgrade", "upgrade PostgreSQL to a new major version, after a rehearsal on a copy")
    .requiredOption("--to <version>", "the major version, such as 17", countParser(99))
    .option("--yes", skipQuestion, false)
    .action(async (service: string, { to, yes }: { to: number; yes: boolean }) => {
      const { upgrade } = await import("./database/upgrade.ts");
      await upgrade(session, service, { version: to, yes });
    });
  addActivity(verb, session);
  addBackups(verb, session);
  addCopies(verb, session);
  addMoveIn(verb, session);
}

function addActivity(verb: AddVerb, session: Session): void {
  verb("activity", "show the running queries, who blocks whom, and the statements that cost most")
    .option("--all", "list every session, also the idle ones", false)
    .action(async (service: string, { all }: { all: boolean }) => {
      const { showActivity } = await import("./database/activity.ts");
      await showActivity(session, service, all);
    });
  for (const [signal, description] of [
    ["cancel", "cancel a session's query"],
    ["terminate", "disconnect a session, and roll its transaction back"],
  ] as const)
    verb(signal, description)
      .argument("<pid>", "the session's process ID", countParser(2 ** 31 - 1))
      .option("--yes", skipQuestion, false)
      .action(async (service: string, pid: number, { yes }: { yes: boolean }) => {
        const { signalSession } = await import("./database/activity.ts");
        await signalSession(session, service, { signal, pid, yes });
      });
}

function addBackups(verb: AddVerb, session: Session): void {
  verb("backup", "take a backup now; the first time, set up daily backups and test the first one")
    .option("--machine <node>", "the machine that takes and tests the backups (default: the pair's witness)")
    .option("--directory <dir>", "the repository's directory on that machine, or in the bucket")
    .option("--key-secret <name>", "encrypt with this existing secret, instead of a new key")
    .option("--stanza <stanza>", "the name of the backups in the repository (default: PAIR-GROUP)")
    .option("--s3-endpoint <host>", "store the backups in S3; the secret key is read from a prompt or stdin")
    .option("--s3-bucket <name>", "the bucket, which must exist")
    .option("--s3-region <name>", "the bucket's region (default: us-east-1)")
    .option("--s3-access-key <id>", "the ID of the access key")
    .option("--s3-ca-file <path>", "the endpoint's CA certificate, on both nodes and the backup machine")
    .option("--yes", skipQuestion, false)
    .action(async (service: string, options: BackupOptions) => {
      const { backUp } = await import("./database/backup.ts");
      await backUp(session, service, options);
    });
  verb("test-restore", "prove the latest backup by restoring it on the backup machine").action(
    async (service: string) => {
      const target = targetOf(await findDatabase(session, service));
      await reportJob(session, await session.api().databases.backUp.mutate({ ...target, testOnly: true }));
    },
  );
  verb("restore", "restore the database to a point in time, and keep its previous data")
    .requiredOption("--to <time>", `local time, such as ${pointExamples}`, parsePoint)
    .option(
      "--backup <label>",
      "start from this backup (default: the newest undamaged one that leads to the time)",
    )
    .option("--yes", skipQuestion, false)
    .action(
      async (
        service: string,
        { to, backup, yes }: { to: number | "latest"; backup?: string; yes: boolean },
      ) =>
        restore(session, await findDatabase(session, service), {
          at: to === "latest" ? null : to,
          backup: backup ?? null,
          yes,
        }),
    );
}

function addCopies(verb: AddVerb, session: Session): void {
  verb("copy", "start a copy of the database on the backup machine, and print its connection string")
    .option(
      "--to <time>",
      `local time, such as ${pointExamples} (default: show the running copy)`,
      parsePoint,
    )
    .option(
      "--hours <hours>",
      `remove it after this time (default: ${copyHours.usual})`,
      countParser(copyHours.max),
    )
    .addOption(new Option("--remove", "remove the running copy now").conflicts(["to", "hours"]))
    .option("--yes", skipQuestion, false)
    .action(async (service: string, options: CopyOptions) => {
      const { copy } = await import("./database/copy.ts");
      await copy(session, service, options);
    });
  verb("recover", "bring a table or a database from the copy into production, under a new name")
    .argument("<database>", "the database in the copy")
    .argument("[table]", "only this table, such as orders or sales.orders")
    .option("--as <name>", "its name in production, which must be free (default: NAME_recovered)")
    .action(async (...words: [string, string, string | undefined, { as?: string }]) => {
      const [service, database, table, { as }] = words;
      const wanted = { database, table: table ?? null, as: as ?? recoveredName(database, table ?? null) };
      const target = await findGroup(session, service);
      await reportJob(session, await session.api().databases.recover.mutate({ ...target, ...wanted }));
    });
}

function addMoveIn(verb: AddVerb, session: Session): void {
  verb("follow", "copy an outside primary and follow it; without --host, copy the declared source again")
    .option("--host <host...>", "every server that can be the source's primary")
    .option("--port <port>", "their port (default: 5432)", countParser(65_535))
    .option("--user <name>", "a role with REPLICATION; its password is read from a prompt or stdin")
    .option("--tls-ca-file <path>", "verify the source with this CA certificate, which is on both nodes")
    .option(
      "--allow-clear-text",
      "accept a source without TLS; its data then crosses the network unencrypted",
    )
    .option("--will-reindex", "accept another collation version; you must run REINDEX after the cutover")
    .option("--leave-behind <what...>", "do without unlogged:DATABASE, slot:NAME, setting:NAME or role:NAME")
    .option("--yes", skipQuestion, false)
    .action(async (service: string, options: FollowOptions) => {
      const { follow } = await import("./database/follow.ts");
      await follow(session, service, options);
    });
  verb("cutover", "stop following and take writes, once the source has stopped and all its WAL has arrived")
    .option("--prepare", "only carry over the source's settings, and show what else would differ", false)
    .option("--source-lost", "cut over without that proof; commits that have not arrived are lost", false)
    .option("--yes", skipQuestion, false)
    .action(async (service: string, options: { prepare: boolean; sourceLost: boolean; yes: boolean }) => {
      const { prepare, sourceLost, yes } = options;
      const database = await findDatabase(session, service);
      if (!prepare) return await cutOver(session, database, { isSourceLost: sourceLost, yes });
      const { prepareCutover } = await import("./database/carry-over.ts");
      await prepareCutover(session, database, yes);
    });
}

const pointExamples = '"2026-12-15 14:30:05" or 20m (ago), or latest for the end of the archive';

function parsePoint(text: string): number | "latest" {
  if (text.toLowerCase() === "latest") return "latest";
  const at = parseTimeSpan(text, Date.now())?.from ?? -1;
  if (at < 0) throw new InvalidArgumentError(`Expected a time such as ${pointExamples}.`);
  return at;
}
