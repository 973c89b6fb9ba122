/** Terminal output for pairs, including pairs whose state is unknown. */
import type { FleetSnapshot, MscsSnapshot } from "@bulkhead/api";
import { expect, test } from "vitest";
import { lagLines, showText } from "./format.ts";

const pair: MscsSnapshot = {
  name: "data",
  nodes: [],
  witness: null,
  networks: [],
  groups: [],
  view: null,
  viewAt: null,
  viewFrom: null,
  protection: { isProtected: true, why: [], warnings: [] },
  drift: [],
  acts: [],
  failovers: [],
  causes: [],
  why: null,
};

const fleet = { at: 0, services: [] } as unknown as FleetSnapshot;

/** Only the fields that the formatters read. */
const view = {
  nodes: [],
  groups: [],
  networks: [],
  fencing: [],
  fencingEnabled: true,
  hasQuorum: true,
  isMaintenance: false,
  dc: null,
  witness: { votes: true, isTls: true, why: null },
} as unknown as NonNullable<MscsSnapshot["view"]>;

test("shows protection, fencing and quorum as unknown before the first report", () => {
  const text = showText(
    { ...pair, protection: { isProtected: false, isUnknown: true, why: [], warnings: [] } },
    fleet,
  );
  expect(text).toContain("protected: unknown");
  expect(text).toContain("fencing: unknown");
  expect(text).toContain("quorum: unknown");
});

test("shows whether a reporting pair is protected", () => {
  const seen = { ...pair, view };
  expect(showText(seen, fleet)).toContain("protected: yes");
  const faulty = { isProtected: false, why: ["There is no witness"], warnings: [] };
  expect(showText({ ...seen, protection: faulty }, fleet)).toContain("NOT PROTECTED\n  There is no witness");
  expect(showText({ ...pair, protection: faulty }, fleet)).toContain("NOT PROTECTED");
});

test("the fixes of a pair's problems are shown, each once", () => {
  const cause = { code: "node", severity: "error", about: null, text: "Lost.", cure: "Fence it." } as const;
  const text = showText({ ...pair, view, causes: [cause, cause, { ...cause, cure: null }] }, fleet);
  expect(text.match(/How to fix: .*/g)).toEqual(["How to fix: Fence it."]);
});

test("each fix follows its own problem", () => {
  const cause = (text: string, cure: string) =>
    ({ code: "node", severity: "error", about: null, text, cure }) as const;
  const causes = [cause("Lost.", "Fence it."), cause("Late.", "Set the clock.")];
  expect(showText({ ...pair, view, causes }, fleet)).toContain(
    "Lost.\n  How to fix: Fence it.\nLate.\n  How to fix: Set the clock.",
  );
});

test.each([
  [{ lagBytes: 0 }, "none"],
  [{ lagS: 12 }, "12 s"],
  [{}, "unknown"],
])("shows a lag of %j", (lag, text) => {
  const instances = [{ node: "db-2", role: "replica", state: "online", ...lag }];
  const groups = [{ name: "sql", resources: [{ name: "db", instances }] }] as typeof view.groups;
  expect(lagLines({ ...pair, view: { ...view, groups } }, "sql")).toEqual([
    `Replication lag: ${text} (db on db-2)`,
  ]);
});
