/** The outcomes of validation tests. A test returns the message of one, and `validatePair` renders it. */
import type { Message } from "../../fleet/index.ts";
import type { ValidationTest } from "./report.ts";

type TestResult = Pick<ValidationTest, "result" | "found" | "cure" | "about">;
export type Outcome = Message<TestResult>;

export const passed = (found: string): TestResult => ({ result: "pass", found, cure: null });

/** `found` has a sentence for each fault. If the test can find several things, `about` has the values that tell which. */
export function failed(found: string | string[], fix: string, about: string[] = []): TestResult {
  return { result: "fail", found: [...new Set([found].flat())].join("\n"), cure: fix, about };
}

export const warned: typeof failed = (...fault) => ({ ...failed(...fault), result: "warning" });

/** A test that should have run but could not. */
export function skipped(why: string, fix = "Fix the cause and run the validation again."): TestResult {
  return { result: "skipped", found: why, cure: fix };
}

/** A test that does not apply to this pair. */
export const notApplicable = (why: string): TestResult => ({ result: "skipped", found: why, cure: null });
