/** The first fleet's replicated database. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import { waitForHealthyPair } from "../fleet.ts";
import { command } from "../machines/manual.ts";
import { deploy, drillWithBmcs, loseWithBmc, usePair } from "./first-fleet-pair.ts";
import { Ledger } from "./ledger.ts";
import { expectNoRestart, ownerOf } from "./owners.ts";
import { slowMs } from "./vm.ts";

const login = { user: "app", password: "app-password" };
/** The manual admits the database's clients only from the nodes' subnet, so this one is not behind the router. */
const ledger = new Ledger("10.77.0.51", login);

async function expectServed() {
  expect(await ledger.lostRows()).toEqual([]);
}

usePair();
afterAll(() => ledger.stop());

it("serves clients", async () => {
  await deploy("sql");
  const typed = `printf '%s\\n' ${login.password} ${login.password}`;
  await (await ownerOf("sql")).sh(`${typed} | ${command(/createuser/)}; ${command(/createdb/)}`);
  await ledger.start();
  await expectServed();
});

it("rides out a 3 s pause of the database's machine", async () => {
  const owner = await ownerOf("sql");
  const membershipAndServer = () =>
    owner.sh("corosync-cmapctl runtime.members | grep join_count; pgrep --oldest --exact postgres");
  const before = await membershipAndServer();
  await expectNoRestart(async () => {
    await owner.pause(3000);
    const resumedAt = performance.now();
    console.log(
      `First write ${Math.round((await ledger.firstCommitAfter(resumedAt)) - resumedAt)} ms after the pause`,
    );
    // Longer than the token and watchdog timeouts together.
    await pause(30_000);
    await expectServed();
  });
  await waitForHealthyPair(slowMs);
  expect(await membershipAndServer()).toBe(before);
  expect(await ownerOf("sql")).toBe(owner);
});

it("takes over from a node that loses power along with its BMC", () => loseWithBmc("sql", expectServed));

it("passes a drill, in which the BMCs reset both nodes", async () => {
  await drillWithBmcs();
  await expectServed();
});
