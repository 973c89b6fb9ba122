/** The name of a pair, group or resource: its key in the fleet file, so it can be chosen once. */
import { judgeName } from "./field-checks.ts";
import { FormText } from "./fields.tsx";

interface NameFieldProps {
  isNew: boolean;
  what: "pair" | "group" | "resource";
  example: string;
  /** Names that exist already. */
  taken: readonly string[];
}

export function NameField({ isNew, what, example, taken }: NameFieldProps) {
  const kind = what === "pair" ? "cluster" : "object";
  return (
    <FormText<{ name: string }>
      name="name"
      label="Name"
      mono
      readOnly={!isNew}
      help={isNew ? `For example ${example}.` : `The name of a ${what} cannot be changed.`}
      judge={(text) => (isNew ? judgeName(kind, text, taken) : true)}
    />
  );
}
