/** Tests the package that npm installs from the git repository. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 1_200_000, isSequence: true });
