/**
 * Enrollment: the node generates its keys and presents the token to the controller. It trusts the
 * response only if the controller's key matches the fingerprint in the token, and stores nothing before that.
 */

import { errorText } from "@bulkhead/core/fleet";
import { describeConnectionError, type Environment, postJson } from "@bulkhead/net";
import {
  type EnrollResponse,
  keyFingerprint,
  maxEnrollBytes,
  type Parsed,
  parseEnrollResponse,
  parseToken,
  publicKeyText,
  readPublicKey,
  unreadable,
} from "@bulkhead/protocol";
import { storeConfig } from "../base/config.ts";
import { type Identity, newNodeKeys, storeIdentity } from "../base/identity.ts";
import type { NodePaths } from "../base/paths.ts";
import type { SystemReader } from "../machine/system.ts";
import { removePolicy } from "../policy/policy-store.ts";

const answerTimeoutMs = 15_000;

export interface EnrollOptions {
  /** `http(s)://host[:port]`. */
  controllerUrl: string;
  /** The raw token, as read from the file or the terminal. */
  token: string;
  /** The name to use instead of the host name, if the token has none. */
  name?: string | undefined;
  /** Only asks whether the enrollment would succeed. */
  isTrial?: boolean | undefined;
  paths: NodePaths;
  system: SystemReader;
  /** Provides the HTTP proxy settings, if any. */
  environment: Environment;
}

/** Stores the identity and returns the controller's response, or an error message that never contains the token. */
export async function enroll(options: EnrollOptions): Promise<Parsed<EnrollResponse>> {
  const token = parseToken(options.token);
  if (!token.ok) return token;
  const keys = newNodeKeys();
  const answer = await requestEnrollment(options, {
    token: options.token.trim(),
    ...(options.name ? { name: options.name } : {}),
    inventory: await options.system.inventory(),
    signingKey: publicKeyText(keys.signingKey),
    sealingKey: publicKeyText(keys.sealingKey),
  });
  if (!answer.ok) return answer;
  const controllerKey = readPublicKey(answer.value.controllerKey, "ed25519");
  if (!controllerKey.ok) return unreadable(`The controller sent an invalid key. ${controllerKey.problem}`);
  if (keyFingerprint(controllerKey.value) !== token.value.keyId)
    return unreadable(
      `The server at ${options.controllerUrl} is not the controller that issued the token. Check the address and which server it points to.`,
    );
  if (options.isTrial) return answer;
  const identity: Identity = {
    ...keys,
    node: answer.value.node,
    controllerKey: controllerKey.value,
  };
  removePolicy(options.paths.policy);
  storeConfig(options.paths.config, { controllers: [options.controllerUrl] });
  storeIdentity(options.paths.identity, identity);
  return answer;
}

async function requestEnrollment(options: EnrollOptions, request: object): Promise<Parsed<EnrollResponse>> {
  const url = new URL(options.isTrial ? "/agent/enrol/check" : "/agent/enrol", options.controllerUrl);
  const bounds = { timeoutMs: answerTimeoutMs, answerBytesMax: maxEnrollBytes };
  try {
    const answer = await postJson(url, request, { environment: options.environment, ...bounds });
    if (answer.status === 200) return parseEnrollResponse(answer.text);
    if (answer.location !== null)
      return unreadable(
        `${url.origin} redirects to ${answer.location}. Enroll with that address, and set it as the controller's --public-url.`,
      );
    return unreadable(
      refusalOf(answer.text) ?? `The controller returned HTTP ${answer.status}. Check its log.`,
    );
  } catch (error) {
    const cause = error instanceof Error ? describeConnectionError(error) : errorText(error);
    return unreadable(
      `Cannot reach the controller at ${url.origin} (${cause}). Check the address and the firewall.`,
    );
  }
}

/** Extracts the message from a `{ refusal }` or `{ message }` response, which is more useful than the status code. */
function refusalOf(text: string): string | null {
  try {
    const plain = JSON.parse(text) as { message?: unknown; refusal?: { message?: unknown; cure?: unknown } };
    const { refusal, message } = plain;
    if (typeof refusal?.message === "string")
      return `${refusal.message}. ${typeof refusal.cure === "string" ? refusal.cure : ""}`.trim();
    return typeof message === "string" ? message : null;
  } catch {
    return null;
  }
}
