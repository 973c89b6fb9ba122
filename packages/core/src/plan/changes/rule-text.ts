/** Summarizes a port rule for a plan. */
import { policyFields, summarizeFields } from "../../fleet/index.ts";
import { hookText, type PortRule, portText, ruleFields } from "../../wlbs/index.ts";

/** The summary has custom wording for the fields named here, or omits them. All other fields appear under their title. */
const otherFields = policyFields(
  ruleFields,
  "vip",
  "ports",
  "protocol",
  "mode",
  "affinity",
  "affinityTimeoutMin",
  "failback",
  "probe",
  "hooks",
);

/** Summarizes a rule, for example "TCP 443 on all virtual IPs, several hosts with affinity single". */
export function ruleText(rule: PortRule): string {
  const parts = [
    `${portsText(rule)} on ${vipText(rule)}`,
    modeText(rule),
    summarizeFields(otherFields, rule),
    ...hookTexts(rule).map((hook) => `hook ${hook}`),
  ];
  return parts.filter((part) => part !== "").join(", ");
}

export const hookTexts = ({ hooks = [] }: PortRule): string[] => hooks.map(hookText);

export function portsText(rule: PortRule): string {
  return `${{ tcp: "TCP", udp: "UDP", both: "TCP and UDP" }[rule.protocol]} ${portText(rule)}`;
}

function vipText({ vip }: PortRule): string {
  return vip ?? "all virtual IPs";
}

function modeText(rule: PortRule): string {
  if (rule.mode === "disabled") return "blocked";
  if (rule.mode === "single")
    return rule.failback === false ? "one host until it fails" : "one host by priority";
  const timeout = rule.affinityTimeoutMin === 0 ? "" : ` for ${rule.affinityTimeoutMin} min`;
  return `several hosts with affinity ${rule.affinity}${timeout}`;
}
