/** Tests a real application, on bare machines and with a packaged controller. */
import { sequenceConfig } from "../machines/sequence-config.ts";

export default sequenceConfig(import.meta.dirname, [
  "wiki.long.test.ts",
  "releases.long.test.ts",
  "settings.long.test.ts",
]);
