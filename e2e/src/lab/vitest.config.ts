/** Needs the default lab. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 300_000, setupFiles: ["setup.ts"] });
