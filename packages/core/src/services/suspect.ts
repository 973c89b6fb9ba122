/** What a failing probe points to, if that is not the rule's server. Restarting the server would not repair it. */
import { probesOf } from "../probes/index.ts";
import type { PortRule, RuleView } from "../wlbs/types.ts";

export type Suspect = "mount" | "application";

export function suspectOf(rule: PortRule, { failure }: Pick<RuleView, "failure">): Suspect | undefined {
  if (!failure) return undefined;
  if (probesOf(rule)[failure.probe]?.check.kind === "mount") return "mount";
  return failure.isGatewayError ? "application" : undefined;
}

export function suspectFix(suspect: Suspect, hosts: string): string {
  return suspect === "mount"
    ? `Repair the mount on ${hosts}.`
    : `Start or repair the application on ${hosts}, such as PHP-FPM. The web server responds, but cannot reach the application.`;
}
