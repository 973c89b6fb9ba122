/** Turns the state of each service into a problem. No other problem says that a service is down. */
import { formatList } from "@bulkhead/core/fleet";
import {
  createProblem,
  incidentDelayMs,
  isAlert,
  type Problem,
  type ProblemCode,
  problemCodes,
  serviceKey,
} from "@bulkhead/core/problems";
import { type Service, serviceSentence, setupStepOf } from "@bulkhead/core/services";

/** A new cluster or pair has these until it has formed. */
const whileForming: readonly ProblemCode[] = [
  "pair-not-reporting",
  "pacemaker-not-responding",
  "no-quorum",
  "node-unclean",
  "not-protected",
  "protection-unverified",
  "standby-not-ready",
  "network-down",
  "host-waiting",
  "host-converging",
  "alone",
];

/** Puts the services' problems first, and drops those of `others` that they make redundant. */
export function withServiceProblems(
  others: readonly Problem[],
  services: readonly Service[],
  now: number,
): Problem[] {
  const troubled = services.filter(({ state }) => state !== "up");
  const victims = Map.groupBy(troubled, ({ rootCause }) => rootCause);
  const problems = troubled.flatMap((service) => {
    const code = codeOf(service, others, now);
    return code === null ? [] : problemOf(service, code, victims.get(service.id));
  });
  const certificates = services.flatMap((service) => certificateProblems(service, now));
  const starting = new Set(
    troubled.flatMap(({ cluster, setupStep }) => (setupStep === undefined ? [] : cluster)),
  );
  const forming = new Set([...starting].filter((cluster) => setupStepOf(services, cluster) !== undefined));
  const isExpected = ({ code, place }: Problem): boolean =>
    forming.has(place.name) && whileForming.includes(code);
  return [
    ...problems,
    ...certificates,
    ...others
      .filter((problem) => !isRedundant(problem, troubled) && !isExpected(problem))
      .map((problem) => withKnownLoss(problem, troubled)),
  ];
}

/** A lost host's peers cannot confirm the loss while they are silent or converging, but its services remember it. */
function withKnownLoss(problem: Problem, troubled: readonly Service[]): Problem {
  const {
    code,
    place,
    key,
    nodes: [node = ""],
  } = problem;
  const isLost = ({ nodes }: Service): boolean =>
    nodes.some((one) => one.node === node && one.health === "lost");
  if (code !== "host-not-reporting" || !troubled.some(isLost)) return problem;
  const { message } = createProblem("host-lost", place, { key, args: { node, isOnline: false } });
  return { ...problem, code: "host-lost", message };
}

function codeOf(service: Service, others: readonly Problem[], now: number): ProblemCode | null {
  if (service.setupStep !== undefined) return null;
  if (service.rootCause !== undefined) return service.state === "unknown" ? null : "service-dependency";
  if (service.cause === "unconfirmed") return "service-unconfirmed";
  return service.tier === "wlbs" ? ruleCode(service, others, now) : groupCode(service);
}

function ruleCode(service: Service, others: readonly Problem[], now: number): ProblemCode | null {
  const { state, cause, nodes, since } = service;
  if (state === "off") return "service-off";
  if (service.isWorker && cause === "split") return "worker-duplicated";
  if (service.isWorker && cause === "resource-failed") return "service-at-risk";
  if (service.isNew && service.affectsClients) return "service-never-up";
  if (state === "down") return "service-down";
  if (cause === "unchecked") return "service-unchecked";
  if (state === "unknown") {
    const isServed = nodes.some(({ share, health }) => share > 0 && health !== "silent");
    // Agents need a moment to reconnect after they or the controller restart.
    return cause === "no-report" && !isServed && now - since >= incidentDelayMs ? "service-unknown" : null;
  }
  // A split has its own problem, with the evidence from both sides.
  if (service.affectsClients) return cause === "split" ? null : "service-degraded";
  const isReported = (node: string): boolean =>
    others.some((one) => isAlert(one) && one.nodes.includes(node));
  return service.isPlanned || missingNodes(service).every(isReported) ? null : "service-at-risk";
}

/** An unknown group, a silent node and a missing standby are problems of the pair. */
function groupCode({ state, cause, isPlanned, isNew, affectsClients }: Service): ProblemCode | null {
  if (cause === "probe-on-trial" || cause === "probe-unable") return "service-unchecked";
  if (state === "unknown" || cause === "redundancy" || (cause === "no-report" && !affectsClients))
    return null;
  if (isPlanned) return cause === "transition" ? "group-pending" : "group-stopped";
  if (!affectsClients) return "service-at-risk";
  if (isNew) return "service-never-up";
  if (cause === "failover-limit") return "group-halted";
  if (cause === "resource-failed") return "group-failed";
  return state === "down" ? "service-down" : "service-degraded";
}

/** The nodes that a degraded service's problem is about. */
function missingNodes({ nodes, isWorker, cause }: Service): string[] {
  if (isWorker && (cause === "split" || cause === "resource-failed"))
    return nodes.filter(({ share }) => share > 0).map(({ node }) => node);
  return nodes.filter(({ health }) => health !== "works" && health !== "off").map(({ node }) => node);
}

/** `victims` are the services whose clients fail because of this one. */
function problemOf(service: Service, code: ProblemCode, victims: readonly Service[] = []): Problem {
  const { tier, cluster, name, state, fix, repair, since, nodes, log = [] } = service;
  const isRule = tier === "wlbs";
  const never = code === "service-never-up" ? " It has not worked since it was deployed." : "";
  const also = victims.length > 0 ? ` Clients of ${formatList(victims.map(({ id }) => id))} fail too.` : "";
  const ruleNodes = state === "degraded" ? missingNodes(service) : nodes.map(({ node }) => node);
  return createProblem(
    code,
    { kind: tier, name: cluster },
    {
      key: serviceKey(service, problemCodes[code].severity === "note"),
      subject: { kind: isRule ? "rule" : "group", name },
      nodes: isRule ? ruleNodes : [],
      message: `${serviceSentence(service)}${never}${also}`,
      fix,
      repair,
      // Evidence reaches viewers and notifications, which must not get a web server's log.
      evidence: isRule ? [] : log,
      since,
    },
  );
}

/** One that clients reject already makes the service fail. */
function certificateProblems(
  { tier, cluster, name, id, cause, certificate }: Service,
  now: number,
): Problem[] {
  if (!certificate || cause === "certificate") return [];
  const { expiresAt, nodes } = certificate;
  return [
    createProblem(
      "certificate-expiring",
      { kind: tier, name: cluster },
      {
        key: `certificate ${name}`,
        subject: { kind: tier === "wlbs" ? "rule" : "group", name },
        nodes,
        args: { name: id, nodes, expiresAt, isExpired: expiresAt < now },
      },
    ),
  ];
}

function isRedundant({ code, key, place, nodes }: Problem, troubled: readonly Service[]): boolean {
  if (code !== "probe-fails" && code !== "probe-fails-everywhere") return false;
  const own = troubled.filter(({ cluster }) => cluster === place.name);
  // The hosts' own verdict adds something only while the service's state is unknown.
  if (code === "probe-fails-everywhere")
    return !own.some(({ cause }) => cause === "no-report" || cause === "probe-on-trial");
  return own.some(
    ({ state, name, isNew }) => (isNew || state === "down") && key === `probe ${name} ${nodes[0]}`,
  );
}
