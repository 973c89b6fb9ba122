/** `bulkhead init`: asks for services, proposes their fleet file, and applies it. */
import { shellWord } from "@bulkhead/core/fleet";
import type { Command } from "commander";
import { deployPlan } from "../deploy.ts";
import { Failure } from "../failure.ts";
import type { Session } from "../session.ts";
import { writeFileContent, writeLine } from "../terminal.ts";
import { Dialog } from "./init/dialog.ts";

export function addInit(program: Command, session: Session): void {
  program
    .command("init")
    .description("set up new services on enrolled machines, by answering three questions for each")
    .option("--dry-run", "print the proposed fleet file instead of applying it", false)
    .action(async ({ dryRun }: { dryRun: boolean }) => {
      const dialog = new Dialog();
      await init(session, dialog, dryRun).finally(() => dialog.close());
    });
}

async function init(session: Session, dialog: Dialog, dryRun: boolean): Promise<void> {
  const { interview } = await import("./init/interview.ts");
  const api = session.api();
  const current = await api.intent.current.query();
  const { yaml, secrets } = await interview({ api, dialog }, current.yaml);
  if (dryRun) {
    for (const { name, cluster } of secrets)
      dialog.say(
        `Before you apply it, store the password: bulkhead secrets set ${shellWord(name)} --cluster ${shellWord(cluster)}`,
      );
    return writeFileContent(yaml);
  }
  const stored = secrets.length > 0 ? await api.secrets.list.query() : [];
  const replaced = secrets.filter(({ name, cluster }) =>
    stored.some((old) => old.name === name && old.cluster === cluster),
  );
  let isConfirmed = false;
  const confirm = async (): Promise<void> => {
    // The input may end here too.
    isConfirmed = await dialog.confirm("Apply this plan?", false).catch(() => false);
    if (!isConfirmed) throw new Failure("Nothing was applied.");
    dialog.close();
    writeLine("Deploying, and waiting until the services work.", "stderr");
  };
  try {
    // A plan needs its secrets.
    for (const secret of secrets) await api.secrets.set.mutate(secret);
    const plan = await api.plans.create.mutate({ yaml, base: current.planHash, brief: true });
    await deployPlan(session, plan, { wait: true, yes: true, rollback: true, override: [], confirm });
  } finally {
    if (!isConfirmed) {
      const added = secrets.filter((one) => !replaced.includes(one));
      await Promise.allSettled(
        added.map(({ name, cluster }) => api.secrets.remove.mutate({ name, cluster })),
      );
      for (const { name } of replaced) dialog.say(`The secret ${name} keeps its new value.`);
    }
  }
  if (!process.exitCode)
    writeLine(
      "Next: bulkhead status shows the services, bulkhead doctor their risks, and bulkhead export the fleet file.",
      "stderr",
    );
}
