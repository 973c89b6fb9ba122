/** Tests the whole life cycle on fresh machines, from enrollment to uninstall. Run by `npm test -- --only machines`. */
import { sequenceConfig } from "./sequence-config.ts";

// Only `--long` builds bare systems.
const onBareSystem = process.env["BULKHEAD_SUITE"] ? ["production.long.test.ts"] : [];

export default sequenceConfig(import.meta.dirname, ["life-cycle.test.ts", ...onBareSystem]);
