/** Validates the paths from the front hosts that use a pair to both of its nodes, before a failover needs them. */
import {
  defineMessages,
  endpointText,
  formatList,
  inSubnet,
  outputText,
  parseCidr,
  render,
  usersOf,
} from "../fleet/index.ts";
import type { MscsPolicy, ValidationTest } from "../mscs/index.ts";
import { failed, passed, skipped } from "../mscs/validation/outcomes.ts";
import { clustersOf, linksIn, type Plan } from "../plan/index.ts";
import type { CheckResult, OutsideCheck } from "./check.ts";
import { outsideTargets } from "./targets.ts";

export interface PairPath {
  service: string;
  /** The front host. */
  observer: string;
  node: string;
  check: OutsideCheck;
}

export function pairPaths(plan: Plan, pair: MscsPolicy): PairPath[] {
  const links = linksIn(plan.intent);
  const clusters = clustersOf(plan.policies);
  const targets = outsideTargets(plan).filter(({ service }) => service.startsWith(`${pair.cluster}/`));
  return targets.flatMap(({ service, endpoints }) => {
    const users = new Set(usersOf(links, [service]).map((id) => id.split("/")[0] ?? ""));
    const hosts = [...users].flatMap((cluster) => clusters.get(cluster)?.hosts ?? []);
    const checks = new Map(
      endpoints.flatMap(({ address, port }) =>
        nodeAddresses(pair, address).map(([node, own]) => [`${own} ${port}`, { node, address: own, port }]),
      ),
    );
    return hosts.flatMap(({ node: observer }) =>
      [...checks.values()].map(({ node, ...endpoint }) => ({
        service,
        observer,
        node,
        check: { ...endpoint, sourcePort: 0, timeoutMs: 3_000, request: { kind: "tcp" as const } },
      })),
    );
  });
}

/** The nodes' own addresses in the network of a group's address. */
function nodeAddresses({ networks, nodes }: MscsPolicy, groupAddress: string): [string, string][] {
  const subnet = networks
    .flatMap((network) => parseCidr(network.subnet) ?? [])
    .find((one) => inSubnet(groupAddress, one));
  return nodes.flatMap(({ node, address, secondAddress }) =>
    [address, secondAddress].flatMap((own): [string, string][] =>
      own && subnet && inSubnet(own, subnet) ? [[node, own]] : [],
    ),
  );
}

type TriedPath = PairPath & { result: CheckResult };

const testOf = (node: string) =>
  ({
    id: "network.client-paths",
    category: "network",
    title: "The front hosts reach the node",
    node,
  }) as const;

const blockedText = ({ observer, check, service, result }: TriedPath): string =>
  `${observer} cannot reach ${endpointText(check)} for ${service}: ${outputText(result.text)}.`;

const say = defineMessages({
  reached: (node: string, hosts: string[]): ValidationTest => ({
    ...testOf(node),
    ...passed(`from ${formatList(hosts)}`),
  }),
  untried: (node: string, hosts: string[]): ValidationTest => ({
    ...testOf(node),
    ...skipped(
      `${formatList(hosts)} could not try.`,
      "Connect and update their agents, and run the validation again.",
    ),
  }),
  blocked: (node: string, paths: TriedPath[], result: "fail" | "warning"): ValidationTest => ({
    ...testOf(node),
    ...failed(
      paths.slice(0, 32).map(blockedText).join("\n"),
      `Open the port on ${node}, and in any firewall between the tiers. Otherwise clients fail when the group runs on ${node}.`,
      paths.map(({ observer, check }) => `${observer}:${check.port}`),
    ),
    result,
  }),
});

/** `results` are in the order of `paths`, with null where the host could not be asked. */
export function pairPathTests(
  paths: readonly PairPath[],
  results: readonly (CheckResult | null)[],
): ValidationTest[] {
  const tried = paths.flatMap((path, index) => {
    const result = results[index];
    return result && result.outcome !== "skipped" ? [{ ...path, result }] : [];
  });
  // Nothing listens on the standby, so a refusal shows that the packet arrived.
  const blocked = tried.filter(({ result }) => result.outcome === "failed");
  const nodes = [...new Set(paths.map(({ node }) => node))];
  const tests = nodes.map((node) => {
    const own = blocked.filter((path) => path.node === node);
    const hosts = (list: readonly PairPath[]) => [
      ...new Set(list.filter((path) => path.node === node).map(({ observer }) => observer)),
    ];
    const untried = hosts(paths).filter((host) => !hosts(tried).includes(host));
    if (own.length === 0)
      return untried.length > 0 ? say("untried", node, untried) : say("reached", node, hosts(tried));
    // A firewall may allow only the groups' addresses. That is unlikely if the same host reaches the other node.
    const isOneSided = own.some(({ observer, check }) =>
      tried.some(
        (other) => other.observer === observer && other.check.port === check.port && !blocked.includes(other),
      ),
    );
    return say("blocked", node, own, isOneSided ? "fail" : "warning");
  });
  return tests.map(render);
}
