/** What an agent needs to find the settings that an admin has chosen. The agent's shared part loads nothing else of `index.ts`. */
export { assignmentsIn } from "./databases/config-syntax.ts";
export { chosenSettings, proposeSettings, tunedSettings } from "./databases/tuning.ts";
