/** An action on hosts or port rules: the command to send and the content of its confirmation dialog. */
import type { Service } from "@bulkhead/core/services";
import type { Effect } from "../../actions/effect.ts";
import type { Inputs } from "../../api/trpc.ts";

export interface Action {
  /** For example, "Stop host web-2". */
  title: string;
  button: string;
  /** One sentence that identifies the affected hosts. */
  lead: string;
  order: Inputs["wlbs"]["command"];
  /** The effects, with disruptive ones first. */
  lines: Effect[];
  /** Whether to offer a deadline, which only drains support. */
  hasDeadline: boolean;
  /** The name to type for confirmation if no host would be left serving, or null if a click is enough. */
  typed: string | null;
  /** Why it must not be sent, given the current state of the services. */
  obstacle?: (services: readonly Service[]) => string | null;
}
