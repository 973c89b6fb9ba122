/** The `user` field, shared by the types that run a custom program. */
import { defaultsTo, type Field } from "../../fleet/index.ts";

export const user = {
  name: "user",
  title: "User",
  help: "The program runs as this user, which must exist on both nodes.",
  kind: "text",
  pattern: { source: "^[a-z_][a-z0-9_-]{0,31}$", says: "expected the name of a Linux user" },
  values: "a user name",
  ...defaultsTo("root"),
} as const satisfies Field;
