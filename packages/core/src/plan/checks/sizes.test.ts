import { expect, it } from "vitest";
import { planFleet } from "../index.ts";
import { sampleIntent } from "../testing/sample.ts";
import type { Intent } from "../types.ts";

const copies = <T>(record: Record<string, T> = {}): Record<string, T> =>
  Object.fromEntries(Array.from({ length: 900 }, (_, n) => [`copy${n}`, Object.values(record)[0] as T]));

it.each<[string, (intent: Intent) => object]>([
  ["B-limit", ({ mscs: { data } }) => Object.assign(data ?? {}, { groups: copies(data?.groups) })],
  ["R10", ({ wlbs: { web } }) => Object.assign(web ?? {}, { rules: copies(web?.rules) })],
  ["R8", ({ wlbs: { web } }) => Object.assign(web ?? {}, { hosts: copies(web?.hosts) })],
  [
    "B-vip-count",
    ({ wlbs: { web } }) => Object.assign(web ?? {}, { vips: Object.values(copies({ a: "10.0.0.1/24" })) }),
  ],
])("refuses by %s before any check that needs the nodes", (rule, enlarge) => {
  const intent = sampleIntent();
  enlarge(intent);
  const { refusals } = planFleet({ intent, inventory: { nodes: [] }, parent: null });
  expect([...new Set(refusals.map((each) => each.rule))]).toEqual([rule]);
});
