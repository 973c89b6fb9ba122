/**
 * Refuses agents before 0.6.0. Their nodes keep serving, because an agent without a controller keeps its policy and its identity.
 *
 * The hellos of 0.2 to 0.6.0 look alike, so only the inventory tells them apart. An agent without a level whose stored inventory is too old
 * is therefore not admitted, but heard until it sends a new one. If that is new enough, the agent reconnects and is admitted. A refusal is
 * not a node event, so it writes no audit event. The problem `agent-unsupported` follows from the stored inventory.
 */
import { createRefusal, isUnsupportedAgent, type Refusal } from "@bulkhead/core/fleet";
import { closeCodes } from "@bulkhead/net";
import type { InventoryReport } from "@bulkhead/protocol";
import type { Logger } from "@bulkhead/runtime";
import type { Hello, LinkSession, NodeFrame } from "./link-session.ts";

interface UnsupportedAgentsOptions {
  log: Logger;
  inventoryOf(node: string): InventoryReport | null;
  onInventory(node: string, inventory: InventoryReport): void;
}

export class UnsupportedAgents {
  readonly #options: UnsupportedAgentsOptions;
  /** The links whose hello had no level. */
  readonly #links = new WeakMap<LinkSession, { hello: Hello; isAdmitted: boolean }>();
  readonly #logged = new Set<string>();

  constructor(options: UnsupportedAgentsOptions) {
    this.#options = options;
  }

  admits(session: LinkSession, hello: Hello): boolean {
    if (hello.level !== undefined && hello.speaker) return true;
    const version = this.#options.inventoryOf(hello.node)?.agentVersion;
    const isAdmitted = hello.speaker !== undefined && version !== undefined && !isUnsupportedAgent(version);
    this.#links.set(session, { hello, isAdmitted });
    if (!isAdmitted) session.skipInvalidFrames();
    return isAdmitted;
  }

  /** Returns true if the frame must not be used. An admitted agent is still refused if it has been downgraded. */
  takes(session: LinkSession, frame: NodeFrame): boolean {
    const link = this.#links.get(session);
    if (!link) return false;
    if (frame.type !== "inventory") return !link.isAdmitted;
    const { node, speaker } = link.hello;
    const { agentVersion } = frame.inventory;
    const isSupported = speaker !== undefined && !isUnsupportedAgent(agentVersion);
    if (isSupported && link.isAdmitted) return false;
    link.isAdmitted = false;
    const { inventoryOf, onInventory, log } = this.#options;
    if (inventoryOf(node)?.agentVersion !== agentVersion) onInventory(node, frame.inventory);
    if (isSupported) {
      session.close("the agent has been updated; connect again", closeCodes.tryLater);
      return true;
    }
    if (!this.#logged.has(node)) log.warn({ node, agentVersion }, "refused an agent that is too old");
    this.#logged.add(node);
    // Agent 0.1 cannot read a farewell, but shows why its link was closed.
    if (speaker) session.sayFarewell(unsupportedRefusal(node));
    else session.close(unsupportedRefusal(node).message);
    return true;
  }
}

function unsupportedRefusal(node: string): Refusal {
  return createRefusal("B-node-unsupported", [["node", node]], {
    message: "This agent is too old for its controller; run the install command on this machine again",
    reason: "The controller needs agent 0.6.0 or newer.",
    fix: "The install command needs no token, and keeps the node's identity and services.",
  });
}
