/** Debian's MediaWiki moves in by the guide, and ten users work in it through faults and handovers. */
import { appendFileSync, rmSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { typed } from "../databases/site.ts";
import { owner, snapshot, waitForHealthyPair, webHosts } from "../fleet.ts";
import { sharedFile } from "../machines/installed.ts";
import { lose } from "../replicated/pair.ts";
import { lab, until } from "../system.ts";
import { asRoot, guide, oldServer, siteName, useOldSite } from "./machines.ts";
import {
  addWorker,
  deploySite,
  issueCertificates,
  moveDatabase,
  onHosts,
  serials,
  setUpHosts,
  shareState,
} from "./move-in.ts";
import { allIsUp, problems, seconds, slowly, stateOf } from "./shown.ts";
import {
  everyUserDoes,
  expectNothingLost,
  failedSince,
  type Request,
  requestsSince,
  startUsers,
  stopUsers,
  userOf,
  withoutErrors,
} from "./users.ts";
import { noteRuns, overlaps, runningOn, runs } from "./worker.ts";

useOldSite();

const hostsInUse = async () => new Set((await everyUserDoes("read")).map(({ host }) => host));

/** A host that some user is connected to. */
const busyHost = async () => [...(await hostsInUse())][0] ?? "";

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
  // Otherwise the result would depend on when the next edit is due.
  writeFileSync(sharedFile("client", "users.log.only-edits"), "");
  await everyUserDoes("edit");
  rmSync(sharedFile("client", "users.log.only-edits"));
  const edits = requestsSince(lostAt + 1000).filter(({ operation, error }) => operation === "edit" && !error);
  const resumedMs = Math.min(...edits.map(({ doneAt }) => doneAt)) - since;
  console.log(`Edits resumed after ${seconds(resumedMs)}.`);
  await expectNothingLost();
  await lab({ verb: "heal", node: primary });
  await waitForHealthyPair();
  await allIsUp();
  expect(resumedMs).toBeLessThan(12_000);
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
  const status = await typed("bulkhead status", { exitCode: 6 });
  expect(status).toContain("Start or repair the application on");
  expect(status).not.toContain("nginx.service");
  await onHosts("systemctl start php8.4-fpm");
  await allIsUp();
  await everyUserDoes("edit");
  await expectNothingLost();
  expect(overlaps()).toEqual([]);
});
