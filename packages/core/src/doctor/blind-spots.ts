/** Names the faults that a fleet's own services would hide, and the probe that would show them. */
import { defineMessages, formatList } from "../fleet/index.ts";
import { isServer, redisServers, resourceSummary, serverPorts } from "../mscs/index.ts";
import { type Probed, probedPorts, probesAnswer } from "../probes/index.ts";
import { activeRules } from "./boot.ts";
import { cellOf, type Fault, faults, type ServiceKind } from "./coverage.ts";
import { createRisk } from "./create.ts";
import type { Member } from "./member.ts";
import type { Risk } from "./risk.ts";

interface Server {
  kind: ServiceKind;
  service: string;
  name: string;
  title: string;
  probed: Probed;
  /** Its program and ports, from which a probe is suggested. */
  clues: string;
  isUdp?: boolean;
  /** The agent makes it answer without a probe. */
  isAsked?: boolean;
}

/** A script for MySQL, which blocks a machine that keeps connecting without a login. */
const suggestions: readonly [RegExp, string][] = [
  [/mariadb|mysql|\b3306\b/, "script: { command: /usr/bin/mysqladmin, args: [ping] }"],
  [/redis|valkey|\b6379\b/, String.raw`tcp: { port: 6379, send: "PING\r\n", expect: +PONG }`],
  [/printSpooler/, "http: { port: 631, path: /, status: 200-499 }"],
  [/timeService/, "script: { command: /usr/bin/chronyc, args: [-n, tracking] }"],
  [/\b443\b/, "https: { port: 443, path: / }"],
  [/nginx|apache|httpd|haproxy|caddy|\b80\b/, "http: { port: 80, path: / }"],
];

const nouns: Partial<Record<Fault, string>> = { hung: "a hung server", "replaced code": "replaced code" };

const faultList = (some: readonly Fault[]): string =>
  formatList(some.map((fault) => nouns[fault] ?? `a ${fault}`));

const say = defineMessages({
  "blind-spot": (server: Server, open: Fault[], closable: Fault[]) => ({
    message: `For ${server.title}, ${faultList(open)} could go unnoticed.`,
    evidence: open.map((fault) => `${fault}: not detected`),
    fix:
      closable.length > 0
        ? `To detect ${faultList(closable)}, add a probe that makes the server answer, such as probe: { ${suggestedProbe(server)} }`
        : "Monitor it with another tool, and accept this risk.",
  }),
});

function serversOf({ role, policy }: Member): Server[] {
  if (role === "host")
    return activeRules(policy).map((rule) => ({
      kind: "portRule",
      service: rule.name,
      name: "",
      title: `${policy.cluster}/${rule.name}`,
      probed: rule,
      clues: `${rule.startPort}`,
      isUdp: rule.protocol === "udp",
    }));
  const asked = redisServers(policy).flatMap(({ resource, addresses }) =>
    addresses.length > 0 ? resource : [],
  );
  return policy.groups.flatMap(({ name: service, resources }) =>
    resources
      .filter((resource) => isServer(resource) || resource.type === "drbd")
      .map((resource) => {
        const { type: kind, name } = resource;
        const clues = [kind, resourceSummary(resource), ...serverPorts(resource)].join(" ");
        return {
          kind,
          service,
          name,
          title: `${service}/${name}`,
          probed: resource,
          clues,
          isAsked: asked.some((each) => each === resource),
        };
      }),
  );
}

function isOpen({ kind, probed, isAsked }: Server, fault: Fault): boolean {
  const hasProbe = fault === "hung" ? isAsked || probesAnswer(probed) : probedPorts(probed).length > 0;
  return cellOf(kind, fault)?.[hasProbe ? 1 : 0] === "not detected";
}

function suggestedProbe({ clues, isUdp }: Server): string {
  if (isUdp) return "script: { command: PROGRAM }";
  const [, probe] = suggestions.find(([pattern]) => pattern.test(clues)) ?? [];
  return probe ?? "tcp: { port: PORT, send: REQUEST, expect: RESPONSE }";
}

export function blindSpotRisks(member: Member): Risk[] {
  return serversOf(member).flatMap((server) => {
    const { kind, service, name } = server;
    const open = faults.filter((fault) => isOpen(server, fault));
    if (open.length === 0) return [];
    const probe = suggestedProbe(server);
    const closable = open.filter(
      (fault) => cellOf(kind, fault)?.[1] !== "not detected" && (fault === "hung" || probe.includes("port:")),
    );
    const scope = { place: member.place, service, key: name };
    return createRisk("blind-spot", scope, say("blind-spot", server, open, closable));
  });
}
