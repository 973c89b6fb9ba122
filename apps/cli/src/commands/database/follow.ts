/** `bulkhead database follow`: declares an outside primary as the database's source, and copies it. */

import { databasePath, databaseSecretName, withSource } from "@bulkhead/core/draft/database-edits";
import { plainAt } from "@bulkhead/core/draft/plain-data";
import { shellWord } from "@bulkhead/core/fleet";
import { readFleetData, withFleetData } from "@bulkhead/spec/document";
import { deployWithSecrets } from "../../deploy-with-secrets.ts";
import { Failure } from "../../failure.ts";
import { print } from "../../output.ts";
import { readSecret } from "../../secret-input.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { copySource, replaceWithSource } from "./copy-source.ts";
import { type Database, findDatabase, idOf } from "./find.ts";
import { askUnless, confirmLoss } from "./job.ts";

export interface FollowOptions {
  host?: string[];
  port?: number;
  user?: string;
  tlsCaFile?: string;
  willReindex?: true;
  yes: boolean;
}

const usageError = (message: string): Failure => new Failure(message, { exitCode: 2, wantsHint: false });

const replacementText = (database: Database): string[] => [
  `This replaces all data of ${idOf(database)} with a copy of the source.`,
  "- The service takes no connections until you cut over.",
  "- The present data is kept on both nodes, beside the data directory.",
];

export async function follow(session: Session, service: string, options: FollowOptions): Promise<void> {
  const { host, port, user, tlsCaFile, willReindex, yes } = options;
  const isDeclaring = (host ?? port ?? user ?? tlsCaFile ?? willReindex) !== undefined;
  if (isDeclaring && !(host && user)) throw usageError("To name a source, specify both --host and --user.");
  const database = await findDatabase(session, service);
  const current = await session.api().intent.current.query();
  const file = readFleetData(current.yaml);
  if (!host || !user) {
    if (!plainAt(file, ...(databasePath(file, database) ?? []), "follow"))
      throw usageError(`${idOf(database)} has no source yet. Name it with --host and --user.`);
    await confirmLoss(yes, replacementText(database));
    const job = await copySource(session, database);
    return session.json() ? print(true, job, String) : showNextSteps(database);
  }
  const name = databaseSecretName("source", database.group);
  const value = await readSecret(`Password of ${user}`);
  const hosts = host.flatMap((each) => each.split(",")).filter(Boolean);
  const source = { hosts, port, user, passwordSecret: name, tlsCaFile, willReindex };
  // A follower only gets the new settings. Any other database has data of its own, which no deployment replaces.
  const needsCopy = database.following === null;
  const deployment = await deployWithSecrets(session, {
    yaml: withFleetData(current.yaml, withSource(file, database, source)),
    base: current.planHash,
    secrets: [{ name, cluster: database.cluster, value }],
    confirm: () => (needsCopy ? confirmLoss(yes, replacementText(database)) : askUnless(yes)),
  });
  if (deployment === null) return;
  const job = deployment.state === "done" && needsCopy ? await replaceWithSource(session, database) : null;
  return session.json() ? print(true, { deployment, job }, String) : showNextSteps(database);
}

function showNextSteps(database: Database): void {
  if (process.exitCode) return;
  const id = idOf(database);
  writeLine(
    `To see the lag: bulkhead show ${shellWord(id)}\nTo move in, shut the source down, and run: bulkhead database cutover ${shellWord(id)}`,
    "stderr",
  );
}
