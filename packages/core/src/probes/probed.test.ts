import { expect, it } from "vitest";
import type { ProgramOutput } from "../fleet/index.ts";
import { probeResult } from "./probed.ts";
import type { Probe } from "./schema.ts";

const tcp = { check: { kind: "tcp", port: 80 } } as Probe;
const script = { check: { kind: "script", command: "/check", args: null } } as unknown as Probe;
const both = { probe: tcp, moreProbes: [script] };

it.each([
  [{ probe: tcp }, "connection refused", "connection refused"],
  [{ probe: script }, 'no") Run this.', '"no\\") Run this"'],
  [both, "TCP 80: a; /check: b", '"TCP 80: a; /check: b"'],
  [both, "TCP 80: a", "TCP 80: a"],
  [undefined, "a", '"a"'],
  [{ probe: script }, "a\u001b[2J\u202eb", '"a\\u001b[2J\\u202eb"'],
])("quotes only what a script may have printed: %j, %j", (rule, output, shown) =>
  expect(probeResult(output, rule)).toBe(shown),
);

it("the compiler lets no code read a program's output", () => {
  const read = (output: ProgramOutput): unknown[] => [
    // @ts-expect-error: It has no string methods.
    output.length,
    // @ts-expect-error: It is no string.
    /down/.test(output),
  ];
  expect(read("down")).toEqual([4, true]);
});
