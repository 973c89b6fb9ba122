/** Decides when and how one service is checked from outside, and what the results prove. The controller sends the checks. */
import { endpointText, inSubnet, isIpv4, type Message, parseCidr, render } from "../fleet/index.ts";
import { type OutsideEvidence, type OutsideSummary, unknownNode } from "../services/index.ts";
import type { BucketTable } from "../wlbs/index.ts";
import type { CheckResult, Endpoint, OutsideCheck } from "./check.ts";
import { checkPort, SourcePorts } from "./source-ports.ts";
import { type OutsideTarget, pathKey, pathsOf } from "./targets.ts";
import { hint } from "./texts.ts";
import {
  type Attempt,
  hasPassed,
  isDelayed,
  lossyEndpoints,
  type Suspicion,
  suspicionKey,
  suspicionsOf,
  type Vote,
} from "./votes.ts";

const checkPeriodMs = 4_000;
const suspectPeriodMs = 1_000;
const failingPeriodMs = 2_000;
/** A shorter failure may be a restart, or a fault that the hosts are about to handle themselves. */
const confirmMs = 3_000;
/** A failure stays this long after its observers have gone. */
const unwatchedMs = 15_000;
/** A path that has never worked is tried this rarely after its first rounds, because it may log a failed login each time. */
const unprovenPeriodMs = 30_000;
const eagerRounds = 3;
const defaultObservers = 3;
/** The connections of each observer in a round that looks for packet loss. */
const sampleSize = 16;
/** FTP, SSH, mail and MySQL. Their servers log, and may ban, a client that connects without logging in. */
const loggingPorts: readonly number[] = [21, 22, 25, 110, 143, 465, 587, 990, 993, 995, 3306];

/** The paths on which a check has ever passed, by `pathKey`. */
type KnownPaths = Pick<Set<string>, "has"> & { add(key: string): unknown };

export interface Round {
  at: number;
  /** Null for a group. */
  table: BucketTable | null;
  checks: Map<string, OutsideCheck[]>;
}

export interface RoundEnd {
  now: number;
  /** By observer, in the order of its checks. An observer that did not answer is missing. */
  results: ReadonlyMap<string, readonly CheckResult[]>;
  /** When a real client last completed a connection on the node, in that address family if one is given; 0 if unknown. */
  servedAt(node: string, family?: "ipv4" | "ipv6"): number;
}

interface Streak extends Suspicion {
  since: number;
  seenAt: number;
  rounds: number;
  /** It has lasted for `roundsNeeded` and `confirmMs`. */
  isLasting: boolean;
  /** Real clients connect all the same, so only the observers are blocked. */
  isDisproved: boolean;
}

export class ServiceChecker {
  readonly target: OutsideTarget;
  readonly #paths: KnownPaths;
  #nodes: readonly string[] = [];
  #rounds = 0;
  /** The rounds that have ended since the nodes changed, or since a check was asked for. */
  #roundsSinceChange = 0;
  #lastRoundAt = 0;
  #unprovenAt = 0;
  #hasNewSource = false;
  /** The nodes that take clients, but are known to fail. Their results are only shown. */
  #failingNodes: readonly string[] = [];
  /** The ports whose servers log connections without a login. */
  readonly #loggingPorts = new Set(loggingPorts);
  /** An endpoint of a group whose last round had a slow connection. Hosts measure their own packet loss. */
  #sampled: string | null = null;
  /** By observer and destination. */
  readonly #sources = new Map<string, { address: string; ports: SourcePorts }>();
  /** The latest of each observer and endpoint, by `pathKey`. */
  #attempts = new Map<string, Attempt[]>();
  #streaks = new Map<string, Streak>();
  #observers: readonly string[] | null = null;
  #evidence: OutsideEvidence | null = null;

  constructor(target: OutsideTarget, paths: KnownPaths, previous?: ServiceChecker) {
    this.target = target;
    this.#paths = paths;
    if (!previous || target.isOff || previous.target.request.kind !== target.request.kind) return;
    // A deployment must not make an outage disappear.
    const endpoints = target.endpoints.map(endpointText);
    this.#streaks = new Map(
      [...previous.#streaks].filter(([, one]) => endpoints.includes(endpointText(one))),
    );
  }

