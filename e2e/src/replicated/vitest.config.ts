/** Needs a lab that was started with `--pairs replicated`. Run by `npm test -- --only replicated`. */
import { labConfig } from "../lab-config.ts";

export default labConfig(import.meta.dirname, 900_000);
