/** Tests the upgrade from a released version. */
import { hasFile } from "../machines/released.ts";
import { sequenceConfig } from "../machines/sequence-config.ts";

const release = process.env["BULKHEAD_RELEASE"];
const canReplicate = release !== undefined && (await hasFile(release, "apps/lab/fleet-replicated.yaml"));

export default sequenceConfig(import.meta.dirname, [
  "upgrade.test.ts",
  ...(canReplicate ? ["replicated.test.ts"] : []),
]);
