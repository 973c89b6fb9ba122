/** The phrases that say why a front host does not serve a port rule or run a worker. */
import { defineMessages, type Message, type ProgramOutput, render } from "../fleet/index.ts";
import { probeResult } from "../probes/index.ts";
import type { PortRule, WorkerFailure } from "../wlbs/types.ts";
import { phrase } from "./status.ts";

export const hostCauses = {
  "no-listener": "nothing listens on the port",
  stalled: "the server accepts no connections",
  "not-on-virtual-ip": "the server listens on the dedicated IP, but not on the virtual IP",
  "idle-on-demand": "its ports may open on demand, and no client has used one yet",
  "no-lease": "its lease has expired",
  "bad-link": "its link has been losing packets",
  forwarded: "the port may be forwarded, and there is no health check",
  "no-evidence": "there is no health check, and the agent cannot tell whether anything listens",
  "probe-on-trial": "the changed health check has never passed",
  "unit-suspect": "its unit fails the health check of another rule",
  "awaits-policy": "the rule is not in effect yet",
  "awaits-probe": "the health check has no result yet",
  "awaits-listener": "the agent has not looked for a listener yet",
  "awaits-hook": "nothing listens yet, but a hook may start the server",
  "no-weight": "load weight 0",
  "rule-disabled": "rule disabled",
  "rule-draining": "rule draining",
  "awaits-worker": "the worker is not in effect yet",
  "worker-disabled": "worker disabled",
  "has-failed": "the worker has failed",
  minority: "it has lost contact with most hosts",
  disabled: "disabled",
  stopped: "stopped",
  suspended: "suspended",
  draining: "draining",
  silent: "not reporting",
  unreachable: "unreachable",
};

export type HostCause = keyof typeof hostCauses;

export const hostDetail = defineMessages({
  cause: (cause: HostCause) => hostCauses[cause],
  joining: (cause: string | null) => phrase(cause ?? "joining"),
  "probe-fails": (output: ProgramOutput | null, rule: PortRule) =>
    output ? probeResult(output, rule) : "the health check fails",
  "worker-fails": (failure: WorkerFailure | undefined) =>
    failure ? phrase(failure.text) : hostCauses["has-failed"],
  "unit-suspect": (unit: string, service: string) => `${unit} fails the health check of ${service}`,
  "probe-on-trial": (failure: Message) => `${hostCauses["probe-on-trial"]} (${render(failure)})`,
});
