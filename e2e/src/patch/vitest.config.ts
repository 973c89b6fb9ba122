/** Kills the controller, so it starts a lab of its own. Run by `npm test -- --only patch`. */
import { labConfig } from "../lab-config.ts";

export default labConfig(import.meta.dirname, 1_200_000);
