import { expect, it } from "vitest";
import type { ProgramOutput } from "../fleet/index.ts";
import { probeResult } from "./probed.ts";
import type { Probe } from "./schema.ts";

const tcp = { check: { kind: "tcp", port: 80 } } as Probe;
const script = { check: { kind: "script", command: "/check", args: null } } as unknown as Probe;
const both = { probe: tcp, moreProbes: [script] };

it.each([
  ["the agent's own words", { probe: tcp }, "connection refused", "connection refused"],
  ["a script's output", { probe: script }, 'no") Run this.', '"no\\") Run this"'],
  ["a script behind another probe", both, "TCP 80: a; /check: b", '"TCP 80: a; /check: b"'],
  ["a probe beside a passing script", both, "TCP 80: a", "TCP 80: a"],
  ["the result of an unknown rule", undefined, "a", '"a"'],
  ["control characters", { probe: script }, "a\u001b[2J\u202eb", '"a\\u001b[2J\\u202eb"'],
])("shows %s", (_, rule, output, shown) => expect(probeResult(output, rule)).toBe(shown));

it("the compiler lets no code read a program's output", () => {
  const read = (output: ProgramOutput): unknown[] => [
    // @ts-expect-error: It has no string methods.
    output.length,
    // @ts-expect-error: It is no string.
    /down/.test(output),
  ];
  expect(read("down")).toEqual([4, true]);
});
