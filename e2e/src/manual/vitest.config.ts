/** Runs the commands whose output the manual shows. */
import { sequenceConfig } from "../machines/sequence-config.ts";

export default sequenceConfig(import.meta.dirname, [
  "tutorial.long.test.ts",
  "getting-started.long.test.ts",
  "guides.long.test.ts",
]);
