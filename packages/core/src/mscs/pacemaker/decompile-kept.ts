/**
 * Reads resources that an admin wrote (`keepSettings`). Unlike in Bulkhead's own, a missing setting is inherited or
 * has Pacemaker's default. The fleet file gets the value that is in effect, so that adoption doesn't change it.
 */
import { holdsLiteral } from "../../secrets/index.ts";
import { defaultRestart, type Restart } from "../resource-fields.ts";
import type { GroupPriority } from "../types.ts";
import type { CibGroup, CibModel, CibPrimitive } from "./cib-model.ts";
import { isTrue } from "./decompile-clone.ts";
import { preferencesOf } from "./decompile-group.ts";
import { parsePacemakerDuration } from "./duration.ts";

type Meta = Readonly<Record<string, string>>;

/** The largest values of a fleet file. Pacemaker's default of unlimited restarts is read as the largest. */
const thresholdMax = 1000;
const periodMaxS = 1_000_000;

/** The meta attributes that apply to a primitive inside a group or clone with `parent`. */
export function effectiveMeta({ meta }: CibPrimitive, parent: Meta, { resourceDefaults }: CibModel): Meta {
  return { ...resourceDefaults, ...parent, ...meta };
}

interface FailureHandling extends Pick<Restart, "threshold"> {
  /** Null if failures never expire. */
  periodS: number | null;
  isCritical: boolean;
}

export function failureHandling(meta: Meta): FailureHandling {
  const failures = parseScore(meta["migration-threshold"]);
  const periodS = Math.ceil((parsePacemakerDuration(meta["failure-timeout"] ?? "") ?? 0) / 1000);
  return {
    threshold: failures > 0 ? Math.min(failures - 1, thresholdMax) : thresholdMax,
    periodS: periodS === 0 ? null : Math.min(periodS, periodMaxS),
    isCritical: isTrue(meta["critical"] ?? "true"),
  };
}

export function keptRestart(meta: Meta): Omit<Restart, "delayMs"> {
  const { threshold, periodS, isCritical } = failureHandling(meta);
  return {
    action: isCritical ? "failover" : "restart",
    threshold,
    periodS: periodS ?? defaultRestart.periodS,
  };
}

/** 0 if the score is missing or invalid. */
export function parseScore(text = ""): number {
  const [, sign] = /^\s*([+-]?)inf(?:inity)?\s*$/i.exec(text) ?? [];
  if (sign !== undefined) return sign === "-" ? -1_000_000 : 1_000_000;
  return Number.parseInt(text, 10) || 0;
}

/** Pacemaker's default priority is 0. */
export function keptPriority({ priority }: Meta): GroupPriority {
  const value = parseScore(priority);
  return value === 0 ? "medium" : value > 0 ? "high" : "low";
}

/** The score that keeps the whole group on its node. */
export function stickinessOf(group: CibGroup, model: CibModel): number {
  return group.members
    .map((member) => parseScore(effectiveMeta(member, group.meta, model)["resource-stickiness"]))
    .reduce((sum, score) => sum + score, 0);
}

/** True if the preference for a node outweighs the stickiness. */
export function returnsToPreferred(group: CibGroup, model: CibModel): boolean {
  const [first, second] = preferencesOf(model, group);
  return first !== undefined && first.score - (second?.score ?? 0) > stickinessOf(group, model);
}

/** A secret, or a parameter that a fleet file cannot hold. It stays in Pacemaker's configuration only. */
export function isWithheld(name: string, value: string): boolean {
  const fits = /^[A-Za-z_][A-Za-z0-9_.-]{0,63}$/.test(name) && value.length <= 4096;
  const isReference = value.includes("${secret:");
  return !fits || isReference || holdsLiteral(value, { key: name, kind: "parameter", parents: [] });
}

export function withoutWithheld(primitive: CibPrimitive): CibPrimitive {
  const open = Object.entries(primitive.attributes).filter(([name, value]) => !isWithheld(name, value));
  return { ...primitive, attributes: Object.fromEntries(open) };
}
