/** The Vitest configuration of test files that share one lab. They run one at a time, because they cut cables and power. */
import { defineConfig, type ViteUserConfig } from "vitest/config";

/** Every wait has its own timeout with a specific message. `timeoutMs` only catches anything else that hangs. */
export function labConfig(root: string, timeoutMs: number): ViteUserConfig {
  return defineConfig({
    test: {
      root,
      include: ["*.test.ts"],
      exclude: process.env["BULKHEAD_LONG"] === "1" ? [] : ["*.long.test.ts"],
      tags: [{ name: "long", description: "Runs only with `npm test -- --long`." }],
      fileParallelism: false,
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
    },
  });
}
