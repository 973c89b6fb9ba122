/**
 * A fake controller on loopback that speaks the real enrollment and link protocols, without a database, plans or
 * users. Also provides a recording service module that tests load instead of a real one.
 */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { NodePolicy } from "@bulkhead/core/plan";
import { createLinkServer, type LinkConnection } from "@bulkhead/net";
import {
  type BundleEnvelope,
  type BundleSecrets,
  type CommandSigner,
  createCommandSigner,
  type EnrollRequest,
  formatToken,
  generateKey,
  isStatus,
  keyFingerprint,
  type LinkCommand,
  newNonce,
  newTokenSecret,
  parseEnrollRequest,
  parseToController,
  parseToken,
  publicKeyText,
  readPublicKey,
  readShortReport,
  sealSecrets,
  signBundle,
  signWelcome,
  type ToAgent,
  type ToController,
  verifyHello,
} from "@bulkhead/protocol";
import type { CreateModule } from "@bulkhead/runtime";

type Hello = Extract<ToController, { type: "hello" }>;

export interface FakeNode {
  name: string;
  request: EnrollRequest;
}

export class FakeController {
  readonly signingKey = generateKey("ed25519");
  readonly frames: ToController[] = [];
  /** The most recently used port; retained after a stop. */
  port = 0;
  readonly tokens = new Map<string, string>();
  /** Additional files served over HTTP, by path. */
  readonly files = new Map<string, Buffer>();
  node: FakeNode | null = null;
  /** The key that signs `welcome`. Replace it to simulate an impostor. */
  welcomeKey = this.signingKey;
  /** How far its clock is ahead of this machine's. */
  aheadMs = 0;
  /** The explanations that the controller sends with a 404, by path. */
  readonly refusals = new Map<string, string>();
  /** Responds to enrollment requests with an oversized body. */
  isOversized = false;
  /** Ignores short reports instead of expanding them. */
  skipsChanges = false;
  /** Signs commands for the current connection. */
  sign: CommandSigner = () => {
    throw new Error("no agent has connected");
  };
  #connection: LinkConnection | null = null;
  #server: Server = createServer();
  #links = createLinkServer({ path: "/agent/link", onConnection: (connection) => this.#accept(connection) });

