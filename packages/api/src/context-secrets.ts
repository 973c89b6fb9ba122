/** The `secrets` part of the API context. Nothing here returns the value of a named secret. */
import type { Refusal } from "@bulkhead/core/fleet";
import type { SecretVersion } from "@bulkhead/core/secrets";
import type { Actor, Missing } from "./context.ts";

/** The latest version of a secret. */
export interface SecretView extends SecretVersion {
  setAt: number;
  setBy: string;
  /** The clusters and pairs whose deployed policy uses it, and the version that each has. */
  usedBy: { cluster: string; version: number }[];
}

export type SecretName = Omit<SecretVersion, "version">;

export interface SecretsContext {
  list(): SecretView[];
  /** Nodes keep the previous value until the next deployment. Setting the same value again changes nothing. */
  set(actor: Actor, secret: SecretName & { value: string }): Promise<SecretView>;
  /** Refusal: B-secret-in-use. */
  remove(actor: Actor, secret: SecretName): Promise<{ removed: string } | { refusals: Refusal[] } | Missing>;
  /** Masks the values that look like secrets in the deployed fleet file, wherever a result repeats them. */
  redact<T>(result: T): T;
}
