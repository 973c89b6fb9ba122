/** A site on bare Debian, built by the manual's steps and playbook and at its settings. */
import { afterAll, beforeAll, beforeEach, expect } from "vitest";
import { cli } from "../cli.ts";
import { owner, pairView, servedBy, waitForHealthyPair } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import { runPlaybook } from "../machines/ansible.ts";
import type { Background } from "../machines/background.ts";
import { bareSystem } from "../machines/bare-system.ts";
import {
  all,
  asClient,
  createDatabase,
  front,
  pair,
  prepareMachine,
  prepareServers,
  sh,
  witness,
} from "../machines/first-site.ts";
import { enrollAsPrinted, installController } from "../machines/installed.ts";
import { command } from "../machines/manual.ts";
import {
  applyFirstFleet,
  bootOnly,
  runLocally,
  startMachines,
  waitUntilOnline,
  withLabFencing,
} from "../machines/steps.ts";
import { addShop, addShopRules, commits } from "../replicated/admin.ts";
import { heal, home, protectedPair } from "../replicated/pair.ts";
import { installed, until, vip } from "../system.ts";

const { BULKHEAD_SUITE: suite = "trixie" } = process.env;
export const controller = "web-3";
/** The lab's clients expect the database here. */
export const address = "10.77.0.50";
/** The site starts without this field, so that a test can add it. */
export const skipFencing = ", waitForFencing: false";

/** Each postmaster's process ID and start time, and the failures that Pacemaker has counted. */
export const servers = async (): Promise<unknown[]> => [
  await Promise.all(pair.map((node) => sh(node, `head -n 3 ${home}/main/postmaster.pid`))),
  (await pairView())?.groups.flatMap(({ resources }) => resources.map(({ failCount }) => failCount)),
];

/** Boots the machines before the file's tests, while `build` makes the controller's package. */
export function useBareMachines(build: () => Promise<string>): { packageFile: string } {
  const built = { packageFile: "" };
  let machines: Background | undefined;
  async function boot(): Promise<void> {
    machines = startMachines("--system", await bareSystem(suite));
    await bootOnly(machines, [...all, controller]);
  }
  beforeAll(async () => {
    [built.packageFile] = await Promise.all([build(), boot()]);
    installed.node = controller;
  });
  beforeEach(keepJournalsOnFailure);
  afterAll(() => machines?.stop());
  return built;
}

export async function buildSite(packageFile: string): Promise<void> {
  await Promise.all([
    installController(controller, packageFile),
    sh("client", "apt-get install --no-install-recommends postgresql"),
    ...all.map((node) => prepareMachine(node, suite)),
  ]);
  expect(await runLocally(command(/^bulkhead server setup-link/))).toContain(
    `https://${controller}:7700/setup?`,
  );
  const [output] = await Promise.all([
    runPlaybook(pair),
    ...[...front, witness].map((node) => enrollAsPrinted(controller, node)),
  ]);
  expect(output, "a token").not.toContain("bh1.");
  await Promise.all([waitUntilOnline(all), prepareServers()]);
  // Before the deployment, because a running pair rightly reports the moment in which only one node has the rules.
  await Promise.all(pair.map((node) => sh(node, `${addShopRules} /etc/postgresql/*/main/pg_hba.conf`)));
  await applyFirstFleet({
    without: ["intranet"],
    adapt: (text) => withLabFencing(text).replace("10.77.0.51", address).replace(skipFencing, ""),
  });
  await waitForHealthyPair();
  const primary = await until("a primary", owner);
  await createDatabase(primary);
  expect(await asClient("CREATE TABLE orders AS SELECT 7; TABLE orders", address)).toBe("7");
  await addShop(primary, []);
}

/** Repairs what an earlier test has left, and shows that clients are served. */
export async function resetSite(): Promise<void> {
  for (const node of all) await heal(node);
  if ((await pairView())?.groups.some(({ state }) => state === "offline"))
    await cli(0, "mscs", "online", "data:sql");
  await protectedPair();
  await until("both hosts to serve", () => servedBy(front));
  expect(await commits(`reset ${Date.now()}`)).toBe(true);
  expect(await sh("client", `curl -fsS http://${vip}/whoami`)).toMatch(/^web-[12]/);
}