  async start(port = 0): Promise<void> {
    this.#server = createServer((request, response) => {
      response.setHeader("date", new Date(Date.now() + this.aheadMs).toUTCString());
      const chunks: Buffer[] = [];
      request.on("data", (chunk: Buffer) => chunks.push(chunk));
      request.on("end", () => {
        const file = this.files.get(request.url ?? "");
        if (file !== undefined) return response.end(file);
        const isTrial = request.url === "/agent/enrol/check";
        if (request.url !== "/agent/enrol" && !isTrial)
          return response
            .writeHead(404)
            .end(JSON.stringify({ message: this.refusals.get(request.url ?? "") }));
        const { status, body } = this.#enroll(Buffer.concat(chunks).toString("utf8"), isTrial);
        response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
      });
    });
    this.#links = createLinkServer({
      path: "/agent/link",
      onConnection: (connection) => this.#accept(connection),
    });
    this.#links.attach(this.#server);
    await new Promise<void>((resolve) => this.#server.listen(port, "127.0.0.1", resolve));
    this.port = (this.#server.address() as AddressInfo).port;
  }

  get url(): string {
    return `http://127.0.0.1:${this.port}`;
  }

  get isLinked(): boolean {
    return this.#connection?.isOpen ?? false;
  }

  /** Issues a single-use enrollment token for this node name. */
  token(name: string, keyId = keyFingerprint(this.signingKey)): string {
    const secret = newTokenSecret();
    this.tokens.set(secret, name);
    return formatToken({ secret, keyId });
  }

  bundle(
    policy: NodePolicy,
    generation: number,
    over: { node?: string; secrets?: BundleSecrets } = {},
  ): BundleEnvelope {
    if (this.node === null) throw new Error("no node is enrolled");
    const { request } = this.node;
    const node = over.node ?? this.node.name;
    return signBundle(
      {
        formatVersion: 1,
        node,
        machineId: request.inventory.machineId,
        generation,
        issuedAt: generation,
        policy,
        sealedSecrets: over.secrets ? this.#seal(over.secrets, { node, generation }) : null,
      },
      this.signingKey,
    );
  }

  send(frame: ToAgent | LinkCommand): void {
    if (!this.#connection?.send(JSON.stringify(isCommand(frame) ? this.sign(frame) : frame)))
      throw new Error("not connected");
  }

  sendText(text: string): void {
    this.#connection?.send(text);
  }

  /** Waits for a message of the given type and returns the latest one. */
  async frame<T extends ToController["type"]>(
    type: T,
    fits: (frame: Extract<ToController, { type: T }>) => boolean = () => true,
  ): Promise<Extract<ToController, { type: T }>> {
    let found: Extract<ToController, { type: T }> | undefined;
    await until(`a "${type}" message`, () => {
      found = this.frames.findLast(
        (frame): frame is Extract<ToController, { type: T }> =>
          frame.type === type && fits(frame as Extract<ToController, { type: T }>),
      );
      return found !== undefined;
    });
    if (found === undefined) throw new Error("unreachable");
    return found;
  }

  async stop(): Promise<void> {
    await this.#links.close();
    this.#server.closeAllConnections();
    await new Promise((resolve) => this.#server.close(resolve));
  }

  #enroll(text: string, isTrial: boolean): { status: number; body: unknown } {
    if (this.isOversized) return { status: 200, body: "x".repeat(1024 * 1024) };
    const request = parseEnrollRequest(text);
    const token = request.ok ? parseToken(request.value.token) : request;
    const name = token.ok ? this.tokens.get(token.value.secret) : undefined;
    if (!request.ok || !token.ok || name === undefined)
      return {
        status: 409,
        body: { refusal: { message: "The token was already used", cure: "Create a new one." } },
      };
    if (!isTrial) this.tokens.delete(token.value.secret);
    this.node = { name, request: request.value };
    const keyId = keyFingerprint(this.signingKey);
    return { status: 200, body: { node: name, controllerKey: publicKeyText(this.signingKey), keyId } };
  }

  #accept(connection: LinkConnection): void {
    const challenge = newNonce();
    let lastFull = "";
    connection.onClose = () => undefined;
    connection.onFrame = (text) => {
      const short = readShortReport(text);
      if (short && this.skipsChanges) return;
      if (isStatus(text)) lastFull = text;
      const frame = parseToController(short ? short.expand(lastFull) : text);
      if (!frame.ok) throw new Error(`the agent sent an invalid message: ${frame.problem}`);
      this.frames.push(frame.value);
      if (frame.value.type === "hello") this.#greet(connection, challenge, frame.value);
    };
    connection.send(JSON.stringify({ type: "challenge", nonce: challenge }));
  }

  #greet(connection: LinkConnection, challenge: string, hello: Hello): void {
    const key = readPublicKey(this.node?.request.signingKey ?? "", "ed25519");
    const handshake = { node: hello.node, challenge, nonce: hello.nonce };
    if (!key.ok || !verifyHello(handshake, hello.signature, key.value)) return connection.close(1008, "who?");
    const welcome: ToAgent = {
      type: "welcome",
      signature: signWelcome(handshake, this.welcomeKey),
      now: 1,
    };
    connection.send(JSON.stringify(welcome));
    if (hello.isQuestion) return;
    this.#connection = connection;
    this.sign = createCommandSigner(handshake, this.signingKey);
  }

  #seal(secrets: BundleSecrets, binding: { node: string; generation: number }): string {
    const key = readPublicKey(this.node?.request.sealingKey ?? "", "x25519");
    if (!key.ok) throw new Error(key.problem);
    return sealSecrets(secrets, key.value, binding);
  }
}

const isCommand = (frame: ToAgent | LinkCommand): frame is LinkCommand =>
  ["command", "addresses", "farewell"].includes(frame.type);

/** Records the calls to a service module, in order. The next `apply` throws `fail`, if set. */
export class ModuleRecorder {
  readonly calls: string[] = [];
  readonly secrets: BundleSecrets[] = [];
  fail: string | null = null;

  create(service: "wlbs" | "mscs" | "witness"): CreateModule {
    return (context) => ({
      service,
      apply: async (policy, secrets) => {
        this.calls.push(`apply ${policy.service}`);
        this.secrets.push(secrets);
        const problem = this.fail;
        this.fail = null;
        if (problem !== null) throw new Error(problem);
        context.onStatus();
      },
      observe: () => Promise.resolve(),
      status: () => ({ service: "witness", witness: { running: true, lastError: null } }),
      command: async (verb, args) =>
        verb === "mscs.groups"
          ? { code: "ok", message: "groups", data: [{ name: "sql", state: "online", owner: "db-1" }] }
          : { code: "ok", message: `${verb} ${JSON.stringify(args)}` },
      stop: async ({ keepDataPlane }) => {
        this.calls.push(`stop, data plane ${keepDataPlane ? "stays" : "goes"}`);
      },
    });
  }
}

/** Polls until the condition holds. Fails after 10 s, naming the condition. */
export async function until(what: string, holds: () => boolean): Promise<void> {
  const deadline = performance.now() + 10_000;
  while (!holds()) {
    if (performance.now() > deadline) throw new Error(`timed out after 10 s waiting for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
