/** Needs a lab that was started with `--pairs replicated`, and erases its database. Run by `npm test -- --only postgresql`. */
import { labConfig } from "../lab-config.ts";

export default labConfig(import.meta.dirname, 900_000);
