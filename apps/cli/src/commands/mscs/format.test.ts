/** Terminal output for pairs, including pairs whose state is unknown. */
import type { FleetSnapshot, MscsSnapshot } from "@bulkhead/api";
import { expect, test } from "vitest";
import { showText } from "./format.ts";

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
