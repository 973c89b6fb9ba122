/** Tests the whole life cycle on fresh machines, from enrollment to uninstall. */
import { sequenceConfig } from "./sequence-config.ts";

export default sequenceConfig(import.meta.dirname, [
  "first-site.long.test.ts",
  "in-use.long.test.ts",
  "life-cycle.test.ts",
  "production.long.test.ts",
  "safe-defaults.long.test.ts",
  "second-day.long.test.ts",
]);
