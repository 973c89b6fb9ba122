/** Opens the arguments of a command that the controller has encrypted for this node. */
import { openSecrets } from "@bulkhead/protocol";
import type { Identity } from "../base/identity.ts";

export function withUnsealed(
  { sealed, ...args }: Record<string, string>,
  { node, sealingKey }: Identity,
): Record<string, string> {
  if (sealed === undefined) return args;
  const secrets = openSecrets(sealed, sealingKey, { node, generation: 0 });
  if (!secrets.ok) throw new Error(secrets.problem);
  return { ...args, ...secrets.value.named };
}
