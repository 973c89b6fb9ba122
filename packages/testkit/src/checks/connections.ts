/**
 * Checks that a connection stays on its host until it closes. Only an admin's command may drop one, and the scenario
 * registers each such command here before issuing it.
 */
import type { Flow } from "../sim-kernel.ts";

export class DropChecker {
  /** Nodes on which any connection may be dropped. */
  readonly #everything = new Set<string>();
  /** The `node port` pairs whose connections may be dropped. */
  readonly #ports = new Set<string>();
  permittedDrops = 0;

  /** Call when the admin stops, suspends or removes this host, or sets a deadline for its drain. */
  permitAll(node: string): void {
    this.#everything.add(node);
  }

  /** Call when the admin disables the rule for this port on this host. */
  permitPort(node: string, port: number): void {
    this.#ports.add(`${node} ${port}`);
  }

  /** Call when the host starts again. From then on, no connection may be dropped. */
  forbid(node: string): void {
    this.#everything.delete(node);
    for (const key of this.#ports) if (key.startsWith(`${node} `)) this.#ports.delete(key);
  }

  /** Call when the rule is enabled again. */
  forbidPort(node: string, port: number): void {
    this.#ports.delete(`${node} ${port}`);
  }

  isPermitted(node: string, flow: Flow): boolean {
    return this.#everything.has(node) || this.#ports.has(`${node} ${flow.port}`);
  }

  /** Returns null if the admin asked for this connection to be dropped. */
  whyWrong(node: string, flow: Flow): string | null {
    if (this.isPermitted(node, flow)) {
      this.permittedDrops += 1;
      return null;
    }
    return `${node} dropped connection ${flow.id} to ${flow.vip}:${flow.port} without a command to do so`;
  }
}
