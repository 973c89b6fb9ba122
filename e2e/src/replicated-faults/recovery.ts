/** Waits until the pair is protected again, doing only what Bulkhead's problems ask an admin to do. */
import { expectHealthyPair, groupOwner, snapshot } from "../fleet.ts";
import { bulkhead, inNode, lab, until } from "../system.ts";
import { pairNodes } from "./faults.ts";

/** How long the pair gets to recover before, and after, an admin helps. */
const patienceMs = 75_000;

/** Forced promotions and confirmations are left out, because they could hide a loss. */
const harmlessCommand = /\bmscs (?:clear|online)(?: data[\w:./-]*)?/;

/** Asks PostgreSQL too, because Bulkhead may not have noticed the latest fault yet. */
export async function isProtected(): Promise<true | null> {
  const primary = await groupOwner("sql");
  if (primary === null || !(await expectHealthyPair().catch(() => false))) return null;
  const query = "SELECT sync_state FROM pg_stat_replication WHERE state = 'streaming'";
  const psql = ["runuser", "-u", "postgres", "--", "timeout", "5", "psql", "-XAtc", query];
  return (await inNode(primary, psql)).stdout.trim() === "sync" ? true : null;
}

async function pairProblems(): Promise<string[]> {
  const { problems } = await snapshot();
  return problems
    .filter(({ place }) => place.kind === "mscs")
    .map(({ message, fix }) => `${message} ${fix ?? ""}`.trim());
}

const becomesProtected = (): Promise<boolean> =>
  until("protection", isProtected, patienceMs).catch(() => false);

export interface Recovery {
  /** The problem whose fix was followed; null = the pair recovered without help. */
  help: string | null;
  /** The pair's problems if it did not recover; null = it is protected. */
  stuck: string[] | null;
}

export async function recover(): Promise<Recovery> {
  if (await becomesProtected()) return { help: null, stuck: null };
  const help = (await pairProblems()).find((text) => harmlessCommand.test(text)) ?? null;
  const command = harmlessCommand.exec(help ?? "")?.[0].replace(/\.$/, "");
  if (command !== undefined) await bulkhead(...command.split(" "));
  return { help, stuck: (await becomesProtected()) ? null : await pairProblems() };
}

/** After a run that has failed, so that the others can still run. */
export async function recoverByReboot(): Promise<boolean> {
  for (const verb of ["kill", "heal"] as const) for (const node of pairNodes) await lab({ verb, node });
  return (await recover()).stuck === null;
}
