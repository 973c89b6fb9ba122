/** Needs a lab that was started with `--pairs by-hand`. Run by `npm test -- --only adoption`. */
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: { root: import.meta.dirname, include: ["*.test.ts"], testTimeout: 900_000, hookTimeout: 600_000 },
});
