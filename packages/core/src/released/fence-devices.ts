/** The answers of fence devices, as agents up to version 0.4 report them. */
import type { FencingFact } from "../mscs/validation/node-facts.ts";

export const isReportedOff = ({ isOff, said }: FencingFact): boolean => isOff ?? /\boff$/i.test(said);
