/** Keeps the controller down, which `npm start` would restart, so it has a lab of its own. */
import { suiteConfig } from "../suite-config.ts";

export default suiteConfig(import.meta.dirname, { timeoutMs: 600_000 });
