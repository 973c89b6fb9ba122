/** Needs the default lab. Run by `npm test -- --only lab`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 300_000 });
