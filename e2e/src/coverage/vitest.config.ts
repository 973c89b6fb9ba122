/** `replicated.test.ts` needs a lab that was started with `--pairs replicated`, and the others `--pairs one`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 400_000 });
