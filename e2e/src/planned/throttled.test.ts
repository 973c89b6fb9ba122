/** Planned work on slow machines, whose witness answers late and whose Pacemaker keeps electing. Needs `--pairs replicated`. */
import { setTimeout as delay } from "node:timers/promises";
import { beforeAll, expect, it } from "vitest";
import { cli } from "../cli.ts";
import { deploy, steadyTraffic, withoutFencing, withTiming } from "../fleet.ts";
import { isReadOnly, mscs, protectedPair, sh, whileWriting } from "../replicated/pair.ts";
import { inNode, lab, query } from "../system.ts";
import { withPgbench } from "./clients.ts";

/** How long each machine is stopped, and then runs. Every pause is safe with `timing: virtual`. */
const cyclesMs = { "db-1": [400, 500], "db-2": [400, 700], "witness-1": [1_500, 500] };
const cyclesMax = 3_000;

/** Replacing a node's entry starts an election. Pacemaker refuses the whole CIB if it has changed in between, so no write is lost. */
const election = `for attempt in 1 2 3 4 5 6 7 8; do
  cibadmin --query | sed -E 's/ description="election[^"]*"//; s/<node id="1"/& description="election '$$'"/' |
    cibadmin --replace --xml-pipe && break
done`;

async function whileThrottled(work: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  async function repeat(step: () => Promise<unknown>, pauseMs: number): Promise<void> {
    for (let cycle = 0; cycle < cyclesMax && !stop.signal.aborted; cycle += 1) {
      await step();
      await delay(pauseMs);
    }
  }
  const loops = Promise.all([
    repeat(() => inNode("db-1", ["sh", "-c", election]), 5_000),
    ...Object.entries(cyclesMs).map(([node, [stoppedMs, runningMs = 0]]) =>
      repeat(async () => {
        await lab({ verb: "freeze", node });
        await delay(stoppedMs);
        await lab({ verb: "heal", node });
      }, runningMs),
    ),
  ]);
  try {
    await Promise.race([work(), loops]);
  } finally {
    stop.abort();
    await loops;
  }
}

/** Only the coordinator logs them. */
async function elections(): Promise<number> {
  const count = "journalctl -b -u pacemaker | grep -- '-> S_ELECTION' | wc -l";
  return Number(await sh("db-1", count)) + Number(await sh("db-2", count));
}

beforeAll(async () => {
  await steadyTraffic("stop");
  await deploy((yaml) => withTiming(withoutFencing(yaml), "virtual"));
}, 600_000);

it("says done only when the other node serves, fails no query, and reports no outage", async () => {
  await protectedPair();
  const [before, began] = [await elections(), Date.now()];
  async function rounds(): Promise<void> {
    for (let round = 0; round < 8; round += 1) {
      const { primary, replica } = await protectedPair();
      const isDrain = round % 2 === 1;
      const output = await (isDrain ? mscs("pause", `data:${primary}`, "--drain") : cli(0, "move", "sql"));
      expect(await isReadOnly(replica), output).toBe("f");
      expect(output).toContain("PgBouncer was paused for");
      if (isDrain) await mscs("resume", `data:${primary}`);
    }
  }
  await whileWriting(async () => {
    const result = await withPgbench(() => whileThrottled(rounds));
    console.log(result);
    expect(result.errors).toEqual([]);
  });
  expect((await elections()) - before).toBeGreaterThan(8);
  const incidents = await query<{ beganAt: number; troubles: { service?: object }[] }[]>(
    "incidents.list",
    {},
  );
  const recent = incidents.filter(({ beganAt }) => beganAt >= began).flatMap(({ troubles }) => troubles);
  expect(recent.filter(({ service }) => service)).toEqual([]);
});
