/**
 * One agent connection. It authenticates the agent (challenge, hello, welcome) and then forwards validated frames. Any protocol
 * violation closes the link, and no input from an agent can cause an exception here.
 */

import assert from "node:assert/strict";
import type { KeyObject } from "node:crypto";
import type { Refusal } from "@bulkhead/core/fleet";
import { closeCodes, type LinkConnection } from "@bulkhead/net";
import {
  type AgentIdentity,
  type CommandSigner,
  compiledParseToController,
  createCommandSigner,
  type Handshake,
  type LinkCommand,
  newNonce,
  readPublicKey,
  type StatusReport,
  signWelcome,
  type ToAgent,
  type ToController,
  verifyHello,
} from "@bulkhead/protocol";
import type { Clock } from "@bulkhead/runtime";
import type { Failures } from "../../../base/failures.ts";
import { Unmasked } from "../../secrets/unmasked.ts";
import { ReportGate } from "./report-gate.ts";

/** A legitimate agent answers the challenge immediately. */
const helloTimeoutMs = 5_000;
/** An agent reports once a second and on changes; several times that is a fault or an attack. */
const framesPerWindowMax = 400;
const windowMs = 5_000;

const parseToController = compiledParseToController();

export type Hello = Extract<ToController, { type: "hello" }>;
export type NodeFrame = Exclude<ToController, { type: "hello" }>;

/** A report that has not been parsed yet. */
export interface UnparsedReport {
  sentAt: number;
  /** Returns null and closes the link if the report is invalid. */
  read(): Unmasked<StatusReport> | null;
}

/** A machine that is or was enrolled under a node name. */
export interface KnownMachine {
  /** SPKI, base64. */
  signingKey: string;
  machineId: string;
  /** Only a member is part of the fleet. Others are refused with an explanation. */
  standing: "member" | "revoked" | "replaced";
}

interface SessionHandlers {
  /** Resolves when the agent's signature may be verified. */
  turn(): Promise<void>;
  /** The machine enrolled under this name; null if the name is unknown. */
  memberOf(node: string): KnownMachine | null;
  /** Machines with this name that were replaced or revoked. */
  formerOf(node: string): Promise<KnownMachine[]>;
  onReady(session: LinkSession, hello: Hello): void;
  /** Called for an authenticated machine that was replaced or revoked. */
  onFormer(session: LinkSession, hello: Hello, machine: KnownMachine): void;
  onUninstalled(node: string): void;
  onFrame(session: LinkSession, frame: Unmasked<NodeFrame>): void;
  /** Called for a report in which only the metrics changed. Return false to have it parsed and forwarded normally. */
  onPulse(session: LinkSession, pulse: UnparsedReport): boolean;
  /** `node` is null if the link closed before authentication. */
  onEnd(session: LinkSession, node: string | null, reason: string): void;
}

export interface SessionOptions {
  connection: LinkConnection;
  signingKey: KeyObject;
  clock: Clock;
  failures: Failures;
  handlers: SessionHandlers;
}

export class LinkSession {
  readonly #options: SessionOptions;
  readonly #challenge = newNonce();
  readonly #cancelHello: () => void;
  #node: string | null = null;
  #isGreeted = false;
  #windowStart = 0;
  #framesInWindow = 0;
  #closeReason = "";
  #hello: Hello | null = null;
  #sign: CommandSigner | null = null;
  #isLenient = false;
  #lastFrameMs = 0;
  readonly #gate = new ReportGate();

