/** The Vitest configuration of test files that each start a controller and machines of their own. */
import { defineConfig, type ViteUserConfig } from "vitest/config";
import { tags } from "../suite-config.ts";

/** Runs the files one after the other, each in new data directories. */
export function sequenceConfig(root: string, files: readonly string[]): ViteUserConfig {
  const directories = (index: number): Record<string, string> =>
    Object.fromEntries(
      ["BULKHEAD_DATA", "BULKHEAD_LAB_DATA"].map((name) => [name, `${process.env[name]}${index || ""}`]),
    );
  // Each test depends on the previous one.
  const bail = 1;
  const projects = files.map((file, index) => ({
    test: {
      name: file,
      root,
      include: [file],
      env: directories(index),
      sequence: { groupOrder: index + 1 },
      bail,
      tags,
      testTimeout: 600_000,
      hookTimeout: 600_000,
    },
  }));
  return defineConfig({ test: { root, bail, tags, projects } });
}
