/**
 * Counts, per port rule, how real clients are answered (see `ClientCounts` in core). Only the first and last packets of a TCP
 * connection reach these chains. Pure.
 */
import { type ClientCounts, checkPorts, type PlaneRule, singlePortsOf } from "@bulkhead/core/wlbs";
import { anyOf, digest, type RenderContext, rulesOn, type Target, targetsOf } from "./context.ts";
import { rulePortsText } from "./ports.ts";

const checkRange = `${checkPorts.first}-${checkPorts.first + checkPorts.count - 1}`;

export function clientCounter(kind: keyof ClientCounts, rule: Pick<PlaneRule, "name">): string {
  return `${kind}_${digest(rule.name)}`;
}

const servedOn = (vip: Target, protocol: "tcp" | "udp"): PlaneRule[] =>
  rulesOn(vip, protocol).filter(({ table }) => table !== null);

const countedIn = (
  { inet }: RenderContext,
  kind: "accepts" | "closes",
  { rule, vip }: { rule: PlaneRule; vip: Target },
): string =>
  [kind, ...(vip.isIpv6 ? [`${kind}6` as const] : [])]
    .map((name) => inet.counter(clientCounter(name, rule)))
    .join(" ");

const familyOf = ({ isIpv6 }: Target): string => (isIpv6 ? "ip6" : "ip");

/** The rules for packets from clients to these virtual IPs. */
export function arrivalLines(context: RenderContext, vip: Target): string[] {
  const { inet } = context;
  const name = `clients_t${vip.index}`;
  inet.chain(name, [
    `tcp sport ${checkRange} return`,
    ...servedOn(vip, "tcp").flatMap((rule) => {
      const match = `tcp dport ${rulePortsText(rule)}`;
      return [
        `${match} tcp flags & fin != 0 ${countedIn(context, "closes", { rule, vip })} return`,
        `${match} ${onceText(context, vip, rule)}${inet.counter(clientCounter("attempts", rule))} return`,
      ];
    }),
  ]);
  return [
    `tcp flags & (fin|syn) != 0 jump ${name}`,
    ...udpLines(
      context,
      `requests_t${vip.index}`,
      servedOn(vip, "udp").map(
        (rule) => `udp dport ${rulePortsText(rule)} ${inet.counter(clientCounter("requests", rule))} return`,
      ),
    ),
  ];
}

/** With affinity, one banned address can send all of a host's packets, so it must not look like many clients. */
function onceText({ inet }: RenderContext, vip: Target, { affinity }: PlaneRule): string {
  if (affinity === "none") return "";
  const [name, type] = vip.isIpv6 ? ["recent6", "ipv6_addr"] : ["recent4", "ipv4_addr"];
  const spec = `{ type ${type} . inet_service; size 256; flags dynamic,timeout; timeout 5s; }`;
  inet.set({ kind: "set", name, spec, elements: null });
  const key = `${familyOf(vip)} saddr . tcp dport`;
  return `${key} != @${name} add @${name} { ${key} } `;
}

function udpLines({ inet }: RenderContext, name: string, lines: readonly string[]): string[] {
  if (lines.length === 0) return [];
  inet.chain(name, lines);
  return [`meta l4proto udp jump ${name}`];
}

/** The rules for packets from a virtual IP. */
export function answerLines(context: RenderContext): string[] {
  const { inet, plane } = context;
  const matches = (protocol: "tcp" | "udp") =>
    targetsOf(plane).flatMap((vip) =>
      servedOn(vip, protocol).map((rule) => ({
        rule,
        vip,
        match: `${protocol} sport ${rulePortsText(rule)} ${familyOf(vip)} saddr ${anyOf(vip.addresses)}`,
      })),
    );
  inet.chain("answers", [
    `tcp dport ${checkRange} return`,
    // The packets that prompt a lost host's clients accept nothing.
    "tcp flags & syn != 0 tcp sequence 0 return",
    ...matches("tcp").flatMap(({ rule, vip, match }) => [
      `${match} tcp flags & syn != 0 ${countedIn(context, "accepts", { rule, vip })} return`,
      `${match} ${inet.counter(clientCounter("refusals", rule))} return`,
    ]),
  ]);
  return [
    "tcp flags & (syn|rst) != 0 jump answers",
    ...udpLines(
      context,
      "udp_answers",
      matches("udp").map(
        ({ rule, match }) => `${match} ${inet.counter(clientCounter("replies", rule))} return`,
      ),
    ),
  ];
}

/** The rules for all other outgoing packets. To conntrack, a UDP reply from the wrong address starts a new flow. */
export function misaddressedLines(context: RenderContext): string[] {
  const { inet, plane } = context;
  const rules = plane.rules.filter(
    (rule) => rule.protocol !== "tcp" && rule.table !== null && singlePortsOf(rule).length > 0,
  );
  return udpLines(
    context,
    "misaddressed",
    rules.map(
      (rule) =>
        `udp sport ${anyOf(singlePortsOf(rule).map(String))} oif != "lo" ct state new ${inet.counter(clientCounter("misaddressed", rule))}`,
    ),
  );
}
