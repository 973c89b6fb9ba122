/**
 * The rules that need conntrack. Strays, which are packets of unknown connections, must not get an RST while another
 * host may have the connection (`resets.ts`). Conntrack sees them as `new`, so prerouting drops "new, but not SYN".
 * Under `notrack` and for adopted connections, only the TCP stack can recognize a stray, so its RST is dropped instead. Pure.
 */
import { declareAdopted } from "./adopted.ts";
import { answerLines, arrivalLines, misaddressedLines } from "./client-counters.ts";
import {
  anyOf,
  countText,
  drainingMark,
  flowOf,
  isNoSyn,
  otherMarks,
  type RenderContext,
  rulesOn,
  type Target,
  targetsOf,
} from "./context.ts";
import { rulePortsText } from "./ports.ts";
import { connectionSet, lostChain } from "./resets.ts";

/** Counts packets to a virtual IP that DNAT has redirected. */
export const dnatCounter = "redirected";

/** Local ports whose replies bypass conntrack, which then misjudges the client's packets. */
const untrackedPorts = "untracked_ports";

/** Local ports that DNAT has redirected. */
const redirectedPorts = "redirected_ports";
const portSetSpec = "{ type inet_service; size 65536; flags dynamic; }";

/** A reset without ACK answers a segment that matches no socket. Refusals and aborts carry ACK. */
const isStrayReset = "tcp flags & (rst|ack) == rst";

export function renderRouting(context: RenderContext): void {
  const { inet, plane } = context;
  const targets = targetsOf(plane);
  inet.set({ kind: "set", name: redirectedPorts, spec: portSetSpec, elements: null });
  for (const vip of targets) {
    const chain = `t${vip.index}`;
    inet.chain(`stray_t${vip.index}`, strayLines(context, vip, "sa"));
    inet.chain(`straydrain_t${vip.index}`, strayLines(context, vip, "sd"));
    const { isOther } = declareAdopted(context, vip.isIpv6);
    const unknown = connectionSet(context, "unknown", { ...vip, direction: "request" });
    const toLost = `meta mark & ${drainingMark} == 0 jump ${lostChain(context, vip)}`;
    const isTracked = `tcp dport != @${untrackedPorts} ${isOther}`;
    inet.chain(`unsure_t${vip.index}`, [
      `${unknown.has} ${toLost}`,
      `ct state new ${isTracked} ${toLost}`,
      // Conntrack may remember an earlier connection with the same ports. DNAT skips an invalid packet, so the stack would reset a
      // container's live connection.
      `ct state invalid tcp dport != @${redirectedPorts} ${isTracked} ${toLost}`,
      `ct state new,invalid ${isTracked} goto stray_t${vip.index}`,
    ]);
    inet.chain(chain, [
      `${isNoSyn} ct state new,invalid,untracked jump unsure_t${vip.index}`,
      `ct status dnat meta l4proto tcp ${inet.counter(dnatCounter)} add @${redirectedPorts} { tcp dport }`,
      `meta mark & ${drainingMark} != 0 meta mark set meta mark & ${otherMarks}`,
      ...arrivalLines(context, vip),
    ]);
  }
  inet.chain(
    "pre",
    targets.map(({ addresses, index, isIpv6 }) => {
      const address = isIpv6 ? "ip6 daddr" : "ip daddr";
      // Not only the cluster interface: once that becomes a port, its frames arrive on the bond or bridge.
      return `${address} ${anyOf(addresses)} iif != "lo" goto t${index}`;
    }),
    "{ type filter hook prerouting priority mangle; policy accept; }",
  );
  renderReplies(context);
}

function renderReplies(context: RenderContext): void {
  const { inet, plane } = context;
  inet.set({ kind: "set", name: untrackedPorts, spec: portSetSpec, elements: null });
  const drop = `${inet.counter("stray")} drop`;
  const families = new Set(targetsOf(plane).map(({ isIpv6 }) => isIpv6));
  inet.chain("stray_reset", [
    ...[...families].flatMap((isIpv6) => [
      `${connectionSet(context, "lost", { isIpv6, direction: "reply" }).has} accept`,
      `tcp sport @${untrackedPorts} ${connectionSet(context, "unknown", { isIpv6, direction: "reply" }).add}`,
      `${declareAdopted(context, isIpv6).isReply} ${drop}`,
    ]),
    `tcp sport @${untrackedPorts} ${drop}`,
    `ct state invalid ${drop}`,
  ]);
  inet.chain("reply", [
    `ct state untracked add @${untrackedPorts} { tcp sport }`,
    `${isStrayReset} jump stray_reset`,
    ...answerLines(context),
  ]);
  inet.chain(
    "replies",
    [
      ...targetsOf(plane).map(
        ({ addresses, isIpv6 }) =>
          `${isIpv6 ? "ip6" : "ip"} saddr ${anyOf(addresses)} oif != "lo" goto reply`,
      ),
      ...misaddressedLines(context),
    ],
    "{ type filter hook output priority mangle; policy accept; }",
  );
}

/** Ingress already counted these as accepted (`sa`) or drained (`sd`), so they are counted here to be subtracted. */
function strayLines(context: RenderContext, vip: Target, kind: "sa" | "sd"): string[] {
  const { inet, plane } = context;
  const drop = (rule: Parameters<typeof flowOf>[2]): string =>
    `${countText(context, inet, { flow: flowOf(plane, vip, rule), kind })} drop`;
  const toDrained = `meta mark & ${drainingMark} != 0 goto straydrain_t${vip.index}`;
  return [
    ...(kind === "sa" ? [inet.counter("stray"), toDrained] : []),
    ...rulesOn(vip, "tcp").map((rule) => `tcp dport ${rulePortsText(rule)} ${drop(rule)}`),
    drop(null),
  ];
}
