/**
 * Leaves requests for a database's resource agent on this node, which alone may start, stop or promote the server.
 *
 * A request is a verb in a node attribute of Pacemaker. The resource agent reads it in its next full check, removes it and acts
 * (ocf/replicated/requests.sh). It sends no answer, so the caller watches the server for the result.
 *
 * The attribute holds one verb, so a sender waits until it is empty. `check` only speeds up what would happen anyway, and is skipped
 * instead. A request that is not taken in time is withdrawn, because it would otherwise restart or promote a server much later.
 */

import { errorText } from "@bulkhead/core/fleet";
import { leaveRequest, reportedAttribute, withFleetNames } from "@bulkhead/pacemaker";
import { waitUntil } from "@bulkhead/runtime";
import { type PairDatabase, requireSource, runningLayout } from "../server/database.ts";
import type { Machine } from "../server/machine.ts";
import { queryLocally } from "../server/psql.ts";

const busyLimitMs = 5_000;
/** A request that waits any longer would take effect when nobody expects it. */
const expiryMs = 30_000;

interface Slot {
  read(): Promise<string>;
  write(verb: string | null): Promise<void>;
}

export class Requests {
  readonly #machine: Machine;
  readonly #expiries = new Map<string, () => void>();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  /** Never rejects: without the request, the resource agent finds the new files in its next full check. */
  async announceFiles(target: PairDatabase): Promise<void> {
    const { log, layoutOf } = this.#machine;
    const slot = this.#slotOf(target);
    try {
      if ((await layoutOf(target.resource, target.id)) !== null && (await slot.read()) === "")
        await slot.write("check");
    } catch (error) {
      log.warn({ resource: target.id, problem: errorText(error) }, "cannot request a check");
    }
  }

  /** With `checksums`, it gets data checksums while it is stopped. */
  async restartReplica(target: PairDatabase, verb: "restart" | "checksums" = "restart"): Promise<void> {
    if (await this.#isPrimary(target))
      throw new Error(`${this.#machine.node} has the primary, so it was not restarted.`);
    await this.#send(target, verb);
  }

  /** Repeating it after the promotion changes nothing. */
  async cutOver(target: PairDatabase): Promise<void> {
    requireSource(target);
    if (!(await this.#isPrimary(target))) await this.#send(target, "cutover");
  }

  async #isPrimary(target: PairDatabase): Promise<boolean> {
    const layout = await runningLayout(this.#machine, target);
    return queryLocally<boolean>(this.#machine.run, layout, "SELECT to_json(NOT pg_is_in_recovery())");
  }

  async #send(target: PairDatabase, verb: string): Promise<void> {
    const { clock, log, node } = this.#machine;
    const slot = this.#slotOf(target);
    // The resource agent removes a `check` when it is done, and would remove a request that has replaced it.
    const isFree = async (): Promise<boolean> => ["", verb].includes(await slot.read());
    if (!(await waitUntil({ clock, isStopped: () => false }, busyLimitMs, isFree)))
      throw new Error(`The resource agent on ${node} has not finished an earlier request. Try again.`);
    const withdraw = async (): Promise<void> => {
      if ((await slot.read()) === verb) await slot.write(null);
    };
    const report = (error: unknown): void =>
      log.warn({ resource: target.id, problem: errorText(error) }, "cannot withdraw a request");
    this.#expiries.get(target.id)?.();
    this.#expiries.set(
      target.id,
      clock.after(expiryMs, () => void withdraw().catch(report)),
    );
    await slot.write(verb);
  }

  #slotOf({ id, policy }: PairDatabase): Slot {
    const { node } = this.#machine;
    const run = withFleetNames(this.#machine.run, () => ({ node, policy }));
    return {
      read: () => reportedAttribute(run, { id, node }, "request"),
      write: (verb) => leaveRequest(run, { id, node }, verb),
    };
  }
}
