import { expect, it } from "vitest";
import type { CheckResult, OutsideTarget } from "../outside/index.ts";
import { ClientMeter, sampleEveryMs } from "./client-meter.ts";
import { interruptionText } from "./text.ts";

const passed: CheckResult = { outcome: "passed", text: "", source: "10.0.0.1", ms: 1, isConnected: true };
const results: Record<string, CheckResult> = {
  ".": passed,
  w: { ...passed, ms: 1_020 },
  x: { ...passed, outcome: "failed" },
  r: { ...passed, outcome: "refused" },
};

it.each([
  ["........", "none"],
  ["..xxww..", "1.0 s"],
  [".xxxx..rr.", "longest 1.0 s, total 1.5 s, 2 connections refused"],
  [".x??x.", "1.0 s"],
  ["..????????", "none (partly measured)"],
  ["????", "not measured"],
])("reads the rounds %s as %s", (rounds, expected) => {
  const target = {
    service: "data/sql",
    front: null,
    request: { kind: "tcp" },
    timeoutMs: 2_000,
  } as OutsideTarget;
  const attempt = {
    observer: "web-1",
    address: "10.0.0.50",
    port: 5432,
    at: 0,
    node: "db-1",
    result: results["w"]!,
  };
  const meter = new ClientMeter({ target, attempts: [attempt], table: null }, "db-1");
  for (const [index, mark] of rounds.split("").entries()) meter.add(index * sampleEveryMs, [results[mark]]);
  expect(interruptionText(meter.measurement)).toBe(expected);
});
