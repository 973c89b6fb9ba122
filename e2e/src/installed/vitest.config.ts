/** Tests a controller installed from its Debian package. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 1_200_000, isSequence: true });
