import { planFleet } from "@bulkhead/core/plan";
import { sampleIntent, sampleInventory } from "@bulkhead/core/plan/testing/sample";
import { ManualClock } from "@bulkhead/runtime/testing/manual-clock";
import { expect, it } from "vitest";
import { OutsideWatch, type OutsideWatchOptions } from "./outside-watch.ts";

const hosts = { serving: ["web-1", "web-2", "web-3"], failing: [] };
const [withoutThird, withThird] = ["1x2048,2x2048", "1x1366,2x1365,3x1365"];

/** No tick follows the first, so every further round is one that a change has caused. */
async function watching() {
  const intent = sampleIntent();
  Object.assign(intent.wlbs.web?.rules.http ?? {}, { affinity: "none" });
  const clock = new ManualClock();
  const tables = [withoutThird];
  const rig = { tables, onCheck: () => {} };
  const status = { service: "wlbs", wlbs: { rules: [{ name: "http", table: 0 }], tables } };
  const passed = { outcome: "passed", text: "ok", source: "10.77.0.11", ms: 1, isConnected: true };
  const watch = new OutsideWatch({
    clock,
    live: { get: () => ({ status }), parseMetrics() {} },
    paths: Object.assign(new Set(), { keepOnly() {} }),
    observers: {
      isAvailable: () => true,
      check(_: string, checks: unknown[]) {
        rig.onCheck();
        return Promise.resolve(checks.map(() => passed));
      },
    },
  } as unknown as OutsideWatchOptions);
  watch.usePlan(planFleet({ intent, inventory: sampleInventory(), parent: null }).plan ?? undefined);
  const settled = async () => {
    watch.evidence("web/http", hosts);
    await clock.pass(100);
    return watch.evidence("web/http", hosts)?.summary;
  };
  expect(await settled()).toMatchObject({ state: "passing", uncovered: ["web-3"] });
  return Object.assign(rig, { watch, settled });
}

it("checks a host as soon as it has buckets", async () => {
  const { tables, settled } = await watching();
  tables[0] = withThird;
  expect(await settled()).toMatchObject({ state: "passing", uncovered: [] });
});

it("repeats a round at once if the buckets have moved during it", async () => {
  const rig = await watching();
  rig.onCheck = () => void (rig.tables[0] = withThird);
  rig.watch.recheck("web/http");
  expect(await rig.settled()).toMatchObject({ state: "passing", uncovered: [] });
});
