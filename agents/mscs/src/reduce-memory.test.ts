/** Checks in a child process, with natives syntax enabled, that V8's optimizing compilers are disabled. */
import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";

function isHotFunctionOptimized(before: string): boolean {
  const program = `${before}
    function hot(value) { return value * 3 + 1; }
    let sum = 0;
    for (let index = 0; index < 3e6; index += 1) sum += hot(index);
    console.log(%ActiveTierIsTurbofan(hot) || %ActiveTierIsMaglev(hot));`;
  const options = ["--allow-natives-syntax", "--single-threaded", "--input-type=module"];
  return JSON.parse(execFileSync(process.execPath, options, { input: program, encoding: "utf8" }));
}

it("does not optimize hot code", () => {
  const module = new URL("reduce-memory.ts", import.meta.url).href;
  expect(isHotFunctionOptimized("")).toBe(true);
  expect(isHotFunctionOptimized(`(await import("${module}")).reduceMemoryUse();`)).toBe(false);
});
