/** The real pass of the quick check. Needs the default lab. */
import { labConfig } from "../lab-config.ts";

export default labConfig(import.meta.dirname, 300_000);
