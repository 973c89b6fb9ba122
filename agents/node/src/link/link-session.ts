/**
 * The agent's side of the link protocol: a handshake, then messages. Any protocol violation closes the connection,
 * and the underlying client reconnects automatically. Holds no policy and no timer except the handshake timeout.
 */
import { currentAgentLevel, type Refusal } from "@bulkhead/core/fleet";
import type { Environment, LinkClient, LinkClientOptions } from "@bulkhead/net";
import {
  type AgentIdentity,
  type BundleEnvelope,
  type CommandVerb,
  type CommandVerifier,
  createCommandVerifier,
  type Handshake,
  type LinkCommand,
  newNonce,
  type Parsed,
  parseToAgent,
  ReportShortener,
  serializeToController,
  signHello,
  type ToAgent,
  type ToController,
  verifyWelcome,
} from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import type { Identity } from "../base/identity.ts";

const handshakeTimeoutMs = 10_000;
const closePolicy = 1008;
/** After a farewell, only an admin can change the controller's answer, so back off for a long time. */
const farewellBackoffMs = 300_000;

export interface LinkSessionOptions {
  identity: Identity;
  /** `http(s)://host[:port]`, tried in order. */
  controllers: readonly string[];
  /** Provides the HTTP proxy settings, if any. */
  environment: Environment;
  /** Distinguishes this machine and this process from others with the same identity. */
  speaker: Pick<AgentIdentity, "instance" | "machineId" | "hostname">;
  clock: Clock;
  log: Logger;
  /** `createLinkClient` from @bulkhead/net, or a fake. */
  connect(options: LinkClientOptions): LinkClient;
  /** The applied bundle, reported in the hello message. */
  applied(): { appliedGeneration: number; appliedDigest?: string };
  /** Called once the controller is authenticated and messages may be sent. */
  onReady(): void;
  onDown(reason: string): void;
  onBundle(envelope: BundleEnvelope): void;
  onCommand(command: { id: string; verb: CommandVerb; args: Record<string, string> }): void;
  /** Called when the controller announces its addresses. */
  onAddresses(controllers: string[]): void;
  /** Called when the controller is about to disconnect this node permanently. */
  onFarewell(refusal: Refusal): void;
}

/** `https://host` becomes `wss://host/agent/link`. */
export function linkUrl(controller: string): string {
  const url = new URL("/agent/link", controller);
  url.protocol = url.protocol === "https:" ? "wss:" : "ws:";
  return url.href;
}

/** Builds the agent's hello message and the handshake data that the reply must sign. */
export function newHello(identity: Identity, challenge: string) {
  const { node, signingKey } = identity;
  const handshake: Handshake = { node, challenge, nonce: newNonce() };
  const signature = signHello(handshake, signingKey);
  const hello = {
    type: "hello",
    node,
    nonce: handshake.nonce,
    signature,
    level: currentAgentLevel,
    appliedGeneration: 0,
  } as const;
  return { hello, handshake };
}

type Stage =
  | { name: "closed" }
  | { name: "open" }
  | { name: "proving"; handshake: Handshake }
  | { name: "ready"; openOrder: CommandVerifier; reports: ReportShortener };

export class LinkSession {
  readonly #options: LinkSessionOptions;
  readonly #client: LinkClient;
  #controllers: readonly string[];
  #stage: Stage = { name: "closed" };
  #cancelTimeout: () => void = () => undefined;
  /** A status is sent every second, and is too long for the same reason each time. */
  #lastShortened: string | null = null;

