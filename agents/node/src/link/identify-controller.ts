/** Greets the controller at an address on a short-lived connection, without disturbing the node's link. */
import { closeCodes, createLinkClient, type Environment, type LinkClientOptions } from "@bulkhead/net";
import { parseToAgent, type ToController, verifyWelcome } from "@bulkhead/protocol";
import type { Identity } from "../base/identity.ts";
import { linkUrl, newHello } from "./link-session.ts";

const answerTimeoutMs = 10_000;

/**
 * `ours`: our controller, and it knows this node. `stranger`: a controller that does not know this node or fails
 * to authenticate. `silent`: the connection failed for the given reason.
 */
export type ControllerIdentity = { kind: "ours" } | { kind: "stranger" | "silent"; reason: string };

export function identifyController(
  controller: string,
  identity: Identity,
  environment: Environment,
): Promise<ControllerIdentity> {
  return greet(controller, identity, { environment });
}

/** Keeps the controller from reporting the machine as unreachable. A controller that doesn't answer is not asked again. */
export async function announceUninstall(
  controllers: readonly string[],
  identity: Identity,
  environment: Environment,
): Promise<void> {
  await Promise.all(controllers.map((one) => greet(one, identity, { environment, isUninstalled: true })));
}

async function greet(
  controller: string,
  identity: Identity,
  { environment, ...news }: { environment: Environment; isUninstalled?: true },
): Promise<ControllerIdentity> {
  const { promise: answered, resolve } = Promise.withResolvers<ControllerIdentity>();
  let hello: ReturnType<typeof newHello> | null = null;
  const options: LinkClientOptions = {
    urls: [linkUrl(controller)],
    environment,
    onOpen: () => undefined,
    onClose: (reason, code) =>
      resolve({ kind: hello !== null && code === closeCodes.policy ? "stranger" : "silent", reason }),
    onFrame(text) {
      const frame = parseToAgent(text);
      if (frame.ok && frame.value.type === "challenge" && hello === null) {
        hello = newHello(identity, frame.value.nonce);
        const question: ToController = { ...hello.hello, ...news, isQuestion: true };
        client.send(JSON.stringify(question));
      } else if (frame.ok && frame.value.type === "welcome" && hello !== null) {
        const isOurs = verifyWelcome(hello.handshake, frame.value.signature, identity.controllerKey);
        resolve(isOurs ? { kind: "ours" } : { kind: "stranger", reason: "it has a different key" });
      }
    },
  };
  const client = createLinkClient(options);
  const limit = setTimeout(() => resolve({ kind: "silent", reason: "timed out" }), answerTimeoutMs);
  const answer = await answered;
  clearTimeout(limit);
  await client.close();
  return answer;
}
