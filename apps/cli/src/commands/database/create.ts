/** Creates a user and its database, and prints their connection string. */

import type { CreatedDatabase, DatabaseTarget } from "@bulkhead/api";
import { secretReference } from "@bulkhead/core/secrets";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { idOf } from "./find.ts";

/** Only the connection string goes to stdout, so that a script can capture it. With --json, the caller prints. */
export async function createDatabase(
  session: Session,
  request: DatabaseTarget & { name: string; isForReplication: boolean },
): Promise<CreatedDatabase> {
  const created = await session.api().databases.create.mutate(request);
  if (created.loginError !== null) process.exitCode = 1;
  if (session.json()) return created;
  const what = request.isForReplication ? "replication user" : "user and database";
  writeLine(
    `Created the ${what} ${request.name} in ${idOf(request)}. Save this connection string, because its password is not shown again:`,
    "stderr",
  );
  writeLine(created.uri);
  if (created.secret !== undefined)
    writeLine(
      `In the fleet file, an application's environment gets it as "${secretReference(created.secret)}".`,
      "stderr",
    );
  writeLoginAdvice(created);
  return created;
}

export function writeLoginAdvice({ loginError, missingClients }: CreatedDatabase): void {
  if (loginError !== null) writeLine(`The test login failed: ${loginError}`, "stderr");
  if (!missingClients) return;
  const place = missingClients.isDeclared
    ? "the database's clients in the fleet file"
    : "pg_hba.conf on both nodes, and reload them";
  writeLine(
    [`To admit it from the web hosts, add this to ${place}:`, ...missingClients.lines].join("\n  "),
    "stderr",
  );
}
