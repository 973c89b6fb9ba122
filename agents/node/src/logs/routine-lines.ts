/** Recognizes what Pacemaker logs on a healthy node. It has no setting to omit these notices alone. */
import type { JournalEntry } from "@bulkhead/protocol";

/** The gate's list of connected clients, and what PostgreSQL needs on the standby. */
const bookkeeping = /^\s*notice: Setting bulkhead-(clients|postgres)-/;
const planningState =
  /^\s*notice: State transition (S_IDLE -> S_POLICY_ENGINE|S_TRANSITION_ENGINE -> S_IDLE)\s*$/;
/** The minutely recheck of the configuration, when it finds nothing to do. */
const emptyTransition =
  /^\s*notice: Transition (\d+) \(Complete=0, Pending=0, Fired=0, Skipped=0, Incomplete=0, .*\): Complete\s*$/;
const calculated = /^\s*notice: Calculated transition (\d+), saving inputs in /;

/** The returned function must get the entries newest first, because only its end shows that a transition was empty. */
export function routineFilter(): (entry: Pick<JournalEntry, "source" | "message">) => boolean {
  let empty: string | undefined;
  return ({ source, message }) => {
    if (source === "pacemaker-attrd") return bookkeeping.test(message);
    if (source === "pacemaker-controld") {
      const number = emptyTransition.exec(message)?.[1];
      empty = number ?? empty;
      return number !== undefined || planningState.test(message);
    }
    if (source !== "pacemaker-schedulerd" || empty === undefined) return false;
    if (calculated.exec(message)?.[1] !== empty) return false;
    // Numbers repeat after a restart of Pacemaker.
    empty = undefined;
    return true;
  };
}
