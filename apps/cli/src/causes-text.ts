/** Problems on a terminal: each root cause once, followed by its effects, its log and its fix. */
import type { FleetSnapshot } from "@bulkhead/api";
import { servicesIn, serviceWithLog } from "@bulkhead/api/conditions";
import { howToFix } from "@bulkhead/core/fleet";
import { duration } from "@bulkhead/core/format";
import { byRootCause, isStateOf, type Problem, worstFirst } from "@bulkhead/core/problems";
import { type Service, serviceSentence } from "@bulkhead/core/services";

export function logLines({ log = [], logNode }: Pick<Service, "log" | "logNode"> = {}): string[] {
  if (log.length === 0) return [];
  return [`  Last log lines${logNode ? ` on ${logNode}` : ""}:`, ...log.map((line) => `  | ${line}`)];
}

export const fixLines = (fix: string | null): string[] => (fix === null ? [] : [`  ${howToFix} ${fix}`]);

/** The state of a cluster or pair, and its problems. A cause can be in another one. */
export function placeLines({ problems, services, at }: FleetSnapshot, name: string): string[] {
  const [worst] = servicesIn(services, name);
  const isOwn = ({ place }: Problem): boolean =>
    place.name === name && (place.kind === "wlbs" || place.kind === "mscs");
  const blocks = byRootCause(worstFirst(problems))
    .filter(({ root, effects }) => [root, ...effects].some(isOwn))
    .flatMap(({ root, effects }) => [
      "",
      `${root.severity}: ${root.message}${root.isPlanned ? " (maintenance window)" : ""}`,
      ...effects.filter(isOwn).map(({ message }) => `  Also:       ${message}`),
      ...logLines(serviceWithLog(services, root)),
      ...fixLines(root.fix),
    ]);
  if (!worst) return blocks;
  const isExplained =
    worst.state === "up" ||
    (worst.cause === "redundancy" ? blocks.length > 0 : problems.some((one) => isStateOf(one, worst)));
  return [
    `state: ${worst.state} for ${duration(at - worst.since)}`,
    ...(isExplained ? [] : [serviceSentence(worst)]),
    ...blocks,
  ];
}
