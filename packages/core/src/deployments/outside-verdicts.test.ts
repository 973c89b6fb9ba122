import { expect, it } from "vitest";
import type { Service } from "../services/index.ts";
import { type Baseline, judgeFromOutside } from "./verdicts.ts";

const worked: Baseline = { state: "works", online: [], failCounts: {} };
const failed: Baseline = { ...worked, failsFromOutside: true };

it.each<[Service["cause"], Baseline | null, object | null]>([
  ["serving", worked, null],
  ["outside-check", worked, { result: "harmed", isFailure: true }],
  ["outside-check", failed, { result: "already-broken", isFailure: false }],
  ["outside-check", null, { result: "never-worked", isFailure: false }],
  ["unconfirmed", worked, { result: "unverified", isFailure: true }],
  ["unconfirmed", failed, null],
])("judges a change after which the cause is %s, from %j", (cause, before, expected) => {
  const service = { cause, reason: "as modeled", nodes: [] } as unknown as Service;
  const verdict = judgeFromOutside(service, { node: null, before, isRestoring: false });
  expect(verdict && { result: verdict.result, isFailure: verdict.isFailure }).toEqual(expected);
});
