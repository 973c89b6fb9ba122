/** The switch between keepalived and a front cluster. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { SwitchPlan, SwitchRequest } from "@bulkhead/core/wlbs";
import type { Actor, Missing } from "./context.ts";

export interface SwitchResult {
  /** `undone`: it failed, and every machine is as it was before. `incomplete`: some machines could not confirm that. */
  state: "switched" | "undone" | "incomplete";
  /** Who has the virtual IPs now, and after a failure its cause. */
  message: string;
  warnings: string[];
}

export interface SwitchContext {
  plan(cluster: string, request: SwitchRequest): Promise<SwitchPlan | Missing>;
  /** Resolves when the switch is over. Refusals: B-confirm, B-switch. Each attempt is audited. */
  run(
    actor: Actor,
    cluster: string,
    request: SwitchRequest & { confirm: boolean; nodes?: string[] | undefined },
  ): Promise<SwitchResult | { refusals: Refusal[] } | Missing>;
}
