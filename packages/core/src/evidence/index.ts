/** Which reports show the effect of a result. See docs/internals/evidence.md. */
export { covers, type Depth, type Stamp, unconfirmedText } from "./stamp.ts";
