/** The timers that suit the machines of a cluster or pair. */
import { timingPresets } from "../mscs/index.ts";
import { heartbeatPresets } from "../wlbs/index.ts";

export interface RecommendedTimers {
  /** `preset` is the value for a pair's `timing`. */
  pair: { preset: "metal" | "virtual"; tokenMs: number };
  /** `preset` is the value for a front cluster's `heartbeat`. */
  front: { preset: "metal" | "virtual"; periodMs: number; tolerance: number };
}

/** A container or an unknown platform may be on a hypervisor, so the shorter timers need every machine to be metal. */
export function recommendedTimers(platforms: readonly (string | null | undefined)[]): RecommendedTimers {
  const isMetal = platforms.length > 0 && platforms.every((platform) => platform === "metal");
  const preset = isMetal ? "metal" : "virtual";
  return {
    pair: { preset, tokenMs: timingPresets[preset] },
    front: { preset, ...heartbeatPresets[preset] },
  };
}
