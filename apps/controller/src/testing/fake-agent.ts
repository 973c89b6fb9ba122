/**
 * A test agent that speaks the real protocol, with real keys, over a real WebSocket. It enrolls, authenticates, verifies bundles,
 * decrypts their secrets and answers commands. Tests can make it refuse bundles.
 */
import type { KeyObject } from "node:crypto";
import { currentAgentLevel, type Refusal, refuseBundle, type Service } from "@bulkhead/core/fleet";
import { createLinkClient, type LinkClient, type LinkTiming } from "@bulkhead/net";
import {
  type AgentIdentity,
  type BundleEnvelope,
  type BundlePayload,
  type BundleSecrets,
  bundleDigest,
  type CommandResult,
  type CommandVerifier,
  createCommandVerifier,
  type EnrollResponse,
  generateKey,
  type InventoryReport,
  type LinkCommand,
  newNonce,
  openSecrets,
  parseEnrollResponse,
  parseToAgent,
  publicKeyText,
  ReportShortener,
  readPublicKey,
  type StatusReport,
  signHello,
  type ToAgent,
  type ToController,
  type VerifiedBundle,
  verifyBundle,
  verifyWelcome,
} from "@bulkhead/protocol";
import { systemClock } from "@bulkhead/runtime";

export interface FakeAgentOptions {
  baseUrl: string;
  machineId: string;
  address: string;
  /** By default it reconnects much sooner than a real agent. */
  timing?: Partial<LinkTiming>;
  statusEveryMs?: number;
}

export type Command = Extract<LinkCommand, { type: "command" }>;

const quick = { timing: { backoffMs: 20, backoffMsMax: 100 }, statusEveryMs: 200 };

const polls = new Set(["outside.check", "node.usage", "node.observe", "mscs.backup"]);

const linkUrl = (baseUrl: string): string => `${baseUrl.replace(/^http/, "ws")}/agent/link`;

export class FakeAgent {
  readonly signingKey: KeyObject;
  readonly sealingKey: KeyObject;
  readonly bundles: BundlePayload[] = [];
  readonly secrets: (BundleSecrets | null)[] = [];
  readonly commands: Command[] = [];
  /** The reasons why its links closed, oldest first. */
  readonly closes: string[] = [];
  name = "";
  generation = 0;
  /** The bundle that it runs. */
  envelope: BundleEnvelope | null = null;
  servicesSeen: Service[] = [];
  /** Null imitates agent 0.6.0. */
  level: number | null = currentAgentLevel;
  /** Replaces fields of its inventory. */
  machine: Partial<InventoryReport> = {};
  /** The refusal for the next bundles; null accepts them. */
  refuseWith: Refusal | null = null;
  /** Produces a command's result; null sends no response. */
  answer: (command: Command) => CommandResult | null = () => ({ code: "ok", message: "done" });
  /** Whether `commands` and `answer` also get the commands that the controller sends on its own schedule. */
  takesPolls = false;
  isWelcome = false;
  /** The machine details in its hello; null imitates agent 0.1. */
  speaker: AgentIdentity | null;
  /** Its next connection only says that it was removed. */
  isUninstalled = false;
  /** The farewell refusals received from the controller. */
  readonly farewells: Refusal[] = [];
  /** The announced addresses that it claims to have reached. */
  reached: string[] = [];
  /** The most recently announced controller addresses. */
  controllers: string[] = [];
  followsAddresses = false;
  baseUrl: string;
  readonly #options: FakeAgentOptions;
  #status: StatusReport = { service: "none" };
  #controllerKey: KeyObject | null = null;
  #link: LinkClient | null = null;
  #openOrder: CommandVerifier | null = null;
  #reports: ReportShortener | null = null;
  #nonce = "";
  #challenge = "";
  #timer: NodeJS.Timeout | null = null;

  constructor(options: FakeAgentOptions, keys?: Pick<FakeAgent, "signingKey" | "sealingKey">) {
    this.#options = options;
    this.signingKey = keys?.signingKey ?? generateKey("ed25519");
    this.sealingKey = keys?.sealingKey ?? generateKey("x25519");
    const { baseUrl, machineId, address } = options;
    this.baseUrl = baseUrl;
    this.speaker = { instance: newNonce(), machineId, hostname: "machine", address, controller: baseUrl };
  }

