/** Tests what Bulkhead does for a database, on the five machines of the manual and a packaged controller. */
import { sequenceConfig } from "../machines/sequence-config.ts";

export default sequenceConfig(import.meta.dirname, [
  "settings.long.test.ts",
  "week.long.test.ts",
  "both-upgrades.long.test.ts",
  "interrupted-upgrade.long.test.ts",
  "backup.long.test.ts",
  "move-in.long.test.ts",
  "interrupted-restore.long.test.ts",
  "interrupted-cutover.long.test.ts",
]);
