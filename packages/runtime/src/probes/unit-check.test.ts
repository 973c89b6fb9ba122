import { expect, test } from "vitest";
import { checkUnit } from "./unit-check.ts";

test.each([
  ["LoadState=loaded\nActiveState=reloading\n", { ok: true, text: "unit web is reloading" }],
  ["LoadState=loaded\nActiveState=activating\n", { ok: false, text: "unit web is activating" }],
  ["LoadState=loaded\nActiveState=failed\n", { ok: false, text: "unit web has failed" }],
  ["LoadState=not-found\nActiveState=inactive\n", { ok: false, text: "unit web does not exist" }],
  ["", { ok: false, text: "systemd does not respond", isUnasked: true }],
])("a unit probe reads %j", async (stdout, outcome) => {
  expect(await checkUnit("web", async () => ({ code: 0, stdout, stderr: "" }))).toEqual(outcome);
});
