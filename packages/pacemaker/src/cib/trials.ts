/** Begins and ends the trial of new resources in a live CIB (docs/internals/decisions/0018). */
import {
  type CibModel,
  compileCib,
  type MscsPolicy,
  stockModel,
  type Trials,
  trialsAfter,
} from "@bulkhead/core/mscs";
import type { XmlElement } from "../xml.ts";
import { isSetOffline } from "./edit.ts";
import { inspectCib } from "./inspect.ts";
import { readCib } from "./read.ts";
import { failedStops, modelFor, revisionOf, trialsOf, withModel } from "./upgrade.ts";

/** The model that writes `policy` to this CIB. The resources that it adds begin their trial. */
export function modelToWrite(live: XmlElement, policy: MscsPolicy): CibModel {
  // Only the hold can replace a stock agent without a restart, and the other node may still lack Bulkhead's.
  if (revisionOf(live) === 0) return stockModel(policy);
  // Restoring a resource that was deleted manually does not make it new.
  if (inspectCib(live, modelFor(live, policy)).isSamePolicy) return compileCib(policy, trialsOf(live));
  const trials = trialsAfter(policy, {
    model: readCib(live).model,
    trials: trialsOf(live),
    isOffline: (id) => isSetOffline(live, id),
  });
  return compileCib(policy, trials);
}

/**
 * Gives a resource its normal position and failure handling. Does nothing until a failed stop is cleared,
 * because Pacemaker would then fence the node where it happened.
 */
export function withTrialPassed(live: XmlElement, policy: MscsPolicy, id: string): XmlElement {
  if (failedStops(live).includes(id)) return live;
  const { isolated, essential } = trialsOf(live);
  const isOther = (other: string) => other !== id;
  return withTrials(live, policy, {
    isolated: isolated.filter(isOther),
    essential: essential.filter(isOther),
  });
}

/** Gives an isolated resource its normal position, because its group cannot run without it. */
export function withEssential(live: XmlElement, policy: MscsPolicy, id: string): XmlElement {
  const { isolated, essential } = trialsOf(live);
  if (!isolated.includes(id)) return live;
  return withTrials(live, policy, {
    isolated: isolated.filter((other) => other !== id),
    essential: [...essential, id],
  });
}

/** Does nothing if the CIB has another policy, or its stock agents. */
function withTrials(live: XmlElement, policy: MscsPolicy, trials: Trials): XmlElement {
  const before = modelFor(live, policy);
  if (revisionOf(live) === 0 || !inspectCib(live, before).isSamePolicy) return live;
  return withModel(live, before, compileCib(policy, trials));
}
