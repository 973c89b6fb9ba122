/**
 * How this machine stands with the controller from which the install command was run: known there, then the agent is mended and
 * goes on as the node that it is; or not, then it is to be enrolled.
 */
import type { Environment } from "@bulkhead/net";
import { keyFingerprint, parseToken } from "@bulkhead/protocol";
import { loadConfig, storeConfig } from "../config.ts";
import { includes, unique } from "../controllers.ts";
import type { NodePaths } from "../paths.ts";
import { askWho } from "../question.ts";
import { type Identity, loadIdentity } from "./identity.ts";

export interface Standing {
  isEnrolled: boolean;
  /** One sentence for the person; null = nothing to say. */
  said: string | null;
}

/**
 * True when this node has a whole identity; with a token, only if it is one of the controller that made the
 * token: a token of another controller means that the node is to change over.
 */
export function isEnrolled(identityPath: string, tokenText: string | null): boolean {
  const identity = loadIdentity(identityPath);
  return identity.ok && !isOfAnother(identity.value, tokenText);
}

function isOfAnother({ controllerKey }: Identity, tokenText: string | null): boolean {
  const token = tokenText === null ? null : parseToken(tokenText);
  return token?.ok === true && token.value.keyId !== keyFingerprint(controllerKey);
}

export interface StandingOptions {
  controllerUrl: string;
  /** Text of the token, if the person has given one. */
  token: string | null;
  paths: Pick<NodePaths, "identity" | "config">;
  environment: Environment;
}

/** Takes a new address over into the settings once our controller has answered there. */
export async function settleStanding(options: StandingOptions): Promise<Standing> {
  const { controllerUrl, token, paths, environment } = options;
  const identity = loadIdentity(paths.identity);
  if (!identity.ok) return { isEnrolled: false, said: null };
  const { node } = identity.value;
  if (isOfAnother(identity.value, token))
    return {
      isEnrolled: false,
      said: `This machine was node ${node} of another controller and changes over.`,
    };
  const answer = await askWho(controllerUrl, identity.value, environment);
  if (answer.kind === "stranger")
    return {
      isEnrolled: false,
      said: `The controller at ${controllerUrl} does not know this machine as node ${node}; it is enrolled again, which needs a new token.`,
    };
  const known = `This machine is enrolled already, as node ${node}`;
  if (answer.kind === "silent")
    return {
      isEnrolled: true,
      said: `${known}; its controller's address stays as it was, because no link can be opened to the new one (${answer.reason}).`,
    };
  const isNew = await takeAddress(options, identity.value);
  return { isEnrolled: true, said: `${known}${isNew ? `; its controller is now ${controllerUrl}` : ""}.` };
}

/** Of the old addresses those stay that still lead to our controller. False when the address is known. */
async function takeAddress(options: StandingOptions, identity: Identity): Promise<boolean> {
  const { controllerUrl, paths, environment } = options;
  const config = loadConfig(paths.config);
  const present = config.ok ? config.value.controllers : [];
  if (includes(present, controllerUrl)) return false;
  const answers = await Promise.all(present.map((one) => askWho(one, identity, environment)));
  const alive = present.filter((_, index) => answers[index]?.kind === "ours");
  storeConfig(paths.config, { controllers: unique([controllerUrl, ...alive]) });
  return true;
}