  constructor(options: LinkSessionOptions) {
    this.#options = options;
    this.#controllers = options.controllers;
    this.#client = options.connect({
      urls: options.controllers.map(linkUrl),
      environment: options.environment,
      onOpen: () => this.#opened(),
      onFrame: (text) => this.#frame(text),
      onClose: (reason) => this.#closed(reason),
    });
  }

  get isReady(): boolean {
    return this.#stage.name === "ready";
  }

  /** The controller address currently in use or being tried. */
  get controller(): string {
    const { url } = this.#client;
    return this.#controllers.find((controller) => linkUrl(controller) === url) ?? url;
  }

  /** Sets the addresses for subsequent connection attempts. */
  aim(controllers: readonly string[]): void {
    this.#controllers = controllers;
    this.#client.setUrls(controllers.map(linkUrl));
  }

  /**
   * Returns false, and discards the message, if there is no authenticated connection. A message that cannot be made valid is logged and
   * treated as sent, so that one bad report does not take the node offline.
   */
  send(frame: ToController): boolean {
    if (this.#stage.name !== "ready") return false;
    const { log } = this.#options;
    const { text, problem } = serializeToController(frame);
    if (text === null) log.error({ type: frame.type, problem }, "discarded invalid outgoing message");
    else if (problem !== null && problem !== this.#lastShortened) {
      this.#lastShortened = problem;
      log.warn({ type: frame.type, problem }, "shortened outgoing message");
    }
    return text === null || this.#client.send(this.#stage.reports.shorten(text));
  }

  async close(): Promise<void> {
    this.#cancelTimeout();
    this.#stage = { name: "closed" };
    await this.#client.close();
  }

  #opened(): void {
    this.#stage = { name: "open" };
    this.#cancelTimeout = this.#options.clock.after(handshakeTimeoutMs, () => {
      if (!this.isReady) this.#drop("handshake timed out");
    });
  }

  #closed(reason: string): void {
    this.#cancelTimeout();
    this.#stage = { name: "closed" };
    this.#options.onDown(reason);
  }

  #frame(text: string): void {
    const frame = parseToAgent(text);
    if (!frame.ok) return this.#drop(frame.problem);
    if (this.#stage.name === "open" && frame.value.type === "challenge") this.#hello(frame.value.nonce);
    else if (this.#stage.name === "proving" && frame.value.type === "welcome")
      this.#welcome(this.#stage.handshake, frame.value);
    else if (this.#stage.name === "ready") this.#dispatch(frame.value, this.#stage.openOrder);
    else this.#drop(`"${frame.value.type}" is unexpected`);
  }

  #hello(challenge: string): void {
    const { identity, speaker, applied } = this.#options;
    const { hello, handshake } = newHello(identity, challenge);
    this.#stage = { name: "proving", handshake };
    const address = this.#client.localAddress;
    const message: ToController = {
      ...hello,
      ...applied(),
      wantsSignedOrders: true,
      speaker: { ...speaker, address, controller: this.controller },
    };
    this.#client.send(JSON.stringify(message));
  }

  #welcome(handshake: Handshake, { signature }: Extract<ToAgent, { type: "welcome" }>): void {
    if (!verifyWelcome(handshake, signature, this.#options.identity.controllerKey))
      return this.#drop("the controller failed to authenticate");
    this.#cancelTimeout();
    this.#stage = {
      name: "ready",
      openOrder: createCommandVerifier(handshake, this.#options.identity.controllerKey),
      reports: new ReportShortener(),
    };
    this.#options.onReady();
  }

  #dispatch(frame: ToAgent, openOrder: CommandVerifier): void {
    if (frame.type === "bundle") this.#options.onBundle(frame.envelope);
    else if (frame.type === "order") this.#handleOrder(openOrder(frame.envelope));
    else this.#drop(`"${frame.type}" is unexpected`);
  }

  #handleOrder(opened: Parsed<LinkCommand>): void {
    if (!opened.ok) return this.#drop(`Command rejected. ${opened.problem}`);
    const order = opened.value;
    if (order.type === "command") this.#options.onCommand(order);
    else if (order.type === "addresses") this.#options.onAddresses(order.controllers);
    else this.#farewell(order.refusal);
  }

  #farewell(refusal: Refusal): void {
    this.#client.delayNextAttempt(farewellBackoffMs);
    this.#options.onFarewell(refusal);
  }

  #drop(reason: string): void {
    this.#options.log.warn({ reason }, "closing the connection to the controller");
    this.#client.drop(closePolicy, reason);
  }
}
