import { readFileSync } from "node:fs";
import { canonicalJson } from "@bulkhead/core/fleet";
import type { Probe } from "@bulkhead/core/probes";
import { samplePolicy, sampleRule } from "@bulkhead/core/wlbs/testing/sample";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { frameBytesMax } from "./limits.ts";
import { order } from "./link.ts";
import {
  parseBundlePayload,
  parseEnrollRequest,
  parseEnrollResponse,
  parseEnvelope,
  parseOfferedBundle,
  parseToAgent,
  parseToController,
} from "./parse.ts";
import { readValue } from "./read.ts";
import {
  sampleInventory,
  samplePayload,
  samplePolicies,
  sampleToAgent,
  sampleToController,
} from "./testing/samples.ts";

const relativeProbe: Probe = {
  check: { kind: "script", command: "check.sh", args: [] },
  periodMs: 1000,
  timeoutMs: 1000,
  rise: 2,
  fall: 2,
  whenAllFail: "serve",
};

describe("every message", () => {
  it.each(sampleToAgent)("to the agent round-trips: $type", (frame) => {
    expect(parseToAgent(JSON.stringify(frame))).toEqual({ ok: true, value: frame });
  });

  it.each(sampleToController)("to the controller round-trips: $type", (frame) => {
    expect(parseToController(JSON.stringify(frame))).toEqual({ ok: true, value: frame });
  });

  it.each(samplePolicies)("bundle round-trips: $service", (policy) => {
    const payload = samplePayload(policy);
    expect(parseBundlePayload(canonicalJson(payload))).toEqual({ ok: true, value: payload });
  });
});

/** The messages are those of 0.6.0, whose agents still connect. The bundles are those of 0.1.0, which nodes can still have on disk. */
describe("a released message", () => {
  const lines = (file: string): string[] =>
    readFileSync(new URL(`testdata/${file}.ndjson`, import.meta.url), "utf8")
      .trim()
      .split("\n");

  it.each(lines("released-to-agent"))("to an agent is parsed: %.60s", (line) => {
    const frame = parseToAgent(line);
    expect(frame).toMatchObject({ ok: true });
    if (frame.ok && frame.value.type === "order")
      expect(order.safeParse(JSON.parse(atob(frame.value.envelope.payload)).order).success).toBe(true);
  });

  it.each(lines("released-to-controller"))("to the controller is parsed: %.60s", (line) => {
    const unused = ["understands", "sendsShortReports"];
    const value: unknown = JSON.parse(line, (key, member) => (unused.includes(key) ? undefined : member));
    expect(parseToController(line)).toEqual({ ok: true, value });
  });

  it.each(lines("released-bundles"))("in a bundle is parsed unchanged: %.60s", (line) => {
    for (const parse of [parseBundlePayload, parseOfferedBundle]) {
      const bundle = parse(line);
      expect(bundle.ok && canonicalJson(bundle.value)).toBe(line);
    }
  });
});

describe("rejects", () => {
  const refusedAs = (outcome: { ok: boolean; problem?: string }, words: RegExp): void => {
    expect(outcome.ok).toBe(false);
    expect(outcome.problem).toMatch(words);
  };

  it("oversized input, before parsing it", () => {
    refusedAs(parseToAgent(`"${"x".repeat(frameBytesMax)}"`), /larger than/);
  });

  it("invalid JSON, without quoting it", () => {
    const outcome = parseEnvelope("secret words");
    refusedAs(outcome, /not JSON/);
    expect(JSON.stringify(outcome)).not.toContain("secret");
  });

  it("an unknown enum value, which once crashed a peer's server", () => {
    refusedAs(parseToController('{"type":"inventory","inventory":{"servicesSeen":["mars"]}}'), /inventory/);
    refusedAs(parseToController('{"type":"__proto__"}'), /type/);
    refusedAs(readValue({ type: "command", id: "1", verb: "rm", args: {} }, order, "command"), /verb/);
  });

  it("a command that is not signed", () => {
    refusedAs(parseToAgent('{"type":"command","id":"1","verb":"wlbs.stop","args":{}}'), /type/);
  });

  it("a bundle with a field that this version does not know", () => {
    const [policy] = samplePolicies;
    const payload = { ...samplePayload(policy!), unless: "tuesday" };
    refusedAs(parseBundlePayload(JSON.stringify(payload)), /unless|unrecognized/i);
  });

  it.each([
    ["33 port rules", { rules: Array.from({ length: 33 }, () => samplePolicy().rules[0]) }, /rules/],
    ["no virtual IP", { vips: [] }, /vips/],
    ["a weight of 101", { rules: [sampleRule(1, { weights: [{ hostId: 1, weight: 101 }] })] }, /weight/],
    ["a relative probe command", { rules: [sampleRule(1, { probe: relativeProbe })] }, /command/],
    ["a field that this version does not know", { unless: "tuesday" }, /unless|unrecognized/i],
  ])("a WLBS policy with %s, naming the field", (_, change, words) => {
    const [policy] = samplePolicies;
    if (policy?.service !== "wlbs") throw new Error("the first sample is a WLBS host");
    const payload = samplePayload({ ...policy, wlbs: { ...policy.wlbs, ...(change as object) } });
    refusedAs(parseBundlePayload(JSON.stringify(payload)), words);
  });

  it("a bundle that contains both services", () => {
    const [wlbs, mscs] = samplePolicies;
    const both = samplePayload({ ...mscs!, ...wlbs! } as never);
    refusedAs(parseBundlePayload(JSON.stringify(both)), /policy/);
  });

  it("enrollment messages without keys", () => {
    refusedAs(parseEnrollRequest(JSON.stringify({ token: "t", inventory: sampleInventory })), /signingKey/);
    refusedAs(parseEnrollResponse('{"node":"a"}'), /controllerKey/);
  });
});

it("never throws on any input", async () => {
  const parsers = [
    parseToAgent,
    parseToController,
    parseBundlePayload,
    parseOfferedBundle,
    parseEnvelope,
    parseEnrollRequest,
  ];
  const seeds = [
    ...sampleToAgent,
    ...sampleToController,
    ...samplePolicies.map((policy) => samplePayload(policy)),
  ].map((value) => JSON.stringify(value));
  const mutation = fc.tuple(
    fc.constantFrom(...seeds),
    fc.array(fc.tuple(fc.nat(), fc.nat(4), fc.string({ maxLength: 6 })), { maxLength: 4 }),
  );
  await fc.assert(
    fc.property(mutation, ([seed, cuts]) => {
      const text = cuts.reduce((present, [at, length, insert]) => {
        const place = at % (present.length + 1);
        return present.slice(0, place) + insert + present.slice(place + length);
      }, seed);
      for (const parse of parsers) expect(typeof parse(text).ok).toBe("boolean");
    }),
    { numRuns: 1500 },
  );
  await fc.assert(
    fc.property(fc.json(), (text) => {
      for (const parse of parsers) expect(typeof parse(text).ok).toBe("boolean");
    }),
  );
});
