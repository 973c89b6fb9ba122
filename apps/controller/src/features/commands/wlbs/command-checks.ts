/** The controller's checks before a command is sent to a WLBS host, and the command's arguments. */
import type { FilterRequest, WlbsCommandRequest } from "@bulkhead/api";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { packetHint, parsePacket, parseRuleTarget, ruleTargetHint, wlbsCommand } from "@bulkhead/core/wlbs";

export function commandArgs({ target, deadlineS }: WlbsCommandRequest): Record<string, string> {
  return {
    ...(target === null ? {} : { target }),
    ...(deadlineS === null ? {} : { deadlineS: String(deadlineS) }),
  };
}

/** Returns no refusals if the command may be sent. `users` are sentences about the services that use its rules. */
export function commandRefusals(order: WlbsCommandRequest, hostCount: number, users: string[]): Refusal[] {
  const { verb, target, deadlineS } = order;
  const aboutTarget =
    wlbsCommand(verb).about === "rule" ? targetRefusal(verb, target) : unexpectedTarget(verb, target);
  const checks = [aboutTarget, unexpectedDeadline(verb, deadlineS), unconfirmed(order, hostCount, users)];
  return checks.filter((refusal) => refusal !== null);
}

/** For commands that apply to a port rule. */
export function targetRefusal(verb: string, target: string | null): Refusal | null {
  if (target !== null && parseRuleTarget(target)) return null;
  const said =
    target === null ? `wlbs ${verb} needs a port rule` : `"${target}" does not identify a port rule`;
  return badTarget(said, `${ruleTargetHint} Any port of a rule selects the whole rule.`);
}

/** Null if the packet description is valid. */
export function packetRefusal({ cluster, protocol, from, to }: FilterRequest): Refusal | null {
  if (parsePacket({ protocol, from, to })) return null;
  return createRefusal("B-packet", [["wlbs-cluster", cluster]], {
    message: `"${from}" to "${to}" does not describe a valid ${protocol} packet`,
    reason: "Hosts filter packets by their addresses and ports.",
    fix: packetHint,
  });
}

function unexpectedTarget(verb: string, target: string | null): Refusal | null {
  if (target === null) return null;
  return badTarget(`wlbs ${verb} applies to the whole host and takes no port rule`, "Omit the target.");
}

function badTarget(message: string, fix: string): Refusal {
  const reason = "Port rule commands identify the rule by virtual IP and port.";
  return createRefusal("B-rule-target", [["wlbs-cluster", "wlbs"]], { message, reason, fix });
}

function unexpectedDeadline(verb: string, deadlineS: number | null): Refusal | null {
  if (deadlineS === null || verb === "drainstop") return null;
  return createRefusal("B-rule-target", [["wlbs-cluster", "wlbs"]], {
    message: `wlbs ${verb} takes no deadline`,
    reason: "Only drainstop waits for connections to close.",
    fix: "Omit the deadline, or use drainstop.",
  });
}

function unconfirmed(
  { cluster, host, verb, confirm }: WlbsCommandRequest,
  hostCount: number,
  users: string[],
): Refusal | null {
  const { leavesNobody } = wlbsCommand(verb);
  if (leavesNobody === undefined || confirm || host !== null) return null;
  const hosts = hostCount === 1 ? "its only host" : `all ${hostCount} hosts`;
  return createRefusal("B-confirm", [["wlbs-cluster", cluster]], {
    message: `${verb} on ${cluster} affects ${hosts} at once`,
    reason: [leavesNobody, ...users].join(" "),
    fix: "Name one host, or confirm that you mean all of them.",
  });
}

/** `warnings` name the services that the command would leave without a host. */
export function unconfirmedOutage({ cluster, host, verb }: WlbsCommandRequest, warnings: string[]): Refusal {
  return createRefusal("B-confirm", [["wlbs-cluster", cluster]], {
    message: `${verb} on ${host ?? cluster} stops a service`,
    reason: warnings.join(" "),
    fix: "Let another host serve it first, or confirm the command.",
  });
}
