/** Gives a user a new password, and prints its connection string. */

import { passwordEffects } from "@bulkhead/core/mscs/database-text";
import { connectionSecretName } from "@bulkhead/core/secrets";
import { print } from "../../output.ts";
import type { Session } from "../../session.ts";
import { writeLine } from "../../terminal.ts";
import { writeLoginAdvice } from "./create.ts";
import { findGroup } from "./find.ts";
import { askUnless, watchJob } from "./job.ts";

/** The connection string is printed first, so that Ctrl-C cannot lose it. */
export async function changePassword(
  session: Session,
  service: string,
  { name, yes }: { name: string; yes: boolean },
): Promise<void> {
  const api = session.api();
  const target = await findGroup(session, service);
  const secret = connectionSecretName(target.cluster, target.group, name);
  const uses =
    (await api.secrets.list.query()).find((one) => one.name === secret && one.cluster === null)?.usedBy ?? [];
  for (const line of passwordEffects(
    name,
    uses.map(({ cluster }) => cluster),
  ))
    writeLine(line, "stderr");
  await askUnless(yes);
  const changed = await api.databases.changePassword.mutate({ ...target, name });
  if (changed.loginError !== null) process.exitCode = 1;
  if (!session.json()) {
    writeLine("This is the new connection string. Its password is not shown again:", "stderr");
    writeLine(changed.uri);
    writeLoginAdvice(changed);
  }
  const job = changed.job && (await watchJob(session, changed.job));
  if (session.json()) print(true, { ...changed, job }, String);
}
