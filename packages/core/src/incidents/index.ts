/** Incidents: what was wrong, where, from when to when. */

export { calmMs, followIncidents, joinMs, type Step } from "./follow.ts";
export { isNameless, mainTrouble, placeText } from "./headline.ts";
export { type PlannedWork, readWorkTime, workMsMax, workTimeForm } from "./planned-work.ts";
export { belongsTo } from "./related-events.ts";
export { type StoryStep, storyOf } from "./story.ts";
export { type Incident, type PastTrouble, type Place, type Trouble, troublesMax } from "./types.ts";
