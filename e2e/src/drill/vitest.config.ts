/** Kills the controller, so it starts a lab of its own. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 1_200_000 });
