/** `bulkhead database follow`: declares an outside primary as the database's source, and copies it. */

import {
  databasePath,
  databaseSecretName,
  withAccepted,
  withSource,
} from "@bulkhead/core/draft/database-edits";
import { type PlainMap, plainAt } from "@bulkhead/core/draft/plain-data";
import { shellWord } from "@bulkhead/core/fleet";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import { deployWithSecrets, type NewSecret } from "../../deploy-with-secrets.ts";
import { Failure } from "../../failure.ts";
import { print } from "../../output.ts";
import { readSecret } from "../../secret-input.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { carryOver } from "./carry-over.ts";
import { copySource, replaceWithSource } from "./copy-source.ts";
import { type Database, findDatabase, idOf } from "./find.ts";
import { askUnless, confirmLoss } from "./job.ts";

export interface FollowOptions {
  host?: string[];
  port?: number;
  user?: string;
  tlsCaFile?: string;
  allowClearText?: true;
  willReindex?: true;
  leaveBehind?: string[];
  yes: boolean;
}

const usageError = (message: string): Failure => new Failure(message, { exitCode: 2, wantsHint: false });

const replacementText = (database: Database): string[] => [
  `This replaces all data of ${idOf(database)} with a copy of the source.`,
  "- The service takes no connections until you cut over.",
  "- The present data is kept on both nodes, beside the data directory.",
  "- The source's settings are then added to the fleet file.",
];

export async function follow(session: Session, service: string, options: FollowOptions): Promise<void> {
  const { host, port, user, tlsCaFile, allowClearText, willReindex, leaveBehind, yes } = options;
  if ((host ?? port ?? user ?? tlsCaFile ?? allowClearText) !== undefined && !(host && user))
    throw usageError("To name a source, specify both --host and --user.");
  const database = await findDatabase(session, service);
  const current = await session.api().intent.current.query();
  const file = readFleetData(current.yaml);
  if (!host && !plainAt(file, ...(databasePath(file, database) ?? []), "follow"))
    throw usageError(`${idOf(database)} has no source yet. Name it with --host and --user.`);
  if ((host ?? willReindex ?? leaveBehind) === undefined) {
    await confirmLoss(yes, replacementText(database));
    const job = await copySource(session, database);
    if (job.state === "done") await carryOver(session, database, yes);
    return session.json() ? print(true, job, String) : showNextSteps(database);
  }
  // A follower only gets the new settings. Any other database has data of its own, which no deployment replaces.
  const needsCopy = database.following === null;
  const { edited, secrets } = await declare(file, database, options);
  const deployment = await deployWithSecrets(session, {
    yaml: withFleetData(current.yaml, edited),
    base: current.planHash,
    secrets,
    yes,
    confirm: () => (needsCopy ? confirmLoss(yes, replacementText(database)) : askUnless(yes)),
  });
  if (deployment === null) return;
  const job = deployment.state === "done" && needsCopy ? await replaceWithSource(session, database) : null;
  const hasCopy = job
    ? job.state === "done"
    : deployment.state === "done" && database.following?.state !== "copying";
  const preparation = hasCopy ? await carryOver(session, database, yes) : null;
  return session.json() ? print(true, { deployment, job, preparation }, String) : showNextSteps(database);
}

async function declare(
  file: PlainMap,
  database: Database,
  { host, port, user, tlsCaFile, allowClearText, willReindex, leaveBehind }: FollowOptions,
): Promise<{ edited: PlainMap; secrets: NewSecret[] }> {
  if (!host || !user)
    return { edited: withAccepted(file, database, { willReindex, leaveBehind }), secrets: [] };
  const name = databaseSecretName("source", database.group);
  const value = await readSecret(`Password of ${user}`);
  const hosts = host.flatMap((each) => each.split(",")).filter(Boolean);
  const source = {
    hosts,
    port,
    user,
    passwordSecret: name,
    tlsCaFile,
    allowClearText,
    willReindex,
    leaveBehind,
  };
  return {
    edited: withSource(file, database, source),
    secrets: [{ name, cluster: database.cluster, value }],
  };
}

function showNextSteps(database: Database): void {
  if (process.exitCode) return;
  const id = idOf(database);
  writeLine(
    `To see the lag: bulkhead show ${shellWord(id)}\nTo check for new differences: bulkhead database cutover ${shellWord(id)} --prepare\nTo move in, shut the source down, and run: bulkhead database cutover ${shellWord(id)}`,
    "stderr",
  );
}
