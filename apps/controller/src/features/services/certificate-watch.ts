/** Asks each host for the certificate that it serves, and reports the hosts that differ. */
import { isSameJson } from "@bulkhead/core/fleet";
import {
  certificateCheck,
  certificateDifferences,
  type HostCertificate,
  type OutsideTarget,
} from "@bulkhead/core/outside";
import { createProblem, type Problem } from "@bulkhead/core/problems";
import type { Base } from "../../base/feature.ts";
import type { Observers } from "./observers.ts";

interface Options extends Pick<Base, "clock" | "log"> {
  feed: Pick<Base["feed"], "notify">;
  observers: Pick<Observers, "check">;
  targets(): OutsideTarget[];
}

interface Watched {
  /** By node. `at` is on the monotonic clock. */
  seen: Map<string, { certificate: HostCertificate; at: number }>;
  problems: Problem[];
}

const periodS = 15;
/** A server that restarts keeps its last certificate, so that the problem does not close and open again. */
const keptMs = 60_000;

export class CertificateWatch {
  readonly #options: Options;
  readonly #watched = new Map<string, Watched>();
  #ticks = 0;

  constructor(options: Options) {
    this.#options = options;
  }

  problems(): Problem[] {
    return [...this.#watched.values()].flatMap(({ problems }) => problems);
  }

  /** Call this every second. Each service has its own second, which spreads the load of a large fleet. */
  tick(): void {
    const { targets, log, feed } = this.#options;
    const all = targets();
    const ids = new Set(all.map(({ service }) => service));
    for (const id of this.#watched.keys()) if (!ids.has(id) && this.#watched.delete(id)) feed.notify();
    this.#ticks += 1;
    for (const target of all.filter((_, index) => (index + this.#ticks) % periodS === 0))
      this.#compare(target).catch((error: unknown) =>
        log.error({ err: error }, "could not compare certificates"),
      );
  }

  async #compare(target: OutsideTarget): Promise<void> {
    const { observers, clock, feed } = this.#options;
    const watched: Watched = this.#watched.get(target.service) ?? { seen: new Map(), problems: [] };
    const check = certificateCheck(target);
    this.#watched.set(target.service, watched);
    const answers = (target.front?.policy.hosts ?? []).map(async ({ node }) => {
      if (check === null) return [];
      const served = (await observers.check(node, [check]))?.[0]?.served;
      const now = clock.monotonicMs();
      const seen = served ? { certificate: { ...served, node }, at: now } : watched.seen.get(node);
      return seen && now - seen.at < keptMs ? [[node, seen] as const] : [];
    });
    watched.seen = new Map((await Promise.all(answers)).flat());
    const certificates = [...watched.seen.values()].map(({ certificate }) => certificate);
    const before = watched.problems;
    watched.problems = certificateProblems(target, certificates, clock.nowMs());
    if (!isSameJson(before, watched.problems)) feed.notify();
  }
}

function certificateProblems(
  { service, front }: OutsideTarget,
  certificates: readonly HostCertificate[],
  now: number,
): Problem[] {
  const differences = certificateDifferences(certificates, now);
  if (!front || differences.length === 0) return [];
  const { name } = front.rule;
  return [
    createProblem(
      "certificate-differs",
      { kind: "wlbs", name: front.policy.cluster },
      {
        key: `certificate-differs ${name}`,
        subject: { kind: "rule", name },
        nodes: differences.map(({ node }) => node),
        args: { service, differences },
      },
    ),
  ];
}
