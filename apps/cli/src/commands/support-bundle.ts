/** `bulkhead support-bundle`: saves what a bug report needs as a .tar.gz file. */
import fs from "node:fs";
import type { SupportBundle } from "@bulkhead/api";
import { archiveName, packBundle } from "@bulkhead/api/support-archive";
import { bytes, plural } from "@bulkhead/core/format";
import type { Command } from "commander";
import { createClient } from "../connect.ts";
import { Failure } from "../failure.ts";
import { print } from "../output.ts";
import type { Session } from "../session.ts";

export function addSupportBundle(program: Command, session: Session): void {
  program
    .command("support-bundle")
    .description("save the fleet's state, history and logs for a bug report, with secrets masked")
    .argument("[cluster|node...]", "fetch logs only from these clusters, pairs and nodes")
    .option("-o, --output <file>", "file to create (default: bulkhead-support-TIME.tar.gz)")
    .action(async (names: string[], { output }: { output?: string }) => {
      const name = archiveName(Date.now());
      const file = output ?? `${name}.tar.gz`;
      if (fs.existsSync(file))
        throw new Failure(`${file} already exists. Choose another file with --output.`);
      // The files must stay as they are, so the response is not escaped.
      const bundle = await createClient(session.connection(), { json: true }).support.bundle.mutate({
        names,
      });
      const archive = Buffer.from(await packBundle(name, bundle));
      fs.writeFileSync(file, archive, { flag: "wx", mode: 0o600 });
      const files = bundle.files.map(({ text: _text, ...rest }) => rest);
      const summary = { file, size: archive.length, files, omitted: bundle.omitted };
      print(session.json(), summary, () => summaryText(`${file} (${bytes(archive.length)})`, bundle));
    });
}

function summaryText(saved: string, { files, omitted }: SupportBundle): string {
  const own = files.filter((file) => !file.path.includes("/"));
  const nodes = new Set(files.flatMap((file) => /^nodes\/([^/]+)/.exec(file.path)?.[1] ?? []));
  const line = (name: string, description: string) => `  ${name.padEnd(18)}${description}`;
  return [
    `Saved ${saved}. It contains:`,
    ...own.map((file) => line(file.path, file.description)),
    ...(nodes.size > 0 ? [line("nodes/", `reports and logs of ${plural(nodes.size, "node")}`)] : []),
    ...(omitted.length > 0 ? ["", "Missing:", ...omitted.map(({ what, why }) => `  ${what}: ${why}`)] : []),
    "",
    "Secrets are masked. Names, addresses and your services' log lines are not, so read it before you share it.",
  ].join("\n");
}
