/** What any machine with PostgreSQL needs before it is in a pair: the syntax of its settings, and those that fit the machine. */
export { assignmentsIn } from "./config-syntax.ts";
export { chosenSettings, proposeSettings, tunedSettings } from "./tuning.ts";
