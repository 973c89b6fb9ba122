/** Needs a lab that was started with `--pairs by-hand`. Run by `npm test -- --only adoption`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 900_000 });
