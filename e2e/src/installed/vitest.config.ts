/** Tests a controller installed from its Debian package. Run by `npm test -- --only package`. */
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
