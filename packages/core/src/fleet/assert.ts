/** Assertions for code that also runs in a browser, where `node:assert` is missing. A failure is a bug, never bad input. */

export function assert(condition: unknown, expectation: string): asserts condition {
  if (!condition) throw new Error(`Assertion failed: ${expectation}`);
}

/** Returns a value that cannot be missing. */
export function present<T>(value: T | null | undefined, name: string): T {
  assert(value !== null && value !== undefined, `${name} exists`);
  return value;
}
