/** The features of a current agent, for end-to-end tests that enroll machines without an agent. */
export { supportedFeatures } from "@bulkhead/core/fields";
