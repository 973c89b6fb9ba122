/** Debian's MediaWiki moves in by the guide, and ten users work in it through faults, releases and handovers. */
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { typed } from "../databases/site.ts";
import { owner, snapshot, waitForHealthyPair, webHosts } from "../fleet.ts";
import { sharedFile } from "../machines/installed.ts";
import { lose, patience } from "../replicated/pair.ts";
import { lab, until } from "../system.ts";
import { asRoot, controller, guide, oldServer, publish, rowsOf, siteName, useOldSite } from "./machines.ts";
import {
  addWorker,
  allIsUp,
  deploySite,
  issueCertificates,
  moveDatabase,
  onHosts,
  prepareReleases,
  serials,
  setUpHosts,
  shareState,
  stateOf,
} from "./move-in.ts";
import {
  everyUserDoes,
  expectNothingLost,
  failedSince,
  type Request,
  requestsSince,
  startUsers,
  stopUsers,
  userOf,
} from "./users.ts";
import { noteRuns, overlaps, runningOn, runs } from "./worker.ts";

useOldSite();

const slowly = { ...patience, interval: 500 };
const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;
const versions = () => onHosts("basename $(readlink /opt/wiki/current) | tr -d '\\n'");
const problems = async (code: string) => (await snapshot()).problems.filter((each) => each.code === code);
const hostsInUse = async () => new Set((await everyUserDoes("read")).map(({ host }) => host));

/** A host that some user is connected to. */
const busyHost = async () => [...(await hostsInUse())][0] ?? "";

async function withoutErrors(work: () => Promise<unknown>): Promise<void> {
  const since = Date.now();
  await work();
  await everyUserDoes("read");
  expect(failedSince(since)).toEqual([]);
  console.log(`0 of ${requestsSince(since).length} requests failed.`);
}

it("moves the database, the sessions and the uploads off the old server", async () => {
  await startUsers();
  await everyUserDoes("fetch");
  await stopUsers();
  await moveDatabase();
  await shareState();
  await expectNothingLost();
});

it("serves the site from the web hosts", async () => {
  await setUpHosts();
  await deploySite();
  await asRoot(oldServer, "systemctl stop nginx");
  await withoutErrors(startUsers);
  expect((await hostsInUse()).size).toBeGreaterThan(1);
});

it("gives each host its own certificate, and names a host whose certificate is wrong", async () => {
  await withoutErrors(issueCertificates);
  expect(new Set(await serials()).size).toBe(3);
  expect(await problems("certificate-differs")).toEqual([]);
  await stopUsers();
  const live = `/etc/letsencrypt/live/${siteName}`;
  await asRoot(
    "web-2",
    `cp -L ${live}/fullchain.pem good.pem
    openssl req -x509 -key ${live}/privkey.pem -subj /CN=${siteName} -out ${live}/fullchain.pem; systemctl reload nginx`,
  );
  const named = async () =>
    (await snapshot()).problems
      .filter(({ code }) => code.startsWith("certificate"))
      .map(({ message }) => message);
  await expect.poll(named, slowly).toContainEqual(expect.stringContaining("web-2"));
  await asRoot("web-2", `cat good.pem >${live}/fullchain.pem; systemctl reload nginx`);
  await expect.poll(named, slowly).toEqual([]);
  await allIsUp();
  await startUsers();
});

it("hands the job runner over 30 times, and never runs two", async () => {
  await Promise.all(webHosts.map(noteRuns));
  await addWorker();
  await lab({ verb: "kill", node: oldServer });
  await allIsUp();
  await withoutErrors(async () => {
    for (let left = 30; left > 0; left -= 1) {
      const before = runs().at(-1)?.host;
      await typed(guide.block("move web/jobs").trim());
      expect(runningOn()).toBeOneOf(webHosts.filter((host) => host !== before));
    }
  });
  expect(overlaps()).toEqual([]);
  const gaps = runs()
    .slice(-31)
    .flatMap((run, index, all) => (index > 0 ? run.from - (all[index - 1]?.to ?? 0) : []));
  console.log(`The longest handover took ${seconds(Math.max(...gaps))}.`);
  expect(Math.max(...gaps)).toBeLessThan(15_000);
});

it("keeps its users and its job runner when a web host loses power", async () => {
  const host = await busyHost();
  if (runs().at(-1)?.host !== host) await typed(`bulkhead move web/jobs --to ${host}`);
  const users = new Set((await everyUserDoes("read")).filter((each) => each.host === host).map(userOf));
  expect(users.size).toBeGreaterThan(0);
  const since = Date.now();
  await lab({ verb: "kill", node: host });
  const lostAt = Date.now();
  appendFileSync(sharedFile(host, "runs"), `stop ${lostAt}\n`);
  await everyUserDoes("edit");
  const hadArrived = (request: Request) => request.at < lostAt && users.has(userOf(request));
  const others = requestsSince(since).filter((request) => !hadArrived(request));
  const longestMs = Math.max(...others.map(({ at, doneAt }) => doneAt - at));
  await expect.poll(runningOn, slowly).toBeDefined();
  const workerMs = (runs().find(({ from }) => from > lostAt)?.from ?? Number.NaN) - since;
  console.log(
    `The slowest request took ${seconds(longestMs)}. The worker ran again after ${seconds(workerMs)}.`,
  );
  expect(others.filter(({ error }) => error)).toEqual([]);
  expect(longestMs).toBeLessThan(5000);
  expect(workerMs).toBeLessThan(15_000);
  await expectNothingLost();
  await withoutErrors(async () => {
    await lab({ verb: "heal", node: host });
    await allIsUp();
  });
  expect(overlaps()).toEqual([]);
});

