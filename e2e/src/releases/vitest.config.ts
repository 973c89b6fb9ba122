/** Needs the recommended site's lab. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 2_400_000, isSequence: true });
