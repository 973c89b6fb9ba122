/** Finds the files that a change touches directly: their importers, and their nearest tests. */
import path from "node:path";

/** The files that each source file imports. All names are relative to the root. */
export type Imports = ReadonlyMap<string, readonly string[]>;

export function importersOf(changed: readonly string[], imports: Imports): string[] {
  const names = new Set(changed);
  return [...imports].flatMap(([name, targets]) => (targets.some((one) => names.has(one)) ? [name] : []));
}

/** `a/pool.ts` and `a/pool.lab.test.ts` both give `a/pool`. */
const stemOf = (name: string): string =>
  path.join(path.dirname(name), path.basename(name).replace(/\..*/, ""));

export interface TestFile {
  name: string;
  /** It takes about a second, so a change to any file in its folder runs it. */
  isQuick: boolean;
}

/** The tests that are named after the file or import it, and the quick ones in its folder. A test itself has no others. */
export function testsNear(file: string, tests: readonly TestFile[], imports: Imports): TestFile[] {
  const itself = tests.filter(({ name }) => name === file);
  if (itself.length > 0) return itself;
  return tests.filter(
    ({ name, isQuick }) =>
      stemOf(name) === stemOf(file) ||
      imports.get(name)?.includes(file) ||
      (isQuick && path.dirname(name) === path.dirname(file)),
  );
}
