/** Describes how a group is tied to other groups and to its gateways. */
import { formatList, serviceList } from "@bulkhead/core/fleet";
import type { MscsCluster } from "./mscs.ts";

/** One sentence for each kind of link that the group has. */
export function groupLinkTexts({ name: pair, groups, view }: MscsCluster, name: string): string[] {
  const {
    dependsOn,
    startsAfter,
    runsWith,
    apartFrom,
    gateways = [],
  } = groups.find((group) => group.name === name) ?? {};
  const users = groups.filter((group) =>
    [...(group.dependsOn ?? []), ...(group.runsWith ?? [])].includes(name),
  );
  const links: [string, readonly string[] | undefined][] = [
    ["Depends on", dependsOn],
    ["Starts after", startsAfter],
    ["Runs with", runsWith],
    ["Never runs beside", apartFrom],
    ["Needed by", users.map((group) => group.name)],
  ];
  const checks = (view?.groups.find((group) => group.name === name)?.gateways ?? []).map(
    ({ node, isReachable }) =>
      isReachable === null
        ? `not checked from ${node}`
        : `${isReachable ? "reachable" : "unreachable"} from ${node}`,
  );
  const results = checks.length === 0 ? "" : `: ${checks.join(", ")}`;
  return [
    ...links.flatMap(([label, names = []]) =>
      names.length === 0 ? [] : [`${label} ${serviceList(pair, names)}.`],
    ),
    ...(gateways.length === 0
      ? []
      : [`${gateways.length === 1 ? "Gateway" : "Gateways"} ${formatList(gateways)}${results}.`]),
  ];
}
