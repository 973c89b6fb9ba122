/** An outage ends on evidence that clients are served. A verdict that is still due is no such evidence. */
import { defineMessages, render } from "../fleet/index.ts";
import { detailOf, ownersOf } from "./nodes.ts";
import { isServed, type NodeVerdict, type Service, type ServiceCause, type Verdict } from "./service.ts";
import { down, explain, partlyDown, unknown } from "./status.ts";

const say = defineMessages({
  undecided: ({ message }: Verdict) => {
    const own = render(message);
    return explain(`nothing shows yet that it is back (${own.reason})`, own);
  },
  joining: (owners: NodeVerdict[]) => explain(owners.map((one) => `${one.node} ${detailOf(one)}`).join("; ")),
  unconfirmed: () => explain("no outside check has shown yet that it is back"),
});

/**
 * The nodes alone cannot end these outages. Their own checks may have missed the first two. With the others, Pacemaker can briefly show a
 * group where it last ran, such as on a node that has just rebooted.
 */
const needConfirmation: readonly ServiceCause[] = ["no-report", "outside-check", "node-lost", "no-quorum"];

/** While a rebooted node joins, Pacemaker shows the groups that it ran before. */
function withJoiningOwner(current: Service, verdict: Verdict): Verdict {
  const owners = ownersOf(verdict.nodes);
  const isJoining =
    current.tier === "mscs" && owners.length > 0 && owners.every(({ detail }) => detail?.code === "joining");
  // A running owner also joins for a moment when its peer returns.
  return isJoining && isServed(verdict) && (current.state === "down" || current.state === "unknown")
    ? { ...verdict, ...unknown("pending", say("joining", owners)) }
    : verdict;
}

export function withOngoingOutage(current: Service, given: Verdict): Verdict {
  const verdict = withJoiningOwner(current, given);
  if (current.isNew) return verdict;
  const { state, cause, outside } = verdict;
  const isChecking = outside?.state === "pending" || outside?.state === "failing";
  const { rootCause } = current;
  // An application may need a while to reconnect to the service that it has lost.
  if (rootCause !== undefined)
    return current.state === "down" && !current.isPlanned && isServed(verdict) && isChecking
      ? { ...verdict, ...down("dependency", say("unconfirmed")), rootCause }
      : verdict;
  // Unanswered clients count only while another host serves some, so that evidence also ends when the last host fails.
  if (current.state === "degraded" && current.cause === "no-replies" && isServed(verdict) && isChecking)
    return { ...verdict, ...partlyDown("no-replies", say("unconfirmed")) };
  if (current.state !== "down") return verdict;
  const isDue = cause === "pending" || cause === "probe-overdue" || (cause === "no-report" && isChecking);
  const isUndecided = state === "unknown" && isDue;
  const isUnconfirmed = isServed(verdict) && isChecking && needConfirmation.includes(current.cause);
  if (!isUndecided && !isUnconfirmed) return verdict;
  const message = isUndecided ? say("undecided", verdict) : say("unconfirmed");
  return { ...verdict, ...down(current.cause, message), isPlanned: current.isPlanned };
}
