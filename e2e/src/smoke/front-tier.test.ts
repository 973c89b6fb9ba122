/** The front tier with real packets: load distribution, exactly one owner per packet, and host failure and recovery. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import {
  applyEdited,
  hosts,
  restoreLab,
  servedBy,
  steadyTraffic,
  webHosts,
  withStableEpoch,
} from "../fleet.ts";
import { inClient, inNode, lab, tiers, until, vip } from "../system.ts";

interface Probe {
  at: number;
  host: string | null;
  doneAt: number;
}

interface Held {
  host: string | null;
  ticks: number;
  silenceMsMax: number;
  broken: boolean;
}

interface Counters {
  /** Frames that reached the host that owns their bucket, even if it dropped them as unleased or stray. */
  own: number;
  /** Dropped at ingress because another host owns the bucket. */
  foreign: number;
  /** The part of `own` that was dropped because the lease had expired, as happens on an overloaded machine. */
  unleased: number;
}

/** The kernel counters, summed over all hosts. */
async function counters(): Promise<Counters> {
  const all = (await hosts()).flatMap(({ status }) => (status ? [status.traffic] : []));
  const sum = (...names: Exclude<keyof (typeof all)[number], "rules">[]) =>
    all.reduce((total, traffic) => total + names.reduce((part, name) => part + traffic[name], 0), 0);
  return {
    own: sum("acceptedPackets", "drainedPackets", "strayPackets", "unleasedPackets"),
    foreign: sum("foreignPackets"),
    unleased: sum("unleasedPackets"),
  };
}

/** For each host, the frames that it has seen for ports without a rule. */
async function framesWithoutRule(): Promise<number[]> {
  const seen = (flow: { acceptedPackets: number; foreignPackets: number }) =>
    flow.acceptedPackets + flow.foreignPackets;
  return (await hosts()).map(({ status }) =>
    status ? status.traffic.rules.reduce((left, rule) => left - seen(rule), seen(status.traffic)) : 0,
  );
}

/** A busy host's report can stay the same for seconds. One that has counted a later frame has also counted the earlier ones. */
async function awaitFreshReports(): Promise<void> {
  const before = await framesWithoutRule();
  await inNode("client", ["bash", "-c", `echo >/dev/udp/${vip}/9`]);
  await until("every host to report the client's last frame", async () =>
    (await framesWithoutRule()).every((count, index) => count > (before[index] ?? 0)) ? true : null,
  );
}

/** Waits until two consecutive readings agree, so that no frames are in flight. */
async function settled(): Promise<Counters> {
  await awaitFreshReports();
  let before = "";
  return until("the counters to settle", async () => {
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const now = await counters();
    const agrees = JSON.stringify(now) === before;
    before = JSON.stringify(now);
    return agrees ? now : null;
  });
}

/** The hosts count the observers' frames too, and only the client's are known. */
async function pauseOutsideChecks(): Promise<void> {
  const off = "outsideCheck: false, ";
  expect(await applyEdited((yaml) => yaml.replaceAll("{ ports: ", `{ ${off}ports: `))).toMatchObject({
    state: "done",
  });
  onTestFinished(async () => {
    expect(await applyEdited((yaml) => yaml.replaceAll(off, ""))).toMatchObject({ state: "done" });
  });
}

async function sentFrames(): Promise<number> {
  const { stdout } = await inNode("client", ["nft", "list", "table", "netdev", "test"]);
  return Number(/packets (\d+)/.exec(stdout)?.[1]);
}

const countFrames = [
  "add table netdev test",
  "add chain netdev test out { type filter hook egress device eth0 priority 0; }",
  `add rule netdev test out ip daddr ${vip} counter`,
].join("\n");

interface Spread {
  byHost: Record<string, number>;
  failed: number;
}

const spread = (count: number) => inClient<Spread>("spread.mjs", `${count}`);

/**
 * Injects a fault into web-2 under constant probing, and waits until the other hosts own all buckets and serve new clients.
 * The takeover time is logged but not asserted, because the probes themselves are late on a busy machine.
 */
async function loseHost(verb: "kill" | "freeze" | "cut"): Promise<void> {
  await steadyTraffic("stop");
  const probing = inClient<Probe[]>("probe.mjs", "/whoami", "/tmp/stop-probe", "20", "1000");
  await until("probes to run", async () =>
    (await inNode("client", ["test", "-e", "/tmp/stop-probe.running"])).code === 0 ? true : null,
  );
  const lostAt = Date.now();
  await lab({ verb, node: "web-2" });
  await until("the survivors to serve all buckets", () => servedBy(["web-1", "web-3"]));
  const reportedMs = Date.now() - lostAt;
  await inNode("client", ["touch", "/tmp/stop-probe"]);
  const probes = await probing;
  const lost = probes.filter(({ at, host }) => host === null && at >= lostAt);
  const servedMs = Math.max(lostAt, ...lost.map(({ at }) => at)) - lostAt;
  console.log(
    `${verb} web-2: the last failed connection started ${servedMs} ms later, ${lost.length} of ${probes.length} failed; takeover reported after ${reportedMs} ms`,
  );
  const { byHost, failed } = await spread(60);
  expect(failed).toBe(0);
  expect(Object.keys(byHost).sort()).toEqual(["web-1", "web-3"]);
}

