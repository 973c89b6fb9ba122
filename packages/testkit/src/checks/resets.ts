/** Checks that a host resets the connections that no host has, and only those. */
import type { Flow } from "../sim-kernel.ts";
import type { SimHost } from "../wlbs-host.ts";
import type { WlbsLab } from "../wlbs-lab.ts";

export class ResetChecker {
  readonly #lab: WlbsLab;

  constructor(lab: WlbsLab) {
    this.#lab = lab;
  }

  /** A host that was cut off cannot be told from a dead one, so the connections that it had until then may be reset. */
  whyWrong(host: SimHost): string | null {
    const { clock, cuts, hosts, network, policy } = this.#lab;
    if (!host.kernel.plane?.resets) return null;
    const recentMs = 3 * policy.heartbeat.periodMs * policy.heartbeat.tolerance + 2000;
    for (const other of hosts) {
      if (other === host) continue;
      const wrong = [...other.kernel.flows.values()].filter(
        (flow) => host.kernel.resets(flow, clock.now()) && !cuts.isPermitted(other.node, flow),
      );
      const isCutOff =
        network.werePartitioned(host.node, other.node, recentMs) ||
        network.missedAt(host.node, other.node) > clock.now() - recentMs;
      if (isCutOff) for (const { id } of wrong) other.kernel.flows.delete(id);
      else if (wrong[0])
        return `${host.node} resets connection ${wrong[0].id} to port ${wrong[0].port}, which ${other.node} has`;
    }
    return null;
  }

  /** The connections among these that no host would reset. */
  hanging(flows: readonly Flow[]): Flow[] {
    const { clock, hosts } = this.#lab;
    return flows.filter((flow) => !hosts.some(({ kernel }) => kernel.resets(flow, clock.now())));
  }
}
