/** Needs a lab that was started with `--pairs replicated`, and erases its database. Run by `npm test -- --only postgresql`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 900_000 });