  /** Sets the nodes that take clients: those that pass their own checks, and the others. Returns true if they have changed. */
  follow(nodes: readonly string[], failing: readonly string[] = []): boolean {
    if (nodes.join() === this.#nodes.join() && failing.join() === this.#failingNodes.join()) return false;
    this.#nodes = nodes;
    this.#failingNodes = failing;
    this.#sampled = null;
    const isServing = ({ node }: { node: string | null }): boolean => nodes.includes(node ?? "");
    for (const [key, list] of this.#attempts) this.#attempts.set(key, list.filter(isServing));
    this.#streaks = new Map([...this.#streaks].filter(([, streak]) => isServing(streak)));
    this.recheck();
    return true;
  }

  /** Makes a round due, and the verdict pending until that round has ended. */
  recheck(): void {
    this.#roundsSinceChange = 0;
    this.#evidence = null;
  }

  /** When the next round should begin. Infinity if there is nothing to check. */
  get dueAt(): number {
    const { isOff, obstacle } = this.target;
    if (isOff || obstacle !== null || this.#checkedNodes.length === 0) return Number.POSITIVE_INFINITY;
    if (this.#roundsSinceChange === 0 || this.#hasNewSource) return 0;
    const streaks = [...this.#streaks.values()].filter(({ isDisproved }) => !isDisproved);
    if (streaks.some(({ isLasting }) => !isLasting) || (this.#sampled && streaks.length === 0))
      return this.#lastRoundAt + suspectPeriodMs;
    if (streaks.length > 0) return this.#lastRoundAt + failingPeriodMs;
    const isIdle = this.#isOnChangeOnly && this.#observers?.length !== 0;
    return isIdle ? Number.POSITIVE_INFINITY : this.#lastRoundAt + checkPeriodMs;
  }

  get #isOnChangeOnly(): boolean {
    const { isConfigured, endpoints } = this.target;
    return !isConfigured && endpoints.every(({ port }) => this.#loggingPorts.has(port));
  }

  get #checkedNodes(): string[] {
    return [...this.#nodes, ...this.#failingNodes];
  }

  begin(now: number, table: BucketTable | null, isAvailable: (node: string) => boolean): Round {
    const { candidates, hasNamedObservers, endpoints } = this.target;
    const observers = candidates
      .filter(isAvailable)
      .slice(0, hasNamedObservers ? undefined : defaultObservers);
    const isFirst = this.#roundsSinceChange === 0 || this.#hasNewSource;
    const triesUnproven = this.#roundsSinceChange < eagerRounds || now - this.#unprovenAt >= unprovenPeriodMs;
    const failing = new Set([...this.#streaks.values()].map(endpointText));
    const isWanted = (observer: string, endpoint: Endpoint): boolean => {
      if (!this.#isAllowed(observer, endpoint)) return false;
      const isLogging = !this.target.isConfigured && this.#loggingPorts.has(endpoint.port);
      if (isLogging && !(isFirst && this.#nodes.length > 0) && !failing.has(endpointText(endpoint)))
        return false;
      return triesUnproven || this.#paths.has(pathKey(this.target, observer, endpoint));
    };
    const checks = observers.map((observer): [string, OutsideCheck[]] => [
      observer,
      endpoints
        .filter((endpoint) => isWanted(observer, endpoint))
        .flatMap((endpoint) => this.#checksOf(observer, endpoint, table)),
    ]);
    if (triesUnproven) this.#unprovenAt = now;
    this.#observers = observers;
    this.#hasNewSource = false;
    this.#lastRoundAt = now;
    this.#rounds += 1;
    return { at: now, table, checks: new Map(checks.filter(([, list]) => list.length > 0)) };
  }

  /** False if the rule's `sources` exclude the observer, which is then no client. */
  #isAllowed(observer: string, { address }: Endpoint): boolean {
    const source = this.#sources.get(`${observer} ${address}`)?.address;
    const networks = this.target.front?.rule.sources?.flatMap((text) => parseCidr(text) ?? []);
    return source === undefined || (networks?.some((network) => inSubnet(source, network)) ?? true);
  }

  #checksOf(observer: string, endpoint: Endpoint, table: BucketTable | null): OutsideCheck[] {
    const { front, request, timeoutMs } = this.target;
    const hostIds = front?.policy.hosts
      .filter(({ node }) => this.#checkedNodes.includes(node))
      .map(({ hostId }) => hostId);
    const known = this.#sources.get(`${observer} ${endpoint.address}`)?.ports;
    const chosen = table && known?.choose(table, new Set(hostIds), this.#rounds);
    const length = this.#sampled === endpointText(endpoint) ? sampleSize : 1;
    const sourcePorts = chosen ?? Array.from({ length }, () => (front ? checkPort(this.#rounds) : 0));
    return sourcePorts.map((sourcePort) => ({ ...endpoint, sourcePort, timeoutMs, request }));
  }

  /** Call it only if neither the nodes nor the table have changed during the round. Returns the round's attempts. */
  end(round: Round, end: RoundEnd): Attempt[] {
    const attempts = [...round.checks].flatMap(([observer, checks]) =>
      checks.flatMap((check, index) => {
        const result = end.results.get(observer)?.[index];
        return result ? this.#attemptOf(round, observer, [check, result]) : [];
      }),
    );
    const byPath = Map.groupBy(attempts, (attempt) => pathKey(this.target, attempt.observer, attempt));
    for (const [key, list] of byPath) if (list.some(hasPassed)) this.#paths.add(key);
    for (const { result, port } of attempts) if (result.isGreeted) this.#loggingPorts.add(port);
    const isCurrent = ([one]: Attempt[]) =>
      one &&
      this.#observers?.includes(one.observer) &&
      (!round.checks.has(one.observer) || end.results.has(one.observer));
    this.#attempts = new Map([...[...this.#attempts].filter(([, list]) => isCurrent(list)), ...byPath]);
    const votes = this.#votesOf(attempts);
    this.#updateStreaks(votes, round, end);
    this.#sampled = this.#nextSampled(votes);
    // The first result of an observer only shows its address, so it has not covered every host yet.
    if (!this.#hasNewSource) this.#roundsSinceChange += 1;
    this.#evidence = null;
    return attempts;
  }

  #nextSampled(votes: readonly Vote[]): string | null {
    if (this.target.front || this.target.request.kind !== "tcp") return null;
    const slow = votes.filter((vote) => isDelayed(vote) && !this.#loggingPorts.has(vote.port));
    const [next] = this.#sampled === null ? slow : lossyEndpoints(votes);
    return next && votes.some(({ result }) => result.isConnected) ? endpointText(next) : null;
  }

  #attemptOf({ at, table }: Round, observer: string, [check, result]: [OutsideCheck, CheckResult]): Attempt {
    const { address, port, sourcePort } = check;
    const { front } = this.target;
    const attempt = { observer, address, port, at, result };
    if (result.source === null) return { ...attempt, node: null };
    if (!front) return { ...attempt, node: this.#nodes[0] ?? null };
    const key = `${observer} ${address}`;
    if (this.#sources.get(key)?.address !== result.source) {
      const affinity = front.rule.mode === "multiple" ? front.rule.affinity : "single";
      const ports = new SourcePorts(result.source, { affinity, seed: front.policy.hashSeed });
      // An address that keeps changing must not cause one round after another.
      this.#hasNewSource ||= !this.#sources.has(key);
      this.#sources.set(key, { address: result.source, ports });
    }
    const hostId = table && this.#sources.get(key)?.ports.hostOf(table, sourcePort);
    const host = front.policy.hosts.find((one) => one.hostId === hostId)?.node;
    return { ...attempt, node: host ?? (this.#nodes.includes(unknownNode) ? unknownNode : null) };
  }

  #votesOf(attempts: readonly Attempt[]): Vote[] {
    return attempts.filter(
      (one): one is Vote =>
        one.node !== null &&
        one.result.outcome !== "skipped" &&
        this.#nodes.includes(one.node) &&
        this.#isAllowed(one.observer, one) &&
        this.#paths.has(pathKey(this.target, one.observer, one)),
    );
  }

  #updateStreaks(votes: readonly Vote[], { at }: Round, { now, servedAt }: RoundEnd): void {
    const { hasNamedObservers } = this.target;
    const voted = new Set(votes.map(suspicionKey));
    const unwatched = [...this.#streaks].filter(
      ([key, { isLasting, seenAt }]) => !voted.has(key) && isLasting && now - seenAt < unwatchedMs,
    );
    const current = [...(this.#sampled ? lossyEndpoints(votes) : []), ...suspicionsOf(votes)].map(
      (suspicion): [string, Streak] => {
        const key = suspicionKey(suspicion);
        const before = this.#streaks.get(key);
        const since = before?.since ?? at;
        const mayBeFirewalled = !hasNamedObservers && suspicion.isUnconnected && suspicion.isWholeFamily;
        const family = isIpv4(suspicion.address) ? "ipv4" : "ipv6";
        const lastClientAt = (): number => servedAt(suspicion.node, suspicion.isPartial ? family : undefined);
        // A host reports once a second, so its last client can seem a little later than the first failure.
        const isDisproved = mayBeFirewalled && lastClientAt() > since + 1_500;
        const rounds = (before?.rounds ?? 0) + 1;
        const isLasting = before?.isLasting || (rounds >= suspicion.roundsNeeded && now - since >= confirmMs);
        return [key, { ...suspicion, since, seenAt: now, rounds, isLasting, isDisproved }];
      },
    );
    this.#streaks = new Map([...unwatched, ...current]);
  }

  /** Whether any check has ever passed, so that a failure would count. */
  get hasWorked(): boolean {
    return pathsOf(this.target).some((key) => this.#paths.has(key));
  }

  /** The latest results, for display. */
  get attempts(): Attempt[] {
    const slowest = (list: Attempt[]): Attempt[] =>
      list.toSorted((a, b) => b.result.ms - a.result.ms).slice(0, 1);
    return [...this.#attempts.values()].flatMap((list) => (this.target.front ? list : slowest(list)));
  }

  /** The same object until a round ends or the nodes change. */
  get evidence(): OutsideEvidence {
    this.#evidence ??= this.#collect();
    return this.#evidence;
  }

  #collect(): OutsideEvidence {
    const failures = [...this.#streaks.values()]
      .filter(({ isLasting, isDisproved }) => isLasting && !isDisproved)
      .map(({ node, detail, since, isConfirmed, isPartial }) =>
        // On average, the fault began half a period before the first round that saw it.
        ({ node, detail, since: since - checkPeriodMs / 2, isConfirmed, isPartial }),
      );
    const votes = this.#votesOf(this.attempts);
    const certificates = votes.flatMap(({ node, result: { certificate } }) =>
      certificate ? [{ node, ...certificate }] : [],
    );
    return {
      summary: this.#summary(votes, failures.length > 0),
      failures,
      hasPassed: votes.some(hasPassed),
      certificates,
    };
  }

  #summary(votes: readonly Vote[], isFailing: boolean): OutsideSummary {
    const { isOff, obstacle, front, request, isConfigured, endpoints } = this.target;
    if (isOff) return summary("off");
    if (obstacle !== null || this.#nodes.length === 0) return summary("unchecked", obstacle);
    if (isFailing) return summary("failing");
    const isUndecided =
      this.#roundsSinceChange === 0 ||
      [...this.#streaks.values()].some((one) => !one.isLasting && !one.isDisproved);
    if (isUndecided && this.hasWorked) return summary("pending");
    const covered = new Set(votes.filter(hasPassed).map(({ node }) => node));
    if (covered.size === 0) return summary("unchecked", this.#whyUnchecked());
    if (this.#isOnChangeOnly) return summary("unchecked", hint("on-change-only"));
    if (request.kind === "tcp" && isConfigured && endpoints[0]?.port === 3306)
      return summary("passing", hint("mysql"));
    const uncovered = front ? this.#nodes.filter((node) => node !== unknownNode && !covered.has(node)) : [];
    if (uncovered.length === 0) return summary("passing");
    return {
      ...summary("passing", hint(front?.rule.affinity === "none" ? "unreached" : "affinity")),
      uncovered,
    };
  }

  #whyUnchecked(): Message | null {
    if (this.#observers === null || this.#roundsSinceChange === 0) return null;
    if (this.#observers.length === 0) return hint("none-connected");
    const [first] = this.attempts.toSorted((a, b) => Number(a.node === null) - Number(b.node === null));
    if (!first) return hint("no-answer");
    const isExcluded = this.attempts.every((one) => !this.#isAllowed(one.observer, one));
    return isExcluded ? hint("excluded") : hint("never-passed", first, first.result);
  }
}

function summary(state: OutsideSummary["state"], why: Message | null = null): OutsideSummary {
  return { state, hint: why && render(why), uncovered: [] };
}
