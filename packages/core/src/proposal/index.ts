/** Proposals: from an admin's three answers and what the machines report, to a fleet file. */

export * from "../mscs/fencing/forms.ts";
export { subnetHint, typedAddress } from "./address.ts";
export * from "./answers.ts";
export * from "./host.ts";
export * from "./machines.ts";
export * from "./propose.ts";
export type { Survey } from "./survey.ts";
