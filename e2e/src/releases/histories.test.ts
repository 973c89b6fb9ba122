/** Releases with the default settings, while workers are busy and hosts lose power at random. All nodes share one clock. */
import { setTimeout as sleep } from "node:timers/promises";
import { randomFrom } from "@bulkhead/testkit/random";
import { beforeEach, expect, it } from "vitest";
import { cli } from "../cli.ts";
import { hosts, servedBy, waitUntilQuiet, webHosts } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import { bulkhead, lab, query, until } from "../system.ts";
import { deployField, onHosts, startVisitors, visits } from "./site.ts";
import { installWorkload, jobMs, periodMs, runsOf, workers } from "./workload.ts";

const releasesPerSeed = 10;

interface Job {
  state: string;
  message: string;
  startedAt: number;
  finishedAt: number;
}

interface Loss {
  host: string;
  at: number;
}

beforeEach(keepJournalsOnFailure);

/** One host at a time. */
async function cutPower(seed: number, losses: Loss[], signal: AbortSignal): Promise<void> {
  const random = randomFrom(seed);
  const pause = (lowS: number, highS: number) =>
    sleep(random.between(lowS * 1000, highS * 1000), true, { signal }).catch(() => false);
  while (await pause(30, 120)) {
    const host = random.pick(webHosts);
    losses.push({ host, at: Date.now() });
    console.log(`${new Date().toISOString()} ${host} loses power.`);
    await lab({ verb: "kill", node: host });
    await pause(20, 110);
    console.log(`${new Date().toISOString()} ${host} returns.`);
    await lab({ verb: "heal", node: host });
  }
}

/** A host that loses power while it is drained stays stopped until an admin starts it. */
async function startStoppedHosts(): Promise<void> {
  const isIdle = async () => (await query<Job[]>("jobs.list", { state: "running" })).length === 0 || null;
  await until("the catch-up to end", isIdle, 300_000);
  for (const { node, online, status } of await hosts())
    if (online && status?.state === "stopped") await cli(0, "wlbs", "start", `web:${node}`);
}

async function release(version: number): Promise<Job> {
  await startStoppedHosts();
  await until("a plan", async () => (await bulkhead("release", "web", "0", "--dry-run")).code === 0 || null);
  const startedAt = Date.now();
  const { stdout, stderr } = await bulkhead("release", "web", `${version}`, "--from", "0", "--yes", "--json");
  const refused = { state: "refused", message: stdout + stderr, startedAt, finishedAt: Date.now() };
  const job = stdout.includes('"finishedAt"') ? (JSON.parse(stdout) as Job) : refused;
  const seconds = Math.round((job.finishedAt - job.startedAt) / 1000);
  console.log(`${new Date().toISOString()} Version ${version}, after ${seconds} s: ${job.message}`);
  return job;
}

it.each([1, 2])(
  "seed %i: no job is killed, no run is doubled or lost, and no old version serves",
  async (seed) => {
    await installWorkload();
    expect(await deployField(["workers"], workers)).toMatchObject({ state: "done" });
    await waitUntilQuiet();
    await startVisitors();

    const [losses, stop]: [Loss[], AbortController] = [[], new AbortController()];
    const faults = cutPower(seed, losses, stop.signal);
    const done: { version: number; at: number }[] = [];
    try {
      for (let version = 1; done.length < releasesPerSeed; version += 1) {
        const job = await release(version);
        if (job.state === "done") done.push({ version, at: job.finishedAt });
        // Only a power loss in its own time may stop a release.
        else expect(losses.at(-1)?.at ?? 0, job.message).toBeGreaterThan(job.startedAt - 15_000);
      }
    } finally {
      stop.abort();
      await faults;
    }
    const allServe = () => startStoppedHosts().then(() => servedBy(webHosts));
    await until("all hosts to catch up", allServe, 300_000);
    expect(await onHosts("cat /srv/version")).toEqual(webHosts.map(() => `${done.at(-1)?.version}`));
    for (const name of Object.keys(workers)) await cli(0, "wlbs", "disable", "web", name, "--yes");
    const endedAt = Date.now();
    await onHosts("while pgrep -f '[/]srv/work' >/dev/null; do sleep 1; done");

    const [jobs, tasks, answers] = [
      runsOf("jobs"),
      runsOf("task"),
      visits().filter(({ sentAt }) => sentAt < endedAt - 10_000),
    ];
    console.log(
      `${jobs.length} jobs, ${tasks.length} runs, ${answers.length} requests, ${losses.length} power losses.`,
    );
    expect(losses.length).toBeGreaterThan(2);
    const losesPower = ({ host, beganAt }: (typeof jobs)[number], withinMs: number) =>
      losses.some((loss) => loss.host === host && loss.at > beganAt - 1_000 && loss.at < beganAt + withinMs);
    expect
      .soft([...jobs, ...tasks].filter((run) => !run.hasEnded && !losesPower(run, jobMs + 1_000)))
      .toEqual([]);
    const overlapping = jobs.filter(
      (run, at) => run.hasEnded && (jobs[at + 1]?.beganAt ?? Infinity) < run.beganAt + jobMs,
    );
    expect.soft(overlapping).toEqual([]);

    // The other hosts may not have heard of a run that began just before its host lost power.
    const periods = Map.groupBy(tasks, ({ beganAt }) => Math.floor(beganAt / periodMs));
    const doubled = [...periods.values()].filter((runs) =>
      runs.slice(0, -1).some((run) => !losesPower(run, 2_000)),
    );
    expect.soft(doubled).toEqual([]);
    expect.soft(periods.size).toBe(Math.max(...periods.keys()) - Math.min(...periods.keys()) + 1);
    expect.soft(tasks.at(-1)?.beganAt).toBeGreaterThan(endedAt - 2 * periodMs);

    const isOld = (version: number, at: number) =>
      done.some((each) => each.at <= at && version < each.version);
    expect
      .soft(answers.filter(({ version, sentAt }) => version && isOld(Number(version), sentAt)))
      .toEqual([]);
    expect.soft([...jobs, ...tasks].filter(({ version, beganAt }) => isOld(version, beganAt))).toEqual([]);
    const isNearLoss = (sentAt: number) =>
      losses.some(({ at }) => sentAt > at - 1_000 && sentAt < at + 10_000);
    expect.soft(answers.filter(({ version, sentAt }) => version === null && !isNearLoss(sentAt))).toEqual([]);
  },
);
