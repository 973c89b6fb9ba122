/** Tests the upgrade from the latest release. */
import { sequenceConfig } from "../machines/sequence-config.ts";

export default sequenceConfig(import.meta.dirname, ["upgrade.test.ts", "replicated.test.ts"]);
