/** What the procedures about the controllers of one database need. */
import type { Actor, Missing } from "./context.ts";

export interface ControllerView {
  /** Where the other controllers reach it; also its name. */
  url: string;
  /** Where agents and browsers do. */
  publicUrl: string;
  version: string;
  state: "active" | "standby" | "offline";
  /** When it got this state, epoch ms. */
  since: number;
  /** Why the active controller cannot save changes, or why a standby could not take over; null = no problem. */
  problem: string | null;
  /** Connected nodes whose agents do not reach it. */
  unreachedBy: string[];
}

export interface ControllersContext {
  list(): ControllerView[];
  /** Only one that is offline. */
  forget(actor: Actor, url: string): Promise<{ forgotten: string } | Missing>;
}
