/**
 * Sends repeated ARP and neighbor requests for the VIPs through one long-running `ip` process, because spawning a
 * process costs more than all the requests.
 */
import type { ChildProcess } from "node:child_process";
import { startBatch } from "../tool.ts";
import { neighborRequestLines } from "./presence.ts";

export class NeighborRequester {
  #child: ChildProcess | null = null;

  /** Starts the process ahead of the first request. */
  prepare(): void {
    this.#child ??= this.#start();
  }

  /** Announces the VIPs, or provokes a reply from a conflicting host. Losses are harmless, because this is repeated. */
  ask(interfaceName: string, vips: readonly string[]): void {
    this.prepare();
    this.#child?.stdin?.write(`${neighborRequestLines(interfaceName, vips).join("\n")}\n`);
  }

  /** A later request starts a new process. */
  close(): void {
    this.#child?.kill("SIGKILL");
    this.#child = null;
  }

  #start(): ChildProcess {
    const child = startBatch();
    const forget = (): void => {
      if (this.#child === child) this.#child = null;
    };
    child.on("error", forget).on("close", forget);
    child.stdin?.on("error", forget);
    return child;
  }
}
