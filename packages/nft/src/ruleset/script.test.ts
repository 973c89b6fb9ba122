/** Ruleset diffs, checked as text and against a real kernel. */
import { spawnSync } from "node:child_process";
import { BUCKET_COUNT, MARK } from "@bulkhead/core/wlbs";
import { describe, expect, test } from "vitest";
import { canLoadRules, networkFlags } from "../testing/can-load-rules.ts";
import { planeTable, samplePlane } from "../testing/planes.ts";
import { variants } from "../testing/variants.ts";
import { plainFacts, renderRuleset } from "./render.ts";
import { scriptFor } from "./script.ts";

const owning = (count: number, hasFastPath = false) =>
  renderRuleset(
    samplePlane({ tables: [planeTable((bucket) => (bucket < count ? MARK.owned : MARK.foreign))] }),
    { ...plainFacts, hasFastPath },
  );

test("an unchanged ruleset produces no commands", () => {
  expect(scriptFor(owning(7), owning(7))).toEqual([]);
});

test("buckets are added and removed individually", () => {
  expect(scriptFor(owning(100), owning(102))).toEqual(["add element netdev bulkhead kept0 { 100, 101 }"]);
  expect(scriptFor(owning(102), owning(100))).toEqual(["delete element netdev bulkhead kept0 { 100, 101 }"]);
});

test("the fast path's bitmap changes in the same transaction", () => {
  expect(scriptFor(owning(100, true), owning(102, true))).toEqual([
    "add element netdev bulkhead kept0 { 100, 101 }",
    "add element netdev bulkhead few0 { 100, 101 }",
  ]);
});

test("a set is refilled if most of it changes", () => {
  const [flush, add, ...rest] = scriptFor(owning(BUCKET_COUNT - 1), owning(3));
  expect([flush, add]).toEqual([
    "flush set netdev bulkhead kept0",
    "add element netdev bulkhead kept0 { 0, 1, 2 }",
  ]);
  expect(rest).toEqual([]);
});

test("a map entry whose target changes is deleted by its key", () => {
  const front = (owner: number) =>
    renderRuleset(
      samplePlane({
        mode: "direct",
        clusterMac: null,
        isFront: true,
        peers: [2, 3].map((hostId) => ({ hostId, mac: `02:00:00:00:00:0${hostId}` })),
        tables: [
          planeTable((bucket) => (bucket < 4000 ? MARK.owned : MARK.foreign), {
            owners: Uint8Array.from({ length: BUCKET_COUNT }, (_, bucket) =>
              bucket < 4000 ? 1 : bucket === 4095 ? owner : 2,
            ),
          }),
        ],
      }),
      plainFacts,
    );
  expect(scriptFor(front(2), front(3))).toEqual([
    "delete element netdev bulkhead owners0 { 4095 }",
    "add element netdev bulkhead owners0 { 4095 : goto to_3 }",
  ]);
});

/** The kernel's ruleset after these scripts, with chains and sets sorted. */
function kernelAfter(scripts: readonly string[]): string {
  const commands = scripts.map((script) => `nft -f - <<'END' || exit 1\n${script}\nEND`);
  // Too long for an argument.
  const input = `${commands.join("\n")}\nnft -s list ruleset`;
  const run = spawnSync("unshare", [networkFlags, "sh"], { input, encoding: "utf8" });
  // nft prints harmless warnings for rules read without their sets, so rely on the exit status.
  if (run.status !== 0) throw new Error(run.stderr);
  return run.stdout
    .replaceAll(/\n\}?(?=\n)/g, "")
    .trimEnd()
    .split(/\n(?=\t\w)|\n(?=table)/)
    .toSorted()
    .join("\n");
}

const names = Object.keys(variants);
const pairs = names.map((name, index) => [name, names[(index + 1) % names.length] ?? name] as const);

describe.skipIf(!canLoadRules()).each(pairs)("from %s to %s and back", (from, to) => {
  test("the kernel ends up in the same state as after a fresh install", () => {
    const [one, other] = [from, to].map((name) => renderRuleset(variants[name] ?? samplePlane(), plainFacts));
    if (!one || !other) throw new Error("a variant is missing");
    const text = (lines: readonly string[]): string => lines.join("\n");
    const there = text(scriptFor(one, other));
    const back = text(scriptFor(other, one));
    const start = text(scriptFor(null, one));
    expect(kernelAfter([start, there])).toBe(kernelAfter([text(scriptFor(null, other))]));
    expect(kernelAfter([start, there, back])).toBe(kernelAfter([start]));
  });
});
