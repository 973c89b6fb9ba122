/** What the controller asks a database during a migration, and which answer it reports. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { type Message, render } from "@bulkhead/core/fleet";
import type { LockWait } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair, samplePairStatus } from "@bulkhead/core/mscs/testing/sample";
import { expect, it } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { ModelPair } from "../postgresql/testing/model-pair.ts";
import { LockWatch } from "./lock-watch.ts";

const blocker = { pid: 41, user: "shop", application: "a\nb", isIdle: false, transactionS: null };
const text = (message: Message | null): string | null => message && render(message);

function setUp(agentLevel: number) {
  const clock = new ManualClock();
  const resources = [{ ...sampleCommon("db"), type: "replicatedPostgresql", port: 5432 }];
  const mscs = samplePair({ groups: [sampleGroup({ resources } as never)] });
  const view = new ModelPair("current").view();
  const asked: { node: string; request: unknown; answer(...waits: LockWait[]): void }[] = [];
  const report = (node: string): object => {
    const status = { service: "mscs", mscs: samplePairStatus(node, view) };
    return { inventory: {}, agentLevel, online: true, status, statusAt: clock.nowMs(), statusSentAt: null };
  };
  const command = ({ node, args }: { node: string; args: { request: string } }): Promise<object> =>
    new Promise((resolve) => {
      const answer = (...waits: LockWait[]): void => resolve({ code: "ok", message: "", data: { waits } });
      asked.push({ node, request: JSON.parse(args.request), answer });
    });
  const options = {
    clock,
    fleetCache: { applied: { plan: { policies: { "db-1": { service: "mscs", mscs } } } } },
    live: { get: report, isFresh: () => true },
    hub: { isOnline: () => true, command },
  };
  return { asked, clock, watch: new LockWatch(options as never, "web") };
}

it("asks the primary one question at a time, and waits for a late report of a cancellation", async () => {
  const { asked, watch } = setUp(2);
  watch.check();
  watch.check();
  const request = { ask: "limitLockWaits", application: "bulkhead-migration-web", limitMs: 2_000 };
  expect(asked).toMatchObject([{ node: "db-1", request }]);
  asked[0]?.answer({ isCanceled: false, queued: 0, blocker });
  await nextTurn();
  expect(text(watch.current())).toMatch(
    /^It is waiting for a lock, blocked by PostgreSQL process 41 [^\n]*$/,
  );
  expect(await watch.canceled()).toBeNull();

  watch.check();
  const canceled = watch.canceled();
  asked[1]?.answer({ isCanceled: true, queued: 1, blocker });
  expect(text(await canceled)).toContain("held up another session");
});

it("asks once a second, however often the migration is polled", async () => {
  const { asked, clock, watch } = setUp(2);
  for (let polls = 0; polls < 30; polls += 1) {
    watch.checkIfDue();
    asked.at(-1)?.answer();
    await nextTurn();
    clock.turn(100);
  }
  expect(asked).toHaveLength(3);
});

it("sends nothing to an agent that does not know the request", async () => {
  const { asked, watch } = setUp(1);
  watch.check();
  expect([await watch.canceled(), asked]).toEqual([null, []]);
});
