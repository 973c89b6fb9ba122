/** `bulkhead whoami` and `version`: who runs the commands, and with which program. */
import { productVersion } from "@bulkhead/controller/paths";
import { formatList } from "@bulkhead/core/fleet";
import type { Command } from "commander";
import { print } from "../output.ts";
import type { Session } from "../session.ts";

export function addIdentity(program: Command, session: Session): void {
  program
    .command("whoami")
    .description("show your name and role, and the controller that you use")
    .action(async () => {
      const { kind, name, role, clusters } = await session.api().session.me.query();
      const url = session.contactedUrl();
      print(session.json(), { kind, name, role, clusters, url }, () =>
        [
          `${kind === "user" ? "User" : "Token"}: ${name}`,
          `Role: ${role}${clusters === null ? "" : ` of ${formatList(clusters)}`}`,
          `Controller: ${url}`,
        ].join("\n"),
      );
    });
  program
    .command("version")
    .description("print the version of this command")
    .action(() => print(session.json(), { version: productVersion() }, ({ version }) => version));
}
