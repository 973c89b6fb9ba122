/** Kills the controller, which `npm start` would not survive, so it has a lab of its own. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 600_000 });