  get status(): StatusReport {
    return this.#status;
  }

  /** Reported at once, as a real agent does. On their timers alone, two agents would disagree for a while. */
  set status(status: StatusReport) {
    this.#status = status;
    this.#sendStatus();
  }

  get inventory(): InventoryReport {
    const { machineId, address } = this.#options;
    return {
      machineId,
      hostname: this.name || "machine",
      agentVersion: "0.6.0-test",
      kernel: "6.18",
      addresses: [{ interface: "eth0", address, prefixLength: 24 }],
      servicesSeen: this.servicesSeen,
      ...this.machine,
    };
  }

  /** A clone of this machine's disk, with the same keys and name. */
  clone(changes: Partial<FakeAgentOptions>): FakeAgent {
    const clone = new FakeAgent({ ...this.#options, ...changes }, this);
    clone.name = this.name;
    clone.generation = this.generation;
    clone.status = this.status;
    clone.#controllerKey = this.#controllerKey;
    return clone;
  }

  /** Returns the HTTP status and body. On success, this agent becomes the token's node. */
  async enrol(
    token: string,
    name?: string,
    path = "/agent/enrol",
  ): Promise<{ status: number; body: string }> {
    const request = {
      token,
      name,
      inventory: this.inventory,
      signingKey: publicKeyText(this.signingKey),
      sealingKey: publicKeyText(this.sealingKey),
    };
    const { status, body } = await this.post(`${this.baseUrl}${path}`, JSON.stringify(request));
    const answer = parseEnrollResponse(body);
    if (status === 200 && answer.ok) this.#trust(answer.value);
    return { status, body };
  }

  protected async post(url: string, body: string): Promise<{ status: number; body: string }> {
    const headers = { "content-type": "application/json" };
    const response = await fetch(url, { method: "POST", headers, body });
    return { status: response.status, body: await response.text() };
  }

  /** Connects, and keeps reconnecting until `disconnect`. */
  connect(): void {
    if (this.#link) return;
    // Like a real agent, it remembers the announced addresses across a restart.
    const known = this.followsAddresses && this.controllers.length > 0 ? this.controllers : [this.baseUrl];
    this.#link = createLinkClient({
      urls: known.map(linkUrl),
      onOpen: () => {},
      onFrame: (text) => this.#receive(text),
      onClose: (reason) => {
        this.isWelcome = false;
        this.closes.push(reason);
      },
      timing: this.#options.timing ?? quick.timing,
    });
    this.#timer = setInterval(() => this.report(), this.#options.statusEveryMs ?? quick.statusEveryMs);
  }

  async disconnect(): Promise<void> {
    if (this.#timer) clearInterval(this.#timer);
    await this.#link?.close();
    this.#link = null;
    this.isWelcome = false;
  }

  /** Called every 200 ms unless the options set another interval. */
  report(): void {
    this.#sendStatus();
  }

  #sendStatus(): void {
    if (this.isWelcome) this.send({ type: "status", at: systemClock.nowMs(), status: this.status });
  }

  reportInventory(): void {
    this.send({ type: "inventory", inventory: this.inventory });
  }

  send(frame: ToController): void {
    const text = JSON.stringify(frame);
    this.sendText(this.#reports?.shorten(text) ?? text);
  }

  sendText(text: string): void {
    this.#link?.send(text);
  }

  #trust(answer: EnrollResponse): void {
    const key = readPublicKey(answer.controllerKey, "ed25519");
    if (!key.ok) throw new Error(key.problem);
    this.#controllerKey = key.value;
    this.name = answer.node;
  }

  #receive(text: string): void {
    const frame = parseToAgent(text);
    if (!frame.ok) throw new Error(frame.problem);
    switch (frame.value.type) {
      case "challenge":
        return this.#hello(frame.value.nonce);
      case "welcome":
        this.#reports = frame.value.takesChanges ? new ReportShortener() : null;
        return this.#welcome(frame.value.signature);
      case "bundle":
        return this.#bundle(frame.value);
      case "order": {
        const opened = this.#openOrder?.(frame.value.envelope);
        if (!opened?.ok) throw new Error("a command is not valid");
        return this.#obey(opened.value);
      }
    }
  }

