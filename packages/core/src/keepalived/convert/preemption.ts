/** Converts each host's preemption settings to the one failback setting of a rule, and the one failback delay of a cluster. */
import { findLast, numberOf } from "../parser/statements.ts";
import { byHost, type Instance, type Unit } from "./instances.ts";
import type { Report } from "./report.ts";

const delayNote = "The cluster's failbackDelayS, unless the host has the lowest priority.";
const ignoredByMaster = "keepalived ignores it too, because of state MASTER or priority 255.";

/** The instances of other hosts for the same addresses. */
const rivalsOf = ({ config, vips }: Instance, all: readonly Instance[]): Instance[] =>
  all.filter(
    (other) => other.config !== config && other.vips.some(({ address }) => address === vips[0]?.address),
  );

const takesOver = (instance: Instance, rival: Instance): boolean =>
  instance.preempts && instance.priority > rival.priority;

/** @param instances by priority */
export function hasFailback(instances: readonly Instance[], isGuessed: boolean, report: Report): boolean {
  const [first] = instances;
  if (first === undefined) return true;
  const isTie =
    !isGuessed &&
    instances.some(({ config, priority }) => config !== first.config && priority === first.priority);
  const failback = !isTie && first.preempts;
  const effect = failback
    ? "Clients move back when the first host returns."
    : "Clients stay on their host when another returns (failback: false).";
  for (const [at, instance] of instances.entries()) {
    const setting = findLast(instance.statement, "nopreempt", "preempt");
    const priority = findLast(instance.statement, "priority");
    if (isTie) report.taken(priority, `With equal priorities: ${effect}`);
    if (instance.preempts && setting?.keyword === "nopreempt") report.drop(setting, ignoredByMaster);
    else if (instance.preempts === failback) report.taken(setting, effect);
    else report.differs(setting, `All hosts follow the setting of the first one. ${effect}`);
    if (rivalsOf(instance, instances.slice(at)).some((rival) => takesOver(instance, rival) !== failback))
      report.warn(
        setting ?? priority ?? instance.statement,
        `When this host returns, it ${failback ? "now takes" : "no longer takes"} the address from the hosts after it, because a rule has one failback setting. To change that for all hosts, set failback: ${!failback}.`,
      );
  }
  return failback;
}

/** The longest `preempt_delay` of the hosts that take an address back. */
export function failbackDelayOf(
  services: readonly { unit: Unit; members: readonly unknown[] }[],
  report: Report,
): number {
  const delays = services.flatMap(({ unit, members }) =>
    unit.instances.flatMap((instance) => {
      const { statement, isMaster, preempts } = instance;
      const line = findLast(statement, "preempt_delay");
      const seconds = isMaster || !preempts ? 0 : (numberOf(statement, "preempt_delay") ?? 0);
      if (isMaster) report.drop(line, ignoredByMaster);
      if (!preempts) {
        report.drop(line, "keepalived ignores it too, because of nopreempt.");
        return [];
      }
      if (line && seconds > 0 && hasChecks(instance))
        report.warn(
          line,
          "Clients now move without this delay when a check recovers or fails. failbackDelayS applies only to a host that was down or unreachable. To wait longer, raise the probe's rise or fall.",
        );
      const isGuessed = byHost(unit).length < members.length;
      if (isGuessed || rivalsOf(instance, unit.instances).some((rival) => takesOver(instance, rival)))
        return { statement, line, seconds };
      report.taken(line, delayNote);
      return [];
    }),
  );
  const longest = Math.min(1000, Math.ceil(Math.max(0, ...delays.map(({ seconds }) => seconds))));
  for (const { statement, line, seconds } of delays)
    if (Math.ceil(seconds) === longest) report.taken(line, delayNote);
    else
      report.warnDiffers(
        line ?? statement,
        `When this host returns, it now waits ${longest} s instead of ${seconds} s, because a cluster has one delay. To change it, set failbackDelayS.`,
      );
  return longest;
}

const hasChecks = ({ statement, syncGroup }: Instance): boolean =>
  [statement, syncGroup].some((block) => findLast(block, "track_script", "track_process", "track_interface"));
