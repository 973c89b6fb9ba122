/** The environment of a simulated host. */
import type { HeartbeatSignal, WlbsMessage } from "@bulkhead/core/wlbs";
import type { FakeClock } from "./fake-clock.ts";
import type { Random } from "./random.ts";
import type { Flow } from "./sim-kernel.ts";

/** A host's dependencies and event callbacks. */
export interface HostPorts {
  clock: FakeClock;
  random: Random;
  /** Disables randomness: clocks don't drift, installs take 20 ms, and counts are reported immediately. */
  isSteady: boolean;
  send(message: WlbsMessage): void;
  /** Sends an unsigned signal alongside a heartbeat. */
  say(word: HeartbeatSignal): void;
  rollCall(address: string): void;
  /** Called when the kernel state changes, with the connections that this dropped and whether it may own more. */
  onKernel(cut: Flow[], grew: boolean): void;
  /** Called when the agent process starts. */
  onBoot(): void;
  /** Called after each step of the state machine. */
  onStep(): void;
}

/** A fault to inject into installs: an error, or no response. */
export type InstallFault = "none" | "error" | "silent";