  #obey(order: LinkCommand): void {
    switch (order.type) {
      case "command":
        return this.#command(order);
      case "farewell":
        return void this.farewells.push(order.refusal);
      case "addresses": {
        const { controllers } = order;
        this.controllers = controllers;
        if (this.followsAddresses) this.#link?.setUrls(controllers.map(linkUrl));
        const reached = controllers.filter((url) => this.reached.includes(url));
        return this.send({ type: "addresses", controllers, reached, problem: null });
      }
    }
  }

  #command(command: Command): void {
    // No test wants the copies among its commands, and without a list the controller takes no backup.
    if (command.verb === "node.controllerBackup" || (polls.has(command.verb) && !this.takesPolls))
      return this.send({ type: "commandResult", id: command.id, result: { code: "ok", message: "" } });
    this.commands.push(command);
    const bundle = { code: "ok", message: "", data: this.envelope } as const;
    const isAsked = command.verb === "node.bundle";
    const result = isAsked ? bundle : this.answer(command);
    if (result) this.send({ type: "commandResult", id: command.id, result });
  }

  #hello(challenge: string): void {
    this.#challenge = challenge;
    this.#nonce = newNonce();
    const handshake = { node: this.name, challenge, nonce: this.#nonce };
    const signature = signHello(handshake, this.signingKey);
    this.send({
      type: "hello",
      node: this.name,
      nonce: this.#nonce,
      signature,
      ...(this.level !== null && { level: this.level }),
      appliedGeneration: this.generation,
      ...(this.isUninstalled && { isQuestion: true, isUninstalled: true }),
      ...(this.envelope ? { appliedDigest: bundleDigest(this.envelope) } : {}),
      ...(this.speaker && { speaker: this.speaker }),
    });
  }

  #welcome(signature: string): void {
    const handshake = { node: this.name, challenge: this.#challenge, nonce: this.#nonce };
    if (!this.#controllerKey || !verifyWelcome(handshake, signature, this.#controllerKey)) {
      throw new Error("the controller failed to authenticate");
    }
    this.#openOrder = createCommandVerifier(handshake, this.#controllerKey);
    this.isWelcome = true;
    this.reportInventory();
    this.report();
  }

  /** Throws if the bundle is not signed by its controller. */
  verified(envelope: BundleEnvelope): VerifiedBundle {
    if (!this.#controllerKey) throw new Error("bundle before enrollment");
    const verified = verifyBundle(envelope, this.#controllerKey);
    if (!verified.ok) throw new Error(verified.problem);
    return verified.value;
  }

  #bundle({ envelope }: Extract<ToAgent, { type: "bundle" }>): void {
    const verified = this.verified(envelope);
    const { payload } = verified;
    this.bundles.push(payload);
    const refusal = this.examine(verified);
    const accepted = refusal === null;
    if (accepted) {
      this.generation = payload.generation;
      this.envelope = envelope;
    }
    this.send({ type: "bundleResult", generation: payload.generation, accepted, refusal });
  }

  /** Decrypts the secrets and runs the bundle checks. */
  protected examine(verified: VerifiedBundle): Refusal | null {
    this.secrets.push(this.#open(verified.payload));
    return this.refuseWith ?? this.#refuse(verified);
  }

  /** The real agent's checks against the bundle that it runs. */
  #refuse({ payload, digest }: VerifiedBundle): Refusal | null {
    return refuseBundle({
      offered: payload,
      offeredDigest: digest,
      self: { node: this.name, machineId: payload.machineId },
      latched: null,
      lastGeneration: this.generation,
      lastDigest: this.envelope && bundleDigest(this.envelope),
      servicesSeen: [],
      knownWall: null,
    });
  }

  #open({ sealedSecrets, node, generation }: BundlePayload): BundleSecrets | null {
    if (sealedSecrets === null) return null;
    const opened = openSecrets(sealedSecrets, this.sealingKey, { node, generation });
    if (!opened.ok) throw new Error(opened.problem);
    return opened.value;
  }
}
