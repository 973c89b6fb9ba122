/**
 * The agent's side of the talk on the link: handshake, then frames. Whatever is not as agreed cuts the link;
 * the client below dials again by itself. Holds no policy and no timer but the one for the handshake.
 */
import type { Refusal } from "@bulkhead/core/fleet";
import type { Environment, LinkClient, LinkClientOptions } from "@bulkhead/net";
import {
  type BundleEnvelope,
  type CommandVerb,
  type Handshake,
  isOrder,
  newNonce,
  type OpenOrder,
  type Order,
  orderOpener,
  type Parsed,
  parseToAgent,
  parseToController,
  ReportShortener,
  type Speaker,
  signHello,
  type ToAgent,
  type ToController,
  verifyWelcome,
} from "@bulkhead/protocol";
import type { Clock, Logger } from "@bulkhead/runtime";
import type { Identity } from "./enrolment/identity.ts";

const handshakeTimeoutMs = 10_000;
const closePolicy = 1008;
/** After a farewell nothing but a person's deed can change the answer. */
const farewellRestMs = 300_000;

export interface LinkSessionOptions {
  identity: Identity;
  /** `http(s)://host[:port]`, tried in turn. */
  controllers: readonly string[];
  /** Names the HTTP proxy, if there is one. */
  environment: Environment;
  /** Tells this machine and this life of the agent from others with the same identity. */
  speaker: Pick<Speaker, "instance" | "machineId" | "hostname">;
  clock: Clock;
  log: Logger;
  /** `createLinkClient` of @bulkhead/net, or a fake. */
  connect(options: LinkClientOptions): LinkClient;
  /** What the node runs, for the hello. */
  applied(): { appliedGeneration: number; appliedDigest?: string };
  /** The controller has proved itself; frames may be sent. */
  onReady(): void;
  onDown(reason: string): void;
  onBundle(envelope: BundleEnvelope): void;
  onCommand(command: { id: string; verb: CommandVerb; args: Record<string, string> }): void;
  /** The controller names the addresses where it is reached. */
  onAddresses(controllers: string[]): void;
  /** The controller is about to hang up for good. */
  onFarewell(refusal: Refusal): void;
}

export interface LinkSession {
  readonly isReady: boolean;
  /** The controller's address that is in use or being tried. */
  readonly controller: string;
  /** Other addresses from the next dial on. */
  aim(controllers: readonly string[]): void;
  /** False when there is no proved link: the frame is not kept. */
  send(frame: ToController): boolean;
  close(): Promise<void>;
}

/** `https://host` becomes `wss://host/agent/link`. */
export function linkUrl(controller: string): string {
  const url = new URL("/agent/link", controller);
  url.protocol = url.protocol === "https:" ? "wss:" : "ws:";
  return url.href;
}

/** The agent's first word, and what the answer must be about. */
export function newHello(identity: Identity, challenge: string) {
  const { node, signingKey } = identity;
  const handshake: Handshake = { node, challenge, nonce: newNonce() };
  const signature = signHello(handshake, signingKey);
  const hello = { type: "hello", node, nonce: handshake.nonce, signature, appliedGeneration: 0 } as const;
  return { hello, handshake };
}

export function openLinkSession(options: LinkSessionOptions): LinkSession {
  return new Session(options);
}

type Stage =
  | { name: "closed" }
  | { name: "open" }
  | { name: "proving"; handshake: Handshake }
  | { name: "ready"; openOrder: OpenOrder; reports: ReportShortener | null };

class Session implements LinkSession {
  readonly #options: LinkSessionOptions;
  readonly #client: LinkClient;
  #controllers: readonly string[];
  #stage: Stage = { name: "closed" };
  #cancelTimeout: () => void = () => undefined;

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

  get controller(): string {
    const { url } = this.#client;
    return this.#controllers.find((controller) => linkUrl(controller) === url) ?? url;
  }

  aim(controllers: readonly string[]): void {
    this.#controllers = controllers;
    this.#client.aim(controllers.map(linkUrl));
  }

  /**
   * Our own frames are held to the contract too: the controller would cut the link for a bad one, and a node
   * with a slip in one report would be lost from sight. Such a frame is logged and counts as sent.
   */
  send(frame: ToController): boolean {
    if (this.#stage.name !== "ready") return false;
    const text = JSON.stringify(frame);
    const check = parseToController(text);
    if (check.ok) return this.#client.send(this.#stage.reports?.shorten(text) ?? text);
    this.#options.log.error({ type: frame.type, problem: check.problem }, "a frame of our own is not sent");
    return true;
  }

  async close(): Promise<void> {
    this.#cancelTimeout();
    this.#stage = { name: "closed" };
    await this.#client.close();
  }

  #opened(): void {
    this.#stage = { name: "open" };
    this.#cancelTimeout = this.#options.clock.after(handshakeTimeoutMs, () => {
      if (!this.isReady) this.#drop("no handshake in time");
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
    else this.#drop(`"${frame.value.type}" is out of turn`);
  }

  #hello(challenge: string): void {
    const { identity, speaker, applied } = this.#options;
    const { hello, handshake } = newHello(identity, challenge);
    this.#stage = { name: "proving", handshake };
    const address = this.#client.localAddress;
    const said: ToController = {
      ...hello,
      ...applied(),
      wantsSignedOrders: true,
      sendsShortReports: true,
      speaker: { ...speaker, address, controller: this.controller },
    };
    this.#client.send(JSON.stringify(said));
  }

  #welcome(
    handshake: Handshake,
    { signature, takesShortReports }: Extract<ToAgent, { type: "welcome" }>,
  ): void {
    if (!verifyWelcome(handshake, signature, this.#options.identity.controllerKey))
      return this.#drop("the controller could not prove that it is ours");
    this.#cancelTimeout();
    this.#stage = {
      name: "ready",
      openOrder: orderOpener(handshake, this.#options.identity.controllerKey),
      reports: takesShortReports ? new ReportShortener() : null,
    };
    this.#options.onReady();
  }

  #dispatch(frame: ToAgent, openOrder: OpenOrder): void {
    if (frame.type === "bundle") this.#options.onBundle(frame.envelope);
    else if (frame.type === "order") this.#obey(openOrder(frame.envelope));
    else this.#drop(`"${frame.type}" is ${isOrder(frame) ? "not signed" : "out of turn"}`);
  }

  #obey(opened: Parsed<Order>): void {
    if (!opened.ok) return this.#drop(`An order is refused. ${opened.problem}`);
    const order = opened.value;
    if (order.type === "command") this.#options.onCommand(order);
    else if (order.type === "addresses") this.#options.onAddresses(order.controllers);
    else this.#farewell(order.refusal);
  }

  #farewell(refusal: Refusal): void {
    this.#client.rest(farewellRestMs);
    this.#options.onFarewell(refusal);
  }

  #drop(reason: string): void {
    this.#options.log.warn({ reason }, "the link is cut");
    this.#client.drop(closePolicy, reason);
  }
}
