/** Starts machines of its own, and installs the controller on one of them. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 600_000 });
