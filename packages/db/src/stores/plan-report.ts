/**
 * The storage format of a plan report. Parts that many policies share are stored once and referenced by
 * index: the wall, which grows with the fleet, and a WLBS cluster's policy, which all of its hosts have.
 * Reports from 0.1 repeat them in every policy.
 */
import { mapValues, markShared, type Wall } from "@bulkhead/core/fleet";
import type { Plan, PlanReport } from "@bulkhead/core/plan";
import type { WlbsPolicy } from "@bulkhead/core/wlbs";

interface Parts {
  walls: Wall[];
  /** Absent in reports from earlier versions, which repeat the cluster's policy for each host. */
  clusters?: WlbsPolicy[];
}

/** A policy's shared parts, or their indexes. */
interface Numbered {
  wall: Wall | number;
  wlbs?: WlbsPolicy | number;
}

export function toStored({ plan, ...report }: PlanReport): object {
  if (plan === null) return { ...report, plan };
  const walls = new Map<Wall, number>();
  const clusters = new Map<WlbsPolicy, number>();
  const policies = mapValues(plan.policies, (policy): Numbered => {
    const wall = numberOf(walls, policy.wall);
    return policy.service === "wlbs"
      ? { ...policy, wlbs: numberOf(clusters, policy.wlbs), wall }
      : { ...policy, wall };
  });
  const parts: Parts = { walls: [...walls.keys()], clusters: [...clusters.keys()] };
  return { ...report, plan: { ...plan, policies, ...parts } };
}

function numberOf<T>(numbers: Map<T, number>, part: T): number {
  const number = numbers.get(part) ?? numbers.size;
  numbers.set(part, number);
  return number;
}

export function fromStored(stored: unknown): PlanReport {
  const report = stored as PlanReport & { plan: (Plan & Partial<Parts>) | null };
  if (!report.plan?.walls) return report;
  const { walls, clusters = [], ...plan } = report.plan;
  const policies = mapValues(plan.policies, (policy) => {
    const { wall, wlbs } = policy as unknown as Numbered;
    return {
      ...policy,
      ...(typeof wlbs === "number" ? { wlbs: partOf(clusters, wlbs) } : {}),
      wall: typeof wall === "number" ? partOf(walls, wall) : wall,
    };
  });
  return { ...report, plan: { ...plan, policies } };
}

function partOf<T extends object>(parts: readonly T[], number: number): T {
  const part = parts[number];
  if (part === undefined) throw new Error("a stored plan is missing a part that its policies reference");
  return markShared(part);
}
