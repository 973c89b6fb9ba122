/** The real pass of the quick check. Needs the default lab. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 300_000 });
