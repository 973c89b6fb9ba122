/** `bulkhead import`: converts another tool's configuration to a fleet file. */
import type { Command } from "commander";
import type { Session } from "../session.ts";
import { addImportCib } from "./import/cib.ts";
import { addImportKeepalived } from "./import/keepalived.ts";

export function addImport(program: Command, session: Session): void {
  const group = program.command("import").description("convert another tool's configuration to a fleet file");
  addImportKeepalived(group, session);
  addImportCib(group, session);
}