  /** Sends the challenge. Call it synchronously inside `onConnection`. */
  constructor(options: SessionOptions) {
    this.#options = options;
    const { connection, clock } = options;
    this.#cancelHello = clock.after(helloTimeoutMs, () => this.close("timed out waiting for hello"));
    connection.onFrame = (text) => {
      try {
        this.#receive(text);
      } catch (error) {
        options.failures.report(`read a message from ${this.#node ?? "an agent"}`, error);
        // Later reports only say what has changed, so they would keep an outdated state current.
        this.close("the controller failed to read a message", closeCodes.tryLater);
      }
    };
    connection.onClose = (_code, reason) => {
      this.#cancelHello();
      options.handlers.onEnd(this, this.#node, this.#closeReason || reason || "the connection closed");
    };
    this.send({ type: "challenge", nonce: this.#challenge });
  }

  /** Null until the handshake has succeeded. */
  get node(): string | null {
    return this.#node;
  }

  /** Identifies the agent process. Only for a link that `UnsupportedAgents` has admitted. */
  get speaker(): AgentIdentity {
    assert(this.#hello?.speaker);
    return this.#hello.speaker;
  }

  /** True if the agent connected only to check that it is enrolled here. */
  get isQuestion(): boolean {
    return this.#hello?.isQuestion === true;
  }

  /** When the agent last sent a frame, on the monotonic clock. */
  get lastFrameMs(): number {
    return this.#lastFrameMs;
  }

  /** For a link that will be refused anyway. Its agent can be of any age, and only one of its frames matters. */
  skipInvalidFrames(): void {
    this.#isLenient = true;
  }

  /** Refuses the machine and closes the link. The agent shows the refusal, and backs off for minutes. */
  sayFarewell(refusal: Refusal): void {
    this.command({ type: "farewell", refusal });
    this.close(refusal.message);
  }

  send(frame: ToAgent): boolean {
    return this.#options.connection.send(JSON.stringify(frame));
  }

  command(command: LinkCommand): boolean {
    assert(this.#sign, "a command before the handshake");
    return this.send(this.#sign(command));
  }

  ping(): Promise<boolean> {
    return this.#options.connection.ping();
  }

  close(reason: string, code: number = closeCodes.policy): void {
    this.#closeReason ||= reason;
    this.#options.connection.close(code, reason);
  }

  #receive(text: string): void {
    if (!this.#isWithinRate()) return this.close("too many frames");
    this.#lastFrameMs = this.#options.clock.monotonicMs();
    const report = this.#node === null ? null : this.#gate.take(text);
    if (report && this.#node !== null && this.#passPulse(this.#node, report.sentAt)) return;
    const frame = parseToController(report ? this.#gate.kept : text);
    if (!frame.ok) return this.#isLenient ? undefined : this.close(frame.problem);
    if (frame.value.type === "hello") {
      if (this.#isGreeted) return this.close("second hello");
      this.#isGreeted = true;
      this.#cancelHello();
      this.#greet(frame.value).catch(() =>
        this.close("the controller cannot verify the node right now", closeCodes.tryLater),
      );
      return;
    }
    if (this.#node === null) return this.close("no hello before the first frame");
    this.#options.handlers.onFrame(this, new Unmasked(this.#node, frame.value));
  }

  #passPulse(node: string, sentAt: number): boolean {
    const read = () => {
      const frame = parseToController(this.#gate.kept);
      if (frame.ok && frame.value.type === "status") return new Unmasked(node, frame.value.status);
      this.close(frame.ok ? "unexpected frame type" : frame.problem);
      return null;
    };
    return this.#options.handlers.onPulse(this, { sentAt, read });
  }

  async #greet(hello: Hello): Promise<void> {
    const { handlers, signingKey, clock } = this.#options;
    const handshake = { node: hello.node, challenge: this.#challenge, nonce: hello.nonce };
    await handlers.turn();
    if (!this.#options.connection.isOpen) return;
    const isSpeaker = (one: KnownMachine) => isSignedBy(one, handshake, hello.signature);
    const member = handlers.memberOf(hello.node);
    const machine =
      member && isSpeaker(member) ? member : (await handlers.formerOf(hello.node)).find(isSpeaker);
    // Unknown and forged nodes get the same response, so that node names cannot be probed. Only a member passes an enrollment check.
    if (!machine || (hello.isQuestion && machine.standing !== "member")) {
      return this.close("this node is not enrolled here, or its key does not match; enroll it again");
    }
    if (!this.#options.connection.isOpen) return;
    this.#hello = hello;
    this.#sign = createCommandSigner(handshake, signingKey);
    this.send({
      type: "welcome",
      signature: signWelcome(handshake, signingKey),
      now: clock.nowMs(),
      takesChanges: true,
    });
    if (hello.isQuestion) return hello.isUninstalled ? handlers.onUninstalled(hello.node) : undefined;
    this.#node = hello.node;
    if (machine.standing === "member") handlers.onReady(this, hello);
    else handlers.onFormer(this, hello, machine);
  }

  #isWithinRate(): boolean {
    const now = this.#options.clock.monotonicMs();
    if (now - this.#windowStart > windowMs) {
      this.#windowStart = now;
      this.#framesInWindow = 0;
    }
    this.#framesInWindow += 1;
    return this.#framesInWindow <= framesPerWindowMax;
  }
}

function isSignedBy({ signingKey }: KnownMachine, handshake: Handshake, signature: string): boolean {
  const key = readPublicKey(signingKey, "ed25519");
  return key.ok && verifyHello(handshake, signature, key.value);
}
