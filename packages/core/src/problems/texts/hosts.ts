/** The texts of the problems of a front host. */
import { fixTo, fixWith } from "../../fixes/fix.ts";
import { withPeriod } from "../../fleet/index.ts";
import { linkFix } from "../../services/nodes.ts";
import { serviceId } from "../../services/service.ts";
import { type Suspect, suspectFix } from "../../services/suspect.ts";
import { applicationFix, unitFix } from "../../services/units.ts";
import { connectionFix, notReporting } from "./nodes.ts";
import type { OfMember, OfNode, ProblemText } from "./text.ts";

type Silent = OfNode & { isOnline: boolean };
type Absent = OfMember & { cause: string | null };
interface FailingProbe {
  unit: string | null;
  /** The units of the cluster's application. */
  application?: readonly string[];
  suspect?: Suspect | undefined;
  holdMs?: number;
}

type OfRule = OfMember & { rule: string; isServing: boolean };
type RuleOff = OfRule & { state: "disabled" | "draining"; target: string };

const agentFix = (node: string): string => `Check the agent on ${node}: systemctl status bulkhead-agent.`;
const causeOf = ({ cause }: Absent): string => (cause ? ` Cause: ${cause}.` : "");
const start = ({ cluster, node }: OfMember) =>
  ({ kind: "host", verb: "start", cluster, host: node }) as const;

function effect({ cluster, node, rule, isServing }: OfRule): string {
  const id = serviceId(cluster, rule);
  return isServing ? `${node} still gets clients of ${id}, but` : `${node} takes no new clients of ${id}:`;
}

function ruleOff(args: RuleOff): ProblemText {
  const { cluster, node: host, rule, state, target } = args;
  return {
    message: `${effect(args)} the rule is ${state} there.`,
    ...fixTo("enable it", { kind: "rule", verb: "enable", cluster, host, rule, target }),
  };
}

export const hostTexts = {
  "host-lost": ({ node, isOnline }: Silent) => ({
    message: `${node} is lost. The other hosts have taken over its clients.`,
    fix: isOnline ? agentFix(node) : connectionFix(node),
  }),
  "host-not-reporting": ({ node, isOnline }: Silent) => {
    const message = `${node} is connected but has stopped reporting. Its agent may be hung, or the machine overloaded.`;
    return isOnline ? { message, fix: agentFix(node) } : notReporting({ node });
  },
  "host-waiting": ({ cluster, node }: OfMember) => ({
    message: `${node} is connected but has not reported on ${cluster} yet. It may be waiting for its policy.`,
    fix: agentFix(node),
  }),
  "link-lossy": ({ node, percent }: OfNode & { percent: number | null }) => ({
    message: `The link of ${node} has been losing packets, so it takes only the clients that no other host can.`,
    evidence: [
      percent === null
        ? "the last test found no loss"
        : `${percent} % of the round trips to other hosts fail`,
    ],
    fix: `${linkFix(node)} The host returns automatically.`,
  }),
  "host-failing": ({ node, error }: OfNode & { error: string }) => ({
    message: `${node} reports an error: ${withPeriod(error)}`,
    fix: agentFix(node),
  }),
  "no-lease": ({ node }: OfNode) => ({
    message: `${node} accepts no new connections, because its kernel lease has expired.`,
    fix: agentFix(node),
  }),
  "keepalived-active": ({ cluster, node, isRunning }: OfMember & { isRunning: boolean }) => ({
    message: `Connections to ${cluster} ${isRunning ? `may fail: keepalived runs on ${node}` : `will fail after ${node} reboots: keepalived starts at boot`} with the same virtual IP.`,
    fix: `If the cluster serves the clients, run systemctl disable --now keepalived on ${node}.`,
  }),
  "host-stopped": (host: Absent & { by: "switch" | "drainstop" | "stop" | null }) => {
    const { cluster, node, by } = host;
    if (by === "switch")
      return {
        message: `${node} is stopped until ${cluster} takes over from keepalived.`,
        ...fixTo("take over", { kind: "switch", cluster }),
      };
    const message = `${node} is ${by === "drainstop" ? "drained and " : ""}stopped.${by ? "" : causeOf(host)}`;
    return { message, ...fixTo("serve clients again", start(host)) };
  },
  "host-suspended": (host: OfMember) => ({
    message: `${host.node} is suspended.`,
    ...fixTo("serve clients again", { ...start(host), verb: "resume" }, start(host)),
  }),
  "host-draining": (host: OfMember & { progress: string }) => ({
    message: `${host.node} is draining. It has ${host.progress}`,
    ...fixWith`To cancel the drain, ${start(host)}.`,
  }),
  "host-converging": (host: Absent & { fault: { cure: string } | undefined }) => ({
    message: `${host.node} is ${host.fault ? "out of the cluster" : "converging"}.${causeOf(host)}`,
    ...(host.fault
      ? { fix: host.fault.cure }
      : fixWith`If this takes more than a few seconds, ${{ kind: "show", what: "heartbeats", name: host.cluster }}.`),
  }),
  "rule-missing": ({ cluster, node, rule }: OfRule) => ({
    message: `${serviceId(cluster, rule)} is not in effect on ${node} yet.`,
    fix: "Wait for the deployment to finish, or apply the fleet file again.",
  }),
  "rule-disabled": ruleOff,
  "rule-draining": ruleOff,
  "worker-disabled": ({
    cluster,
    node: host,
    rule,
    target,
  }: OfMember & Pick<RuleOff, "rule" | "target">) => ({
    message: `${host} does not run ${serviceId(cluster, rule)}: the worker is disabled there.`,
    ...fixTo("enable it", { kind: "rule", verb: "enable", cluster, host, rule, target }),
  }),
  "probe-pending": (rule: OfRule) => ({
    message: `${effect(rule)} its health probe has no result yet.`,
    fix: "Wait for the first result, which takes at most the probe's period plus its timeout.",
  }),
  "probe-fails": ({
    unit: server,
    application = [],
    suspect,
    holdMs = 0,
    ...rule
  }: OfRule & FailingProbe) => {
    const unit = suspect ? null : server;
    const [first, ...others] = suspect === "application" || (!suspect && !unit) ? application : [];
    const repair = suspect ? suspectFix(suspect, rule.node) : `Repair the service on ${rule.node}.`;
    return {
      message:
        holdMs > 0
          ? `${effect(rule)} ${unit ?? "its health probe"} keeps failing and recovering. While healthier hosts exist, it must pass for ${holdMs / 1000} s before it returns.`
          : `${effect(rule)} ${unit ? `${unit} fails its health check` : "its health probe is failing"}.`,
      fix: `${repair}${holdMs > 0 ? "" : " The host takes clients again as soon as the probe passes."}`,
      ...(first
        ? applicationFix(rule.cluster, [first, ...others], [rule.node])
        : unit && unitFix(rule.cluster, unit, [rule.node])),
    };
  },
};
