/** What a failing probe points to, if that is not the rule's server. Restarting the server would not repair it. */
import { probesOf } from "../probes/index.ts";
import { probeFailureOf } from "../released/hosts.ts";
import type { PortRule, RuleView } from "../wlbs/types.ts";

export type Suspect = "mount" | "application";

export function suspectOf(
  rule: PortRule,
  view: Pick<RuleView, "failure" | "healthText">,
): Suspect | undefined {
  const probes = probesOf(rule);
  const { probe, isGatewayError } = probeFailureOf(view, probes);
  if (probes[probe]?.check.kind === "mount") return "mount";
  return isGatewayError ? "application" : undefined;
}

export function suspectFix(suspect: Suspect, hosts: string): string {
  return suspect === "mount"
    ? `Repair the mount on ${hosts}.`
    : `Start or repair the application on ${hosts}, such as PHP-FPM. The web server responds, but cannot reach the application.`;
}
