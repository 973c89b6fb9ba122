/** The steps of `bulkhead init`: the questions, the deployment, and the work on new databases. */

import { shellWord } from "@bulkhead/core/fleet";
import { deployWithSecrets } from "../../deploy-with-secrets.ts";
import { Failure } from "../../failure.ts";
import { print } from "../../output.ts";
import { isInteractive } from "../../prompt.ts";
import type { Session } from "../../session.ts";
import { writeFileContent } from "../../terminal.ts";
import { secretsOfKey, showKey } from "../database/backup-key.ts";
import {
  askAboutDatabases,
  checkFlags,
  createCommand,
  type DatabaseFlags,
  type DatabaseResult,
  finishDatabase,
} from "./databases.ts";
import type { Dialog } from "./dialog.ts";
import { interview } from "./interview.ts";
import { type SiteFlags, SiteQuestions } from "./sites.ts";

export interface InitOptions extends DatabaseFlags, SiteFlags {
  stateless?: true;
  dryRun: boolean;
}

export async function init(session: Session, dialog: Dialog, options: InitOptions): Promise<void> {
  checkFlags(options);
  const sites = new SiteQuestions(dialog, options, isInteractive());
  const api = session.api();
  const current = await api.intent.current.query();
  const tools = { api, dialog, sites, canAsk: isInteractive(), isStateless: options.stateless ?? false };
  const { yaml: proposed, secrets } = await interview(tools, current.yaml);
  const { yaml, databases } = await askAboutDatabases(tools, { deployed: current.yaml, proposed }, options);
  const keys = databases.flatMap(({ key }) => key ?? []);
  const keySecrets = keys.flatMap(secretsOfKey);
  if (options.dryRun) {
    const needed = { "the password": secrets, "a long random key for the backups": keySecrets };
    for (const [what, list] of Object.entries(needed))
      for (const { name, cluster } of list)
        dialog.say(
          `Before you apply it, store ${what}: bulkhead secrets set ${shellWord(name)} --cluster ${shellWord(cluster)}`,
        );
    for (const database of databases)
      if (database.name !== null) dialog.say(`After you apply it, run: ${createCommand(database)}`);
    return writeFileContent(yaml);
  }
  const deployment = await deployWithSecrets(session, {
    yaml,
    base: current.planHash,
    secrets: [...secrets, ...keySecrets],
    async confirm(): Promise<void> {
      // The input may end here too.
      const isConfirmed = await dialog.confirm("Apply this plan?", false).catch(() => false);
      if (!isConfirmed) throw new Failure("Nothing was applied.");
      dialog.close();
      for (const key of keys) showKey(key);
      dialog.say("Deploying, and waiting until the services work.");
    },
  });
  if (deployment === null) return;
  const results: DatabaseResult[] = [];
  if (!process.exitCode)
    for (const database of databases)
      results.push(await finishDatabase(session, database, deployment.startedAt));
  const hasWork = databases.some(({ name, key }) => name ?? key);
  if (session.json()) print(true, hasWork ? { ...deployment, databases: results } : deployment, String);
  if (process.exitCode) return;
  dialog.say(
    "Next: bulkhead status shows the services, bulkhead doctor their risks, and bulkhead export the fleet file.",
  );
  for (const line of await remainingSteps(session)) dialog.say(line);
}

/** The controller's serious risks, which only an admin can remove. */
async function remainingSteps(session: Session): Promise<string[]> {
  // The service is deployed, so a report that fails or is refused to this role must not fail the command.
  const report = await session
    .api()
    .doctor.report.query({ name: "controller" })
    .catch(() => null);
  const steps = (report?.risks ?? [])
    .filter(({ severity, acceptance }) => severity === "serious" && !acceptance)
    .map(({ message, fix }, index) => `  ${index + 1}. ${message}\n     ${fix}`);
  return steps.length === 0 ? [] : ["Before production:", ...steps];
}
