import { expect, it } from "vitest";
import {
  type ClientHistory,
  type ClientSample,
  clientFailure,
  nextClientHistory,
} from "./client-evidence.ts";
import { sampleRule } from "./testing/sample.ts";
import type { PortRule } from "./types.ts";

type Rates = Partial<ClientSample>;
const served = { attempts: 5, accepts: 5, closes: 5 };

/** `run` adds the same packets each second. */
function host(rule: Partial<PortRule> = {}) {
  const counts = {
    attempts: 0,
    accepts: 0,
    refusals: 0,
    closes: 0,
    accepts6: 0,
    closes6: 0,
    requests: 0,
    replies: 0,
    misaddressed: 0,
  };
  const sample: ClientSample = { ...counts, at: 0, blocked: 0 };
  let history: ClientHistory | undefined;
  const run = (seconds: number, rates: Rates, sources: string[] | null = null) => {
    for (let second = 0; second < seconds; second++) {
      for (const [name, rate] of Object.entries({ ...rates, at: 1_000 })) sample[name as keyof Rates] += rate;
      history = nextClientHistory(history, { ...sample }, sources);
    }
    return clientFailure(sampleRule(2, { startPort: 80, endPort: 80, ...rule }), history!);
  };
  return { run, sample, servedAt: () => history?.servedAt, servedAtBy: () => history?.servedAtBy };
}

it.each<[string, Rates, string | undefined]>([
  ["served clients", served, undefined],
  ["no clients", {}, undefined],
  ["a SYN flood", { attempts: 9_000, accepts: 9_000 }, undefined],
  ["a flood that overloads the host", { attempts: 9_000, accepts: 10 }, undefined],
  ["a scan of a closed port", { attempts: 50, refusals: 50 }, undefined],
  ["a UDP server that never replies", { requests: 50 }, undefined],
  ["a UDP server that also talks to its peers", { requests: 50, replies: 50, misaddressed: 90 }, undefined],
  ["handshakes without a reply", { attempts: 2 }, "unanswered"],
  ["UDP replies from the dedicated IP", { requests: 2, misaddressed: 2 }, "misaddressed"],
])("judges %s", (_, rates, failure) => {
  const { run } = host();
  run(10, served);
  expect(run(2, rates)).toBeUndefined();
  expect(run(5, rates)).toBe(failure);
});

it("ignores a scan of a range, most of whose ports a firewall drops", () => {
  expect(host({ endPort: 9_000 }).run(10, { attempts: 500 })).toBeUndefined();
});

it("does not take half-open connections for served clients", () => {
  const { run, servedAt } = host();
  run(10, { attempts: 9_000, accepts: 9_000, closes: 1 });
  expect(servedAt()).toBeNull();
});

it("knows when each address family was last served", () => {
  const { run, servedAtBy } = host();
  run(3, served);
  run(2, { ...served, accepts6: 5, closes6: 5 });
  expect(servedAtBy()).toEqual({ ipv4: 3_000, ipv6: 5_000 });
});

it("starts again when the counters do", () => {
  const { run, sample } = host();
  run(10, served);
  Object.assign(sample, { attempts: 0, accepts: 0, closes: 0 });
  expect(run(2, { attempts: 100 })).toBeUndefined();
});

it.each<[string, Rates, Rates, string | undefined]>([
  ["exclude all former clients", served, { blocked: 5 }, "shut-out"],
  ["leave some clients", served, { ...served, blocked: 5 }, undefined],
  ["block a scan of a rule that had no clients", {}, { blocked: 5 }, undefined],
  ["block nobody", served, {}, undefined],
])("judges new sources that %s", (_, before, ...[after, failure]) => {
  const { run } = host();
  run(10, before);
  expect(run(5, after, ["10.7.0.0/24"])).toBe(failure);
  expect(run(1, served, ["10.7.0.0/24"])).toBeUndefined();
});

it("notices a quiet server that replies from the wrong address, until it replies from the right one", () => {
  const { run } = host();
  const once = (rates: Rates) => [run(1, { requests: 1, ...rates }), run(20, {})][1];
  expect(once({})).toBeUndefined();
  expect([1, 2, 3].map(() => once({ misaddressed: 1 }))).toEqual([undefined, undefined, "misaddressed"]);
  expect(once({ replies: 1 })).toBeUndefined();
});
