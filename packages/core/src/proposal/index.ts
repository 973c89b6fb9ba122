/** Proposals: from an admin's answers and what the machines report, to a fleet file. */

export * from "../mscs/fencing/forms.ts";
export { subnetHint, typedAddress } from "./address.ts";
export * from "./answers.ts";
export { foundApplication } from "./application.ts";
export * from "./host.ts";
export * from "./machines.ts";
export * from "./propose.ts";
export { readSiteUrl, urlToTry } from "./site-url.ts";
export type { Survey, Visit } from "./survey.ts";
export type { SiteTrial } from "./visits.ts";
