import { expect, test } from "vitest";
import { passedChecks } from "./passed.ts";

const place = { kind: "wlbs", name: "web" } as const;

test("a check passes only where it ran and found nothing", () => {
  const passed = passedChecks([{ code: "no-probe", severity: "warning", place }], ["wlbs"]);
  expect(passed).toContain("Required programs start at boot.");
  expect(passed.join()).not.toMatch(/probe|controller|Fencing/);
});

test("nothing passes in a tier that was not fully checked", () => {
  expect(passedChecks([{ code: "not-checked", severity: "unchecked", place }], ["wlbs"])).toEqual([]);
});
