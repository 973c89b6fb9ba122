/** Kills the controller, which `npm start` would not survive, so it has a lab of its own. Run by `npm test -- --only machines`. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 600_000 });
