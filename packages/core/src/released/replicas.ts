/** The messages of the resource agent of replicated PostgreSQL up to version 0.4. */
import { describeAction, type FixAction } from "../fixes/fix-action.ts";
import type { InstanceView } from "../mscs/live/view.ts";

/** The command ends the message, after anything that it quotes. */
export function isAdvised(
  { advice, needs, outage }: InstanceView,
  action: FixAction & { verb: string },
): boolean {
  if (advice !== undefined) return advice === action.verb;
  const command = describeAction(action).command.replace(/ --yes$/, "");
  return [needs, outage].some((text) => text?.replace(/\.$/, "").endsWith(`: ${command}`));
}
