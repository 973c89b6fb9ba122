/**
 * Runs each configuration under real keepalived and under its import, through the same events, and compares who serves, when, and
 * which hooks run. A difference fails the test unless the case declares it and the import warns about its line.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { bundled } from "./testing/bundled.ts";
import { runStep, summaryOf } from "./testing/differential/compare.ts";
import { importCase } from "./testing/differential/imported.ts";
import { hasIpvs } from "./testing/differential/ipvs-kernel.ts";
import { lvsCases } from "./testing/differential/lvs-cases.ts";
import { isInstalled, startNetwork } from "./testing/differential/network.ts";
import { Side } from "./testing/differential/side.ts";
import type { Case } from "./testing/differential/types.ts";
import { vrrpCases } from "./testing/differential/vrrp-cases.ts";
import { canRunScenarios } from "./testing/run-scenario.ts";

const isLong = process.env["BULKHEAD_LONG"] === "1";
const canRun = canRunScenarios && process.getuid?.() === 0 && isInstalled("keepalived");
const canRunIpvs = hasIpvs || isInstalled("linux.uml");
const cases = [...vrrpCases, ...lvsCases];

test("the import warns about every declared difference, on its line", () => {
  const unreported = cases.flatMap((each) => {
    const imported = importCase(each);
    return each.steps
      .flatMap(([, , difference]) => difference ?? [])
      .filter(({ warning }) => !imported.warnsAbout(warning))
      .map(({ warning }) => `${each.name}: ${warning.join(": ")}`);
  });
  expect(unreported).toEqual([]);
});

test("the import warns that a host skips BACKUP on its way to MASTER, which the comparison allows", () => {
  const warned = ["notify_backup ", "notify "].flatMap((line) =>
    cases
      .filter(({ files }) => files.a?.includes(line))
      .map((each) => importCase(each).warnsAbout([line, "skips BACKUP"])),
  );
  expect(new Set(warned)).toEqual(new Set([true]));
});

describe.skipIf(!canRun)("keepalived and its import", { timeout: 600_000 }, () => {
  let work = "";
  let program = "";
  beforeAll(() => {
    work = mkdtempSync(join(tmpdir(), "bulkhead-differential-"));
    const source = (name: string) => join(import.meta.dirname, "testing", name);
    program = bundled(source("host-program.ts"), source("breakable-thread.ts"), work);
  });
  afterAll(() => rmSync(work, { recursive: true, force: true }));

  async function differencesOf(testCase: Case, signal: AbortSignal): Promise<string[]> {
    const { policies } = importCase(testCase);
    const networks = await Promise.all([startNetwork(signal), startNetwork(signal)]);
    const keepalived = new Side(networks[0], testCase, (name) => {
      const config = testCase.files[name];
      return config === undefined ? { kind: "real server" } : { kind: "keepalived", config };
    });
    const bulkhead = new Side(networks[1], testCase, (name) => {
      const policy = policies[name];
      return policy?.service === "wlbs" ? { kind: "agent", program, policy } : { kind: "nothing" };
    });
    const lines = [testCase.name];
    const differences: string[] = [];
    try {
      for (const step of testCase.steps) {
        const events = [step[0]].flat().join(", ");
        const found = await runStep({ keepalived, bulkhead }, step, isLong);
        differences.push(...found.map((text) => `${events}: ${text}`));
        lines.push(`  ${events}: keepalived ${summaryOf(keepalived)}, Bulkhead ${summaryOf(bulkhead)}`);
      }
    } catch (error) {
      differences.push(String(error));
    }
    if (differences.length > 0) lines.push(...networks.map(({ log }) => log.join("")));
    process.stdout.write(`${lines.join("\n")}\n`);
    return differences;
  }

  for (const each of cases.filter(({ isQuick }) => isQuick || isLong))
    test.skipIf(lvsCases.includes(each) && !canRunIpvs).concurrent(each.name, async ({ onTestFinished }) => {
      const abort = new AbortController();
      onTestFinished(() => abort.abort());
      expect(await differencesOf(each, abort.signal)).toEqual([]);
    });
});
