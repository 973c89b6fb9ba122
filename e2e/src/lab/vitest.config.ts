/** Needs the default lab. Run by `npm test -- --only lab`. */
import { labConfig } from "../lab-config.ts";

export default labConfig(import.meta.dirname, 300_000);
