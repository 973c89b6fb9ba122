/** An outage ends on evidence that clients are served. A verdict that is still due is no such evidence. */
import { defineMessages, render } from "../fleet/index.ts";
import { isServed, type Service, type ServiceCause, type Verdict } from "./service.ts";
import { down, explain } from "./status.ts";

const say = defineMessages({
  undecided: ({ message }: Verdict) => {
    const own = render(message);
    return explain(`nothing shows yet that it is back (${own.reason})`, own);
  },
  unconfirmed: () => explain("no outside check has shown yet that it is back"),
});

/**
 * The nodes alone cannot end these outages. Their own checks may have missed the first two. With the others, Pacemaker can briefly show a
 * group where it last ran, such as on a node that has just rebooted.
 */
const needConfirmation: readonly ServiceCause[] = ["no-report", "outside-check", "node-lost", "no-quorum"];

export function withOngoingOutage(current: Service, verdict: Verdict): Verdict {
  if (current.state !== "down" || current.isNew || current.rootCause !== undefined) return verdict;
  const { state, cause, outside } = verdict;
  const isChecking = outside?.state === "pending" || outside?.state === "failing";
  const isUndecided = state === "unknown" && (cause === "pending" || (cause === "no-report" && isChecking));
  const isUnconfirmed = isServed(verdict) && isChecking && needConfirmation.includes(current.cause);
  if (!isUndecided && !isUnconfirmed) return verdict;
  const message = isUndecided ? say("undecided", verdict) : say("unconfirmed");
  return { ...verdict, ...down(current.cause, message), isPlanned: current.isPlanned };
}