it("takes edits again within 12 s after the primary loses power", async () => {
  const primary = await until("a primary", owner);
  const since = Date.now();
  await lose(primary);
  const lostAt = Date.now();
  await everyUserDoes("edit");
  const edits = requestsSince(lostAt + 1000).filter(({ operation, error }) => operation === "edit" && !error);
  const resumedMs = Math.min(...edits.map(({ doneAt }) => doneAt)) - since;
  console.log(`Edits resumed after ${seconds(resumedMs)}.`);
  await expectNothingLost();
  await lab({ verb: "heal", node: primary });
  await waitForHealthyPair();
  await allIsUp();
  expect(resumedMs).toBeLessThan(12_000);
});

it("releases ten versions without a failed request", async () => {
  await prepareReleases();
  const durations: number[] = [];
  await withoutErrors(async () => {
    for (let minor = 1; minor <= 10; minor += 1) {
      const version = `1.${minor}`;
      await publish(version);
      const since = Date.now();
      await typed(minor === 1 ? guide.block("--from").trim() : `bulkhead release web ${version} --yes`);
      durations.push(Date.now() - since);
      expect(await versions()).toEqual([version, version, version]);
    }
  });
  expect(new Set((await everyUserDoes("read")).map(({ version }) => version))).toEqual(new Set(["1.10"]));
  console.log(`With the script's own time, the releases took ${durations.map(seconds).join(", ")}.`);
  expect(Math.max(...durations)).toBeLessThan(60_000);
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

it("names a host that missed a release, and lets it catch up", async () => {
  await publish("2.2");
  await typed("bulkhead wlbs drainstop web:web-2");
  await lab({ verb: "kill", node: "web-2" });
  await expect
    .poll(async () => (await snapshot()).nodes.find(({ name }) => name === "web-2")?.online)
    .toBe(false);
  expect(await typed("bulkhead release web 2.2 --yes")).toContain("web-2");
  await lab({ verb: "heal", node: "web-2" });
  await expect.poll(() => problems("version-differs"), slowly).toMatchObject([{ nodes: ["web-2"] }]);
  await until("web-2 to start", () => typed("bulkhead wlbs start web:web-2"));
  await withoutErrors(() => typed("bulkhead release web --yes"));
  expect(await versions()).toEqual(["2.2", "2.2", "2.2"]);
  await expect.poll(() => problems("version-differs"), slowly).toEqual([]);
  const migrations = await rowsOf("SELECT count(*) FROM mediawiki.migrations GROUP BY version");
  expect(migrations).toEqual(Array(13).fill("1"));
  await allIsUp();
});

it.each([
  ["hangs", "pkill -STOP -x s3fs", "pkill -CONT -x s3fs"],
  ["is missing", "umount --lazy /srv/uploads", "mount /srv/uploads"],
])("gives no clients to a host whose mount %s", async (_, fault, repair) => {
  const host = await busyHost();
  await asRoot(host, fault);
  await expect.poll(() => problems("probe-fails"), slowly).toMatchObject([{ nodes: [host] }]);
  const answers = await asRoot(
    "client",
    `for n in $(seq 30); do curl -fsS -m 5 -o /dev/null -w '%header{x-host}\\n' https://${siteName}/api.php?format=json\\&action=query; done`,
  );
  expect(answers).not.toContain(host);
  await expect.poll(hostsInUse, slowly).not.toContain(host);
  await asRoot(host, repair);
  await allIsUp();
  await expectNothingLost();
});

it("moves users within 5 s off a host whose PHP has stopped", async () => {
  const host = await busyHost();
  const since = Date.now();
  await asRoot(host, "systemctl stop php8.4-fpm");
  await sleep(15_000);
  const lastErrorMs = Math.max(since, ...failedSince(since).map(({ doneAt }) => doneAt)) - since;
  console.log(`The last of ${failedSince(since).length} errors came after ${seconds(lastErrorMs)}.`);
  expect(lastErrorMs).toBeLessThan(5000);
  await asRoot(host, "systemctl start php8.4-fpm");
  await allIsUp();
});

it("shows the site as down within 15 s when PHP has stopped everywhere", async () => {
  const since = Date.now();
  await onHosts("systemctl stop php8.4-fpm");
  await expect.poll(() => stateOf("web/site"), slowly).toBe("down");
  console.log(`The site was shown as down after ${seconds(Date.now() - since)}.`);
  expect(Date.now() - since).toBeLessThan(15_000);
  await onHosts("systemctl start php8.4-fpm");
  await allIsUp();
  await everyUserDoes("edit");
  await expectNothingLost();
  expect(overlaps()).toEqual([]);
  expect([...guide.unused]).toEqual([]);
});
