/** Leaves requests for a database's resource agent on this node. It has room for one at a time. */

import { errorText } from "@bulkhead/core/fleet";
import { leaveRequest, reportedAttribute, withFleetNames } from "@bulkhead/pacemaker";
import { waitUntil } from "@bulkhead/runtime";
import { type Machine, runningLayout, type Target } from "../server/database.ts";
import { queryLocally } from "../server/sql.ts";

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
  async announceFiles(target: Target): Promise<void> {
    const { log, layoutOf } = this.#machine;
    const slot = this.#slotOf(target);
    try {
      if ((await layoutOf(target.resource, target.id)) !== null && (await slot.read()) === "")
        await slot.write("check");
    } catch (error) {
      log.warn({ resource: target.id, problem: errorText(error) }, "cannot request a check");
    }
  }

  async restartReplica(target: Target): Promise<void> {
    if (await this.#isPrimary(target))
      throw new Error(`${this.#machine.node} has the primary, so it was not restarted.`);
    await this.#send(target, "restart");
  }

  /** Repeating it after the promotion changes nothing. */
  async cutOver(target: Target): Promise<void> {
    if (!target.resource.follow) throw new Error(`${target.group.name} follows no source.`);
    if (!(await this.#isPrimary(target))) await this.#send(target, "cutover");
  }

  async #isPrimary(target: Target): Promise<boolean> {
    const layout = await runningLayout(this.#machine, target);
    return queryLocally<boolean>(this.#machine.run, layout, "SELECT to_json(NOT pg_is_in_recovery())");
  }

  async #send(target: Target, verb: string): Promise<void> {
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

  #slotOf({ id, policy }: Target): Slot {
    const { node } = this.#machine;
    const run = withFleetNames(this.#machine.run, () => ({ node, policy }));
    return {
      read: () => reportedAttribute(run, { id, node }, "request"),
      write: (verb) => leaveRequest(run, { id, node }, verb),
    };
  }
}
