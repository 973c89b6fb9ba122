/** `bulkhead secrets`: named secrets that the fleet file refers to. */

import type { SecretView } from "@bulkhead/api";
import { secretReference } from "@bulkhead/core/secrets";
import type { Command } from "commander";
import { deployPlan } from "../deploy.ts";
import { Failure } from "../failure.ts";
import { print, table, timeText } from "../output.ts";
import { promptFor } from "../prompt.ts";
import { pipedSecret } from "../secret-input.ts";
import type { Session } from "../session.ts";
import { writeLine } from "../terminal.ts";

interface Scope {
  cluster?: string;
}

export function addSecrets(program: Command, session: Session): void {
  const secrets = program
    .command("secrets")
    .description("manage the passwords and keys that the fleet file refers to");
  const list = async () => print(session.json(), await session.api().secrets.list.query(), listText);
  secrets.action(list);
  secrets.command("list").description("list the secrets, without their values").action(list);
  secrets
    .command("set")
    .description("store a secret, reading the value from a prompt or standard input")
    .argument("<name>")
    .option(
      "--cluster <name>",
      "restrict the secret to this cluster or pair, whose admins can then change it",
    )
    .option("--apply", "deploy the new value to the clusters and pairs that use the secret", false)
    // Commander's own error message would echo the value.
    .allowExcessArguments()
    .action(async (name: string, { cluster, apply }: Scope & { apply: boolean }, { args }: Command) => {
      if (args.length > 1 || name.includes("="))
        throw new Failure(
          "Pass only the name, because arguments end up in your shell history. Type the value at the prompt or pipe it in.",
          { exitCode: 2 },
        );
      const value = await readValue(name);
      const stored = await session.api().secrets.set.mutate({ name, cluster, value });
      if (apply && clustersBehind(stored).length > 0) await deploySecret(session, stored);
      else print(session.json(), stored, setText);
    });
  secrets
    .command("remove")
    .description("delete a secret that is no longer deployed")
    .argument("<name>")
    .option("--cluster <name>", "the cluster or pair that the secret is restricted to")
    .action(async (name: string, { cluster }: Scope) => {
      const done = await session.api().secrets.remove.mutate({ name, cluster });
      print(session.json(), done, ({ removed }) => `Removed secret ${removed}.`);
    });
}

async function readValue(name: string): Promise<string> {
  if (!process.stdin.isTTY) return await pipedSecret();
  const [value = "", again] = await promptFor(
    { question: `Value for ${name}:`, isSecret: true },
    { question: "Confirm value:", isSecret: true },
  );
  if (value !== again) throw new Failure("The values do not match. Nothing was stored.");
  return value;
}

function clustersBehind({ version, usedBy }: SecretView): string[] {
  return usedBy.filter((use) => use.version !== version).map(({ cluster }) => cluster);
}

async function deploySecret(session: Session, secret: SecretView): Promise<void> {
  writeLine(`Stored secret ${secret.name} (version ${secret.version}).`, "stderr");
  const api = session.api();
  const { yaml, planHash: base } = await api.intent.current.query();
  const plan = await api.plans.create.mutate({
    yaml,
    base,
    only: clustersBehind(secret),
    brief: !session.json(),
  });
  await deployPlan(session, plan, { wait: true, yes: false, rollback: true, override: [] });
}

function setText(secret: SecretView): string {
  const { name, version, usedBy } = secret;
  const stored = `Stored secret ${name} (version ${version}).`;
  const behind = clustersBehind(secret);
  if (behind.length > 0)
    return `${stored} The previous value stays in use in ${behind.join(", ")} until you apply the fleet file again, unchanged or with --only, which restarts the resources that use it.`;
  return usedBy.length > 0
    ? `${stored} It is already deployed.`
    : `${stored} Use it in the fleet file as "${secretReference(name)}".`;
}

function listText(secrets: readonly SecretView[]): string {
  if (secrets.length === 0) return "No secrets yet. To store one, run: bulkhead secrets set NAME";
  const rows = secrets.map(({ name, cluster, version, setAt, setBy, usedBy }) => [
    name,
    cluster ?? "(fleet)",
    String(version),
    timeText(setAt),
    setBy,
    usedBy
      .map((use) => (use.version === version ? use.cluster : `${use.cluster} (still version ${use.version})`))
      .join(", "),
  ]);
  return table(["name", "for", "version", "set", "by", "deployed in"], rows);
}
