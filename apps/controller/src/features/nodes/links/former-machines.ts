/**
 * Handles connections from machines that were replaced or revoked. A replaced machine may still hold its old addresses and policy, so
 * it first gets a signed release bundle and is then refused with an explanation.
 */
import type { KeyObject } from "node:crypto";
import { createRefusal, type Refusal } from "@bulkhead/core/fleet";
import { signBundle } from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import type { Hello, KnownMachine, LinkSession, NodeFrame } from "./link-session.ts";

/** A pair's groups stop in order, and a database can use its whole stop timeout. */
const releaseWithinMs = 300_000;

export interface FormerMachinesOptions {
  signingKey: KeyObject;
  clock: Clock;
  log: Logger;
  /** The ID of the machine that now has the name, or null. */
  machineIdOf(node: string): string | null;
  /** Writes the audit event, once per machine. */
  onSeen(node: string, detail: Record<string, unknown>): Promise<void>;
}

interface PendingRelease {
  machine: KnownMachine;
  refusal: Refusal;
  /** The generation of the release bundle that was sent. */
  release: number;
  cancel(): void;
}

export class FormerMachines {
  readonly #options: FormerMachinesOptions;
  readonly #guests = new Map<LinkSession, PendingRelease>();
  /** The generation of the applied release bundle, by machine key. */
  readonly #released = new Map<string, number>();
  /** The pending or completed audit write, by machine key. */
  readonly #logged = new Map<string, Promise<void>>();

  constructor(options: FormerMachinesOptions) {
    this.#options = options;
  }

  async greet(session: LinkSession, hello: Hello, machine: KnownMachine): Promise<void> {
    const { clock } = this.#options;
    session.skipInvalidFrames();
    const refusal = formerRefusal(hello.node, machine.standing);
    const logged = this.#log(hello.node, machine);
    const isReleased = this.#released.get(machine.signingKey) === hello.appliedGeneration;
    if (isReleased || !this.#mayRelease(hello.node, machine)) {
      session.sayFarewell(refusal);
      return await logged;
    }
    const release = hello.appliedGeneration + 1;
    const cancel = clock.after(releaseWithinMs, () => session.sayFarewell(refusal));
    this.#guests.set(session, { machine, refusal, release, cancel });
    // The release stops the machine's service, so it is sent only after it is logged. If logging fails, the agent reconnects.
    await logged.catch((error: unknown) => {
      session.close("the controller cannot write its audit log");
      throw error;
    });
    this.#release(session, { node: hello.node, machineId: machine.machineId, generation: release });
  }

  /** Returns true if the frame came from a former machine. */
  takes(session: LinkSession, frame: NodeFrame): boolean {
    const guest = this.#guests.get(session);
    if (!guest) return false;
    if (frame.type !== "bundleResult" || frame.generation !== guest.release) return true;
    const { node } = session;
    this.#options.log.info(
      { node, accepted: frame.accepted, refusal: frame.refusal },
      "former machine released",
    );
    if (frame.accepted) this.#released.set(guest.machine.signingKey, frame.generation);
    session.sayFarewell(guest.refusal);
    return true;
  }

  ended(session: LinkSession): boolean {
    this.#guests.get(session)?.cancel();
    return this.#guests.delete(session);
  }

  /** Logs each machine once, because its agent keeps reconnecting. */
  #log(node: string, { signingKey, machineId, standing }: KnownMachine): Promise<void> {
    const known = this.#logged.get(signingKey);
    if (known) return known;
    this.#options.log.warn({ node, machineId, standing }, "a replaced or revoked machine tried to connect");
    const logged = this.#options.onSeen(node, { machineId, standing });
    this.#logged.set(signingKey, logged);
    logged.catch(() => this.#logged.delete(signingKey));
    return logged;
  }

  /**
   * Requires a machine-id that differs from the successor's, because a release for a clone would also be valid on the original.
   * Revoked nodes need no release: they left their cluster before they were revoked.
   */
  #mayRelease(node: string, { standing, machineId }: KnownMachine): boolean {
    return standing === "replaced" && this.#options.machineIdOf(node) !== machineId;
  }

  #release(session: LinkSession, to: { node: string; machineId: string; generation: number }): void {
    const wall = { vips: [], mscsAddresses: [] };
    const envelope = signBundle(
      {
        formatVersion: 1,
        ...to,
        issuedAt: this.#options.clock.nowMs(),
        policy: { service: "none", wall },
        sealedSecrets: null,
      },
      this.#options.signingKey,
    );
    session.send({ type: "bundle", envelope });
  }
}

function formerRefusal(node: string, standing: KnownMachine["standing"]): Refusal {
  const isRevoked = standing === "revoked";
  return createRefusal(isRevoked ? "B-node-revoked" : "B-node-replaced", [["node", node]], {
    message: isRevoked
      ? `${node} was revoked and is no longer enrolled`
      : `This machine was replaced: another machine is now ${node}`,
    reason: "It is no longer part of the fleet, and its keys are not accepted.",
    fix: 'Remove the agent with "bulkhead-agent uninstall", or run the install command with a token for a new name.',
  });
}
