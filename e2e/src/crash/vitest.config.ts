/** Kills the controller, which `npm start` would not survive, so it has a lab of its own. Run by `npm test -- --only machines`. */
import { defineConfig } from "vitest/config";

export default defineConfig({
  test: { root: import.meta.dirname, include: ["*.test.ts"], testTimeout: 300_000, hookTimeout: 600_000 },
});
