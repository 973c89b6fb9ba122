/** The Vitest configuration of a folder of end-to-end tests. Its files run one at a time, because they cut cables and power. */
import { defineConfig, type ViteUserConfig } from "vitest/config";

export const tags = [{ name: "long", description: "Runs only with `npm test -- --long`." }];

interface SuiteOptions {
  /** Every wait has its own timeout with a specific message. This one only catches anything else that hangs. */
  timeoutMs: number;
  /** Each test depends on the previous one, so the first failure ends the run. */
  isSequence?: boolean;
  setupFiles?: string[];
}

export function suiteConfig(root: string, options: SuiteOptions): ViteUserConfig {
  const { timeoutMs, isSequence = false, setupFiles = [] } = options;
  return defineConfig({
    test: {
      root,
      include: ["*.test.ts"],
      exclude: process.env["BULKHEAD_LONG"] === "1" ? [] : ["*.long.test.ts"],
      tags,
      setupFiles,
      fileParallelism: false,
      bail: isSequence ? 1 : 0,
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      // The summary of a run has only a failure's message, which by default omits values longer than 40 characters.
      chaiConfig: { truncateThreshold: 1_000 },
    },
  });
}
