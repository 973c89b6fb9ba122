/** The story of the package that npm installs from the repository. Started by `npm test -- --long`. */
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    root: import.meta.dirname,
    include: ["*.test.ts"],
    // Each step begins where the one before has ended.
    bail: 1,
    testTimeout: 900_000,
    hookTimeout: 1_200_000,
  },
});
