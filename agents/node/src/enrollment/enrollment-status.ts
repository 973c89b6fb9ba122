/**
 * Determines whether the controller that served the install command knows this machine. If so, the agent is
 * repaired and keeps its identity. If not, the machine must be enrolled.
 */
import type { Environment } from "@bulkhead/net";
import { keyFingerprint, parseToken } from "@bulkhead/protocol";
import { loadConfig, storeConfig } from "../base/config.ts";
import { type Identity, loadIdentity } from "../base/identity.ts";
import type { NodePaths } from "../base/paths.ts";
import { includes, unique } from "../link/controller-addresses.ts";
import { identifyController } from "../link/identify-controller.ts";

export interface EnrollmentStatus {
  isEnrolled: boolean;
  /** A sentence to show the admin, or null. */
  message: string | null;
}

/**
 * True if this node has a valid identity. With a token, the identity must also come from the controller that
 * issued the token: a token from another controller means that the node is switching controllers.
 */
export function isEnrolled(identityPath: string, tokenText: string | null): boolean {
  const identity = loadIdentity(identityPath);
  return identity.ok && !isFromAnotherController(identity.value, tokenText);
}

function isFromAnotherController({ controllerKey }: Identity, tokenText: string | null): boolean {
  const token = tokenText === null ? null : parseToken(tokenText);
  return token?.ok === true && token.value.keyId !== keyFingerprint(controllerKey);
}

export interface EnrollmentCheckOptions {
  controllerUrl: string;
  /** The raw token, if the admin supplied one. */
  token: string | null;
  paths: Pick<NodePaths, "identity" | "config">;
  environment: Environment;
}

/** Saves a new controller address to the settings once our controller has responded on it. */
export async function checkEnrollment(options: EnrollmentCheckOptions): Promise<EnrollmentStatus> {
  const { controllerUrl, token, paths, environment } = options;
  const identity = loadIdentity(paths.identity);
  if (!identity.ok) return { isEnrolled: false, message: null };
  const { node } = identity.value;
  if (isFromAnotherController(identity.value, token))
    return {
      isEnrolled: false,
      message: `This machine was enrolled with another controller as node ${node}. Switching controllers.`,
    };
  const answer = await identifyController(controllerUrl, identity.value, environment);
  if (answer.kind === "stranger")
    return {
      isEnrolled: false,
      message: `The controller at ${controllerUrl} does not recognize this machine as node ${node}. Enrolling it again requires a new token.`,
    };
  const known = `This machine is already enrolled as node ${node}`;
  if (answer.kind === "silent")
    return {
      isEnrolled: true,
      message: `${known}; keeping the current controller address because the new one is unreachable (${answer.reason}).`,
    };
  const isNew = await adoptAddress(options, identity.value);
  return { isEnrolled: true, message: `${known}${isNew ? `; its controller is now ${controllerUrl}` : ""}.` };
}

/** Keeps those old addresses that still reach our controller. Returns false if the address is already listed. */
async function adoptAddress(options: EnrollmentCheckOptions, identity: Identity): Promise<boolean> {
  const { controllerUrl, paths, environment } = options;
  const config = loadConfig(paths.config);
  const present = config.ok ? config.value.controllers : [];
  if (includes(present, controllerUrl)) return false;
  const answers = await Promise.all(present.map((one) => identifyController(one, identity, environment)));
  const alive = present.filter((_, index) => answers[index]?.kind === "ours");
  storeConfig(paths.config, { controllers: unique([controllerUrl, ...alive]) });
  return true;
}
