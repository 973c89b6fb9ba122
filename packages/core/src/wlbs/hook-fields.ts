/** The schema of a port rule's hooks. */
import { defaultsTo, type Field, type IntentOf, optional } from "../fleet/index.ts";
import { checkCommand, commandFields, groupField, userField } from "../probes/program-fields.ts";
import { programText } from "../probes/text.ts";

export const hookFields = [
  {
    name: "when",
    title: "When",
    help: "The hook runs when the rule enters this state on the host. changed: any state. not-serving: standby, failed or stopped.",
    kind: "choice",
    choices: ["changed", "serving", "not-serving", "draining", "standby", "failed", "stopped"],
    ...defaultsTo("changed"),
  },
  ...commandFields,
  userField,
  groupField,
  {
    name: "timeoutS",
    title: "Timeout",
    help: "After this time, the program is killed with its children.",
    kind: "number",
    range: [1, 600],
    unit: "s",
    ...defaultsTo(30),
  },
  {
    name: "keepalivedArgs",
    title: "Arguments of keepalived",
    help: "Appends the two last arguments of a keepalived notify script: the state (MASTER, BACKUP, FAULT or STOP) and a priority.",
    kind: "flag",
    ...defaultsTo(false),
  },
  {
    name: "waitForDrain",
    title: "Wait for a drain",
    help: "If off, this hook treats draining as standby, so it runs while the host still has open connections.",
    kind: "flag",
    ...defaultsTo(true),
    isSparse: true,
  },
] as const satisfies readonly Field[];

export type Hook = IntentOf<typeof hookFields>;

export const hooksField = {
  name: "hooks",
  title: "Hooks",
  help: "Programs that a host runs when it starts or stops serving the rule, one at a time in this order. They never delay a takeover.",
  kind: "list",
  item: { kind: "object", fields: hookFields, check: checkCommand },
  length: [1, 16],
  belowMin: "write at least one hook, or remove hooks",
  values: "a list of 1 to 16, see below",
  ...optional,
  isSparse: true,
} as const satisfies Field;

/** Part of the plan hash, like the text of a probe. */
export function hookText(hook: Hook): string {
  const keepalived = hook.keepalivedArgs ? " with keepalived's arguments" : "";
  const drain = hook.waitForDrain === false ? ", without waiting for a drain" : "";
  return `${programText(hook)}${keepalived} when ${hook.when}, within ${hook.timeoutS} s${drain}`;
}
