/** Needs a lab that was started with `--pairs by-hand`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 900_000 });
