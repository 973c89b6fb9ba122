/** Closes the idle connections of a draining host (`drainIdleS`). */
import { errorText } from "@bulkhead/core/fleet";
import { connectionsToClose, limitsIdleTime, type WlbsPolicy, type WlbsStatus } from "@bulkhead/core/wlbs";
import type { Logger } from "@bulkhead/runtime";
import type { WlbsDependencies } from "../dependencies.ts";

type Sockets = Pick<WlbsDependencies, "readIdleConnections" | "closeSockets">;

export class IdleCloser {
  readonly #sockets: Sockets;
  readonly #log: Logger;
  #lastProblem: string | null = null;

  constructor(sockets: Sockets, log: Logger) {
    this.#sockets = sockets;
    this.#log = log;
  }

  /** Never rejects. After a failure, the drain waits as it would without the setting. */
  async run({ rules, vips }: WlbsPolicy, readStatus: () => WlbsStatus | null): Promise<void> {
    const status = rules.some(({ drainIdleS }) => drainIdleS) ? readStatus() : null;
    if (!status || !limitsIdleTime(rules, status)) return;
    try {
      const idle = await this.#sockets.readIdleConnections(vips.map(({ address }) => address));
      // The drain may have been canceled meanwhile.
      const due = connectionsToClose(rules, readStatus() ?? status, idle);
      const count = await this.#sockets.closeSockets(due);
      if (count > 0) this.#log.info({ count }, "closed idle connections during a drain");
    } catch (error) {
      const problem = errorText(error);
      if (problem !== this.#lastProblem)
        this.#log.warn({ problem }, "cannot close idle connections during a drain");
      this.#lastProblem = problem;
    }
  }
}
