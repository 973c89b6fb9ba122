/** `bulkhead import`: converts another tool's configuration to a fleet file, without a controller. */
import type { Command } from "commander";
import type { Session } from "../session.ts";
import { addImportCib } from "./import/cib.ts";

export function addImport(program: Command, session: Session): void {
  const group = program
    .command("import")
    .description("convert another tool's configuration to a fleet file, without a controller");
  addImportCib(group, session);
}
