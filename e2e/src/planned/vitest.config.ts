/** Needs a lab with PgBouncer. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 1_800_000 });
