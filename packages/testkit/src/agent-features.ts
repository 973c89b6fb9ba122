/** What a current agent says that it supports, for end-to-end tests that enroll machines without an agent. */
export { supportedFeatures } from "@bulkhead/core/fields";
