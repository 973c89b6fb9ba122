/** Warns where weighted checks make keepalived choose another host than probes do, which only pass or fail. */
import type { Statement } from "../parser/statements.ts";
import { type Instance, ownerPriority } from "./instances.ts";
import type { Report } from "./report.ts";

interface WeightedCheck {
  statement: Statement;
  weight: number;
}

interface CheckedHost {
  instance: Instance;
  checks: WeightedCheck[];
}

/** A positive weight counts while its check passes, and a negative one while it fails. */
function priorityOf({ instance, checks }: CheckedHost, failing?: WeightedCheck): number {
  if (instance.priority === ownerPriority) return ownerPriority;
  const sum = checks.reduce(
    (sum, check) => sum + (check === failing ? Math.min : Math.max)(0, check.weight),
    0,
  );
  return Math.max(1, Math.min(ownerPriority - 1, instance.priority + sum));
}

/** Why a host keeps the address under keepalived when this check fails, although a healthy rival is there. */
function whyKept(host: CheckedHost, check: WeightedCheck, rival: CheckedHost): string | null {
  if (host.instance.priority === ownerPriority) return "weights do not count at priority 255";
  if (!rival.instance.preempts) return "a backup with nopreempt ignores priorities";
  const [own, other] = [priorityOf(host, check), priorityOf(rival)];
  return own < other ? null : `this host's priority (then ${own}) does not fall below a backup's (${other})`;
}

/** @param hosts those that have a file, in the order in which they serve */
export function reportWeights(hosts: readonly CheckedHost[], report: Report): void {
  const all = hosts.flatMap(({ checks }) => checks);
  const weighted = all.filter(({ weight }) => weight !== 0);
  for (const { statement, weight } of all)
    if (weighted.length === 0)
      report.taken(statement, "A probe. If it fails on all hosts, none of them serves.");
    else if (weight !== 0)
      report.differs(
        statement,
        "Any failed check now moves the address to a host that passes all checks. Weights are not added up.",
      );
    else
      report.warnDiffers(
        statement,
        "A host can now serve while this check fails, if no host passes all checks. To prevent that, remove the probes that had a weight, and set whenAllFail: stop.",
      );
  const warn = (check: WeightedCheck | undefined, text: string) =>
    check && report.warn(check.statement, text);
  for (const [at, host] of hosts.entries()) {
    const own = host.checks.filter(({ weight }) => weight !== 0);
    // Without other files, the other hosts are taken to be alike.
    const rivals = hosts.length === 1 ? hosts : hosts.filter((other) => other !== host);
    for (const check of own) {
      const why = rivals.map((rival) => whyKept(host, check, rival)).find(Boolean);
      if (why)
        warn(
          check,
          `A failure of this check now moves the address. In keepalived it does not, because ${why}. If the address should stay, remove the probe.`,
        );
      else if (hosts.length === 1)
        warn(
          check,
          `A failure of this check now moves the address. In keepalived it does only if the priorities are less than ${Math.abs(check.weight)} apart. To check that, import every host's file.`,
        );
    }
    if (hosts.slice(0, at).some((earlier) => isReordered(earlier, host)))
      warn(
        own[0] ?? weighted[0],
        "With its weights, keepalived ranks the hosts differently when they all pass or all fail this check. The import ranks them by priority alone. To prefer another host, set priorities in the rule.",
      );
  }
  const several = hosts
    .map(({ checks }) => checks.filter(({ weight }) => weight !== 0))
    .find(({ length }) => length > 1);
  warn(
    several?.[0],
    "If the hosts fail different checks, keepalived adds up the weights to choose one. Bulkhead treats them as equally unhealthy. Remove the probes that a host can serve without.",
  );
}

/** Whether weights change the order of two hosts whose checks have the same results. */
function isReordered(first: CheckedHost, second: CheckedHost): boolean {
  const order = Math.sign(first.instance.priority - second.instance.priority);
  const sameOn = (host: CheckedHost, check?: WeightedCheck) =>
    host.checks.find(({ statement }) => statement.keyword === check?.statement.keyword);
  return [undefined, ...first.checks.filter((check) => sameOn(second, check))].some(
    (check) => Math.sign(priorityOf(first, check) - priorityOf(second, sameOn(second, check))) !== order,
  );
}
