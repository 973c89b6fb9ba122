/** `bulkhead init`: asks for services, proposes their fleet file, and applies it. */
import type { Command } from "commander";
import type { Session } from "../session.ts";
import { Dialog } from "./init/dialog.ts";
import type { InitOptions } from "./init/run.ts";

export function addInit(program: Command, session: Session): void {
  program
    .command("init")
    .description("set up new services on enrolled machines, by answering a few questions for each")
    .option(
      "--site-url <url>",
      "the URL of a new website, which each host must serve; repeat it for several websites",
      (url: string, earlier: string[] | undefined) => [...(earlier ?? []), url],
    )
    .option("--shared-sessions", "the website's hosts share sessions, so a visitor need not stay on one host")
    .option("--database <name>", "create this user and database in a new PostgreSQL service, without asking")
    .option("--backup", "back up a new PostgreSQL service to its witness, without asking")
    .option("--no-backup", "set up no backups; without a terminal, they are set up by default")
    .option("--stateless", "another service keeps no data on its machine, so it can fail over without a disk")
    .option("--dry-run", "print the proposed fleet file instead of applying it", false)
    .action(async (options: InitOptions) => {
      const { init } = await import("./init/run.ts");
      const dialog = new Dialog();
      await init(session, dialog, options).finally(() => dialog.close());
    });
}
