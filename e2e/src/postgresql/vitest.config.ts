/** Needs a lab that was started with `--pairs replicated`, and erases its database. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 900_000 });
