/** The upgrade from each release. Started by `npm test -- --long`. */
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    root: import.meta.dirname,
    include: ["*.test.ts"],
    // Each step begins where the one before has ended.
    bail: 1,
    testTimeout: 600_000,
    hookTimeout: 600_000,
  },
});
