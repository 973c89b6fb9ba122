/** Incidents and maintenance windows. */

export { eventText } from "./event-text.ts";
export { closeAfterMs, followIncidents, joinMs, type Step } from "./follow.ts";
export { isNameless, mainProblem, placeText, rootCauseOf, titleOf, worstFact } from "./headline.ts";
export { convergenceSentence, failoverClause, fenceSentence, periodSentence } from "./history-text.ts";
export {
  type MaintenanceWindow,
  parseWindowDuration,
  windowDurationHint,
  windowMsMax,
} from "./maintenance-window.ts";
export * from "./node-incidents.ts";
export { faultCauses, type IncidentFacts, isOutage, type ServicePeriod } from "./outages.ts";
export * from "./pair-work.ts";
export { partsOf } from "./parts.ts";
export {
  followReboot,
  hostPresence,
  type PlannedReboot,
  type Presence,
  pairNodePresence,
  rebootWindow,
} from "./planned-reboot.ts";
export { withRecoveries } from "./recovery.ts";
export { belongsTo } from "./related-events.ts";
export { withServiceCauses } from "./service-causes.ts";
export { type SummaryFacts, summarize, summaryLines } from "./summary.ts";
export { resolvedText, type TimelineStep, timelineOf } from "./timeline.ts";
export {
  type Incident,
  type IncidentProblem,
  noteLengthMax,
  notesPerIncidentMax,
  type PlacedAlert,
  problemsPerIncidentMax,
} from "./types.ts";
