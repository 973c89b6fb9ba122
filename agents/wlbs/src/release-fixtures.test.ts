/** Today's agent opens the state that each release stored on a front host. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fixtureVersions, nodesOf, storedJson, unpackNode } from "@bulkhead/testkit/release-fixtures";
import { expect, it, onTestFinished } from "vitest";
import { StateStore } from "./state-store.ts";

it.each(fixtureVersions())("a host of %s keeps its disabled port rule and its incarnation", (version) => {
  const root = mkdtempSync(join(tmpdir(), "bulkhead-release-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const stored = nodesOf(version)["web-2"];
  unpackNode(stored, root);
  const store = new StateStore(join(root, "var/lib/bulkhead/wlbs"));
  expect(store.problem).toBeNull();
  expect(store.wanted).toMatchObject({ run: "started", rules: { admin: "disabled" } });
  expect(store.nextIncarnation(0)).toBe(
    storedJson<{ incarnation: number }>(stored, "wlbs/wlbs.json").incarnation + 1,
  );
});
