/** Tests the package that npm installs from the git repository. Run by `npm test -- --long --only package`. */
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    root: import.meta.dirname,
    include: ["*.test.ts"],
    // Each test depends on the previous one.
    bail: 1,
    testTimeout: 900_000,
    hookTimeout: 1_200_000,
  },
});