describe.skipIf(!tiers.includes("front"))("front tier", () => {
  beforeAll(async () => {
    await inNode("client", ["sh", "-c", "rm -f /tmp/stop-probe* /tmp/stop-hold /tmp/held"]);
    await restoreLab();
  });
  afterAll(async () => {
    // Stop the client programs that a failed test may have left running.
    await inNode("client", ["sh", "-c", "touch /tmp/stop-probe /tmp/stop-hold; rm -f /tmp/held"]);
    await inNode("client", ["nft", "delete", "table", "netdev", "test"]).catch(() => undefined);
    await steadyTraffic("start");
    await restoreLab();
  });

  it("spreads 200 connections over all hosts, and each frame is accepted by exactly one", async () => {
    await pauseOutsideChecks();
    await steadyTraffic("stop");
    await inNode("client", ["nft", "-f", "-"], countFrames);
    const { byHost, failed, frames, own, foreign, unleased } = await withStableEpoch(async () => {
      const before = { ...(await settled()), frames: await sentFrames() };
      const seen = await spread(200);
      const after = await settled();
      return {
        ...seen,
        frames: (await sentFrames()) - before.frames,
        own: after.own - before.own,
        foreign: after.foreign - before.foreign,
        unleased: after.unleased - before.unleased,
      };
    });
    console.log(
      `200 connections: ${JSON.stringify(byHost)}, ${frames} frames sent to the VIP, ${unleased} dropped without a lease`,
    );
    expect(failed).toBe(0);
    expect(Object.keys(byHost).sort()).toEqual(webHosts);
    // With equal weights, each host expects 67. Fewer than 30 would be 5.5 standard deviations below that.
    expect(Math.min(...Object.values(byHost))).toBeGreaterThanOrEqual(30);
    expect(frames).toBeGreaterThan(200 * 4);
    expect(own).toBe(frames);
    expect(foreign).toBe(2 * frames);
  });

  it.each(["freeze", "cut"] as const)(
    "takes over all buckets of a host after the fault '%s'",
    async (verb) => {
      await loseHost(verb);
      await lab({ verb: "heal", node: "web-2" });
      await until("web-2 to own its share again", () => servedBy(webHosts));
    },
  );

  it("takes over all buckets of a killed host, resets its connections, and breaks none when it rejoins", async () => {
    const keeping = inClient<{ host: string; next: string }[]>("kept.mjs", "40", "/tmp/go-kept", "/tmp/kept");
    await until("40 connections to open", async () =>
      (await inNode("client", ["test", "-e", "/tmp/kept"])).code === 0 ? true : null,
    );
    await loseHost("kill");
    await inNode("client", ["touch", "/tmp/go-kept"]);
    const outcomes = new Set((await keeping).map(({ host, next }) => `${host} ${next}`));
    expect([...outcomes].sort()).toEqual(["web-1 web-1", "web-2 ECONNRESET", "web-3 web-3"]);

    const holding = inClient<Held[]>("hold.mjs", "60", "/tmp/stop-hold", "/tmp/held");
    await until("60 connections to open", async () =>
      (await inNode("client", ["test", "-e", "/tmp/held"])).code === 0 ? true : null,
    );
    await lab({ verb: "heal", node: "web-2" });
    await until("web-2 to own its share", () => servedBy(webHosts));
    const { byHost, failed } = await spread(100);
    await inNode("client", ["rm", "-f", "/tmp/held"]);
    await inNode("client", ["touch", "/tmp/stop-hold"]);
    const held = await holding;
    const silenceMs = Math.max(...held.map(({ silenceMsMax }) => silenceMsMax));
    console.log(
      `host rejoined: ${held.filter(({ broken }) => broken).length} of ${held.length} open connections broke, longest gap ${silenceMs} ms, new connections ${JSON.stringify(byHost)}`,
    );
    expect(held.filter(({ broken }) => broken)).toEqual([]);
    expect([...new Set(held.map(({ host }) => host))].sort()).toEqual(["web-1", "web-3"]);
    expect(failed).toBe(0);
    expect(byHost["web-2"] ?? 0).toBeGreaterThan(0);
  });
});
