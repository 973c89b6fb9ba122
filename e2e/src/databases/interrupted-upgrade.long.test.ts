/** A major upgrade whose new version doesn't start, and upgrades that lose the controller or a node at each step. */
import { expect, it } from "vitest";
import { seconds } from "../application/shown.ts";
import { waitForHealthyPair } from "../fleet.ts";
import { installPrograms, onBoth } from "../postgresql/programs.ts";
import { longestPause, protectedPair, sh, whileWriting } from "../replicated/pair.ts";
import { mutate } from "../system.ts";
import { finished, type Job, killController, powerCycle, reach } from "./jobs.ts";
import { init, openShop, typed, useMachines } from "./site.ts";
import { expectVersion, fill } from "./upgrades.ts";

useMachines();

/** Each with its position, and the node that it concerns. */
const steps = [
  ["configure", 3, "replica"],
  ["rehearse", 4, "primary"],
  ["offline", 5, "primary"],
  ["convert", 6, "primary"],
  ["the replica's switch", 7, "replica"],
  ["the primary's switch", 8, "primary"],
  ["online", 9, "primary"],
  ["analyze", 11, "primary"],
  ["protect", 12, "replica"],
] as const;

/** Only a new, empty database can be upgraded to the same version again. */
async function startOver(whileOffline = async () => {}): Promise<void> {
  await typed("bulkhead mscs offline data/sql --yes");
  await whileOffline();
  // By renaming, as the jobs do, because a test of the disk can still write after the stop.
  await onBoth(`rm -rf /etc/postgresql/* /var/lib/postgresql/previous; mkdir /var/lib/postgresql/previous
    mv /var/lib/postgresql/1* /var/lib/postgresql/previous
    pg_createcluster --locale C.UTF-8 --port 5432 --start-conf manual 17 main -- --no-sync; sync`);
  await typed("bulkhead mscs online data/sql");
  await waitForHealthyPair();
  await openShop();
  await protectedPair();
}

async function upgradeWith(interrupt: (id: string) => Promise<void>): Promise<Job> {
  let job!: Job;
  await whileWriting(async () => {
    const { id } = await mutate<Job>("databases.upgrade", { cluster: "data", group: "sql", version: 18 });
    await interrupt(id);
    job = await finished(id);
    console.log(`${job.state}: ${job.message}`);
    expect(job.message).toMatch(
      job.state === "done" ? /runs PostgreSQL 18/ : /still has PostgreSQL 17, with every commit\.$/,
    );
    await expectVersion(job.state === "done" ? 18 : 17);
  });
  if (job.state === "done") await startOver();
  return job;
}

// Both versions have one source, because pg_upgrade can refuse a minor version that is older than the data's.
it("init sets the site up, and conda-forge provides PostgreSQL 17 and 18", async () => {
  await init();
  await startOver(async () => {
    // conda-forge's psql looks for the socket elsewhere.
    await onBoth("mv /usr/lib/postgresql/17 /opt/postgresql; ln -s /opt/postgresql/bin/psql /usr/local/bin");
    for (const version of [17, 18]) await installPrograms(version);
    await onBoth("sync");
  });
});

it("returns to the old version if the new one doesn't start", async () => {
  const { primary } = await protectedPair();
  const job = await upgradeWith(async (id) => {
    await reach(id, 4);
    // pg_upgrade's servers have their own pg_hba.conf.
    await sh(primary, "echo 'host all all nonsense/99 trust' >>/etc/postgresql/18/main/pg_hba.conf");
  });
  expect(job.message).toContain('Halted at the step "Bring the database online"');
});

it("upgrades 200 MB", async () => {
  await fill((await protectedPair()).primary, 200);
  const pauseMs = await longestPause(() =>
    typed("bulkhead database upgrade sql --to 18 --yes").then(() => {}),
  );
  console.log(`The upgrade of 200 MB took ${seconds(pauseMs)} without commits.`);
  await expectVersion(18);
  await startOver();
});

it("continues after the controller is killed at each step", async () => {
  const job = await upgradeWith(async (id) => {
    for (const [, position] of steps) {
      console.log(`Killing the controller in: ${await reach(id, position)}`);
      await killController();
    }
  });
  expect(job.state).toBe("done");
});

it.each(steps)(
  "continues, or the old version serves, after a power loss in %s",
  async (_, position, role) => {
    const node = (await protectedPair())[role];
    await upgradeWith(async (id) => {
      console.log(`Killing ${node} in: ${await reach(id, position)}`);
      await powerCycle(node);
    });
  },
);
