/** New versions of the wiki are released as the guide says, while ten users work in it. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { typed } from "../databases/site.ts";
import { servedBy, waitUntilOffline, webHosts } from "../fleet.ts";
import { sharedFile } from "../machines/installed.ts";
import { waitUntilOnline } from "../machines/steps.ts";
import { lab } from "../system.ts";
import { asRoot, controller, guide, oldServer, publish, rowsOf, useOldSite } from "./machines.ts";
import {
  addWorker,
  deploySite,
  issueCertificates,
  moveDatabase,
  onHosts,
  prepareReleases,
  setUpHosts,
  shareState,
} from "./move-in.ts";
import { allIsUp, problems, seconds, slowly } from "./shown.ts";
import { everyUserDoes, expectNothingLost, requestsSince, startUsers, withoutErrors } from "./users.ts";
import { noteRuns, overlaps } from "./worker.ts";

useOldSite();

const versions = () => onHosts("basename $(readlink /opt/wiki/current) | tr -d '\\n'");

/** The total time of all runs of the release script. */
const scriptMs = () =>
  webHosts
    .flatMap((host) => readFileSync(sharedFile(host, "script-ms"), "utf8").split("\n"))
    .reduce((sum, line) => sum + Number(line), 0);

it("moves in by every step of the guide", async () => {
  await moveDatabase();
  await shareState();
  await setUpHosts();
  await deploySite();
  await issueCertificates();
  await Promise.all(webHosts.map(noteRuns));
  await addWorker();
  await lab({ verb: "kill", node: oldServer });
  await prepareReleases();
  await allIsUp();
  await typed(guide.block("move web/jobs").trim());
  await startUsers();
});

const durations: number[] = [];

it("releases ten versions without a failed request", async () => {
  await withoutErrors(async () => {
    for (let minor = 1; minor <= 10; minor += 1) {
      const version = `1.${minor}`;
      await publish(version);
      const [since, scriptBefore] = [Date.now(), scriptMs()];
      await typed(minor === 1 ? guide.block("--from").trim() : `bulkhead release web ${version} --yes`);
      durations.push(Date.now() - since - (scriptMs() - scriptBefore));
      expect(await versions()).toEqual([version, version, version]);
    }
  });
  expect(new Set((await everyUserDoes("read")).map(({ version }) => version))).toEqual(new Set(["1.10"]));
  console.log(`Without the script's own time, the releases took ${durations.map(seconds).join(", ")}.`);
  expect(overlaps()).toEqual([]);
}, 900_000);

it("takes back a release that breaks on the last host", async () => {
  await publish("2.0", 'if (PHP_SAPI !== "cli" && gethostname() === "web-3") no_such_function();');
  const since = Date.now();
  await withoutErrors(() => typed("bulkhead release web 2.0 --yes", { exitCode: 1 }));
  expect(requestsSince(since).map(({ version }) => version)).toContain("2.0");
  expect(await versions()).toEqual(["1.10", "1.10", "1.10"]);
  await allIsUp();
});

it("finishes a release whose controller is killed", async () => {
  await publish("2.1");
  await withoutErrors(async () => {
    const release = typed("bulkhead release web 2.1 --yes");
    await expect.poll(versions, slowly).toContain("2.1");
    await asRoot(controller, "systemctl kill --signal KILL --kill-whom main bulkhead");
    expect(await versions()).toContain("1.10");
    await release;
  });
  expect(await versions()).toEqual(["2.1", "2.1", "2.1"]);
  await allIsUp();
});

it("names a host that missed a release, and catches it up automatically", async () => {
  await publish("2.2");
  await typed("bulkhead wlbs drainstop web:web-2 --wait");
  await lab({ verb: "kill", node: "web-2" });
  await waitUntilOffline("web-2");
  expect(await typed("bulkhead release web 2.2 --yes")).toContain("web-2");
  await lab({ verb: "heal", node: "web-2" });
  await expect.poll(() => problems("version-differs"), slowly).toMatchObject([{ nodes: ["web-2"] }]);
  await waitUntilOnline(["web-2"]);
  expect(await versions()).toEqual(["2.2", "2.1", "2.2"]);
  await withoutErrors(async () => {
    await typed("bulkhead wlbs start web:web-2");
    await expect.poll(() => servedBy(webHosts), { ...slowly, timeout: 180_000 }).toBeTruthy();
    expect(await versions()).toEqual(["2.2", "2.2", "2.2"]);
  });
  await expect.poll(() => problems("version-differs"), slowly).toEqual([]);
  const migrations = await rowsOf("SELECT count(*) FROM mediawiki.migrations GROUP BY version");
  expect(migrations).toEqual(Array(13).fill("1"));
  await allIsUp();
  await expectNothingLost();
  expect(overlaps()).toEqual([]);
  expect([...guide.unused]).toEqual([]);
});

// This comes last, because the first failure ends the run.
it("has taken under 60 s for each of the ten releases, plus the script's own time", () => {
  expect(durations).toHaveLength(10);
  expect(Math.max(...durations)).toBeLessThan(60_000);
});
