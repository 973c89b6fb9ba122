/** Tests on virtual machines. Run by `npm test -- --long` through `main.ts`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 1_800_000, isSequence: true });
