/** `npm run package`: builds the npm and Debian packages from the working tree into `dist/`, with their checksums. */
import fs from "node:fs";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { parseArgumentsOrHelp, userPath } from "./lib/arguments.ts";
import { stopOnSignals } from "./lib/interrupt.ts";
import { writeChecksums } from "./lib/package/checksums.ts";
import { attempt } from "./lib/run.ts";
import { setUpConsole, setUpControllerBuilds, setUpPackages } from "./lib/setup.ts";
import { print, reportError, step } from "./lib/steps.ts";

const usage = `Usage: npm run package -- [options]

  --out DIR   where to write the packages (default dist in this checkout)
  --help      show this help
`;

async function main(): Promise<void> {
  const { out } = parseArgumentsOrHelp({ out: { type: "string" } }, usage);
  const target = userPath(out ?? path.join(root, "dist"));
  const content = path.join(target, "content");
  stopOnSignals(async () => fs.rmSync(content, { recursive: true, force: true }));
  print("\nBulkhead: packages\n");
  await setUpPackages();
  await setUpControllerBuilds();
  await setUpConsole();
  // Imported late, because they need the npm packages.
  const { assemble, packForNpm } = await import("./lib/package/content.ts");
  const { packForDebian } = await import("./lib/package/deb.ts");
  fs.rmSync(content, { recursive: true, force: true });
  await step("Collect the files", () => assemble(content));
  const files = [await step("npm package", () => packForNpm(content, target))];
  if ((await attempt("dpkg-deb", ["--version"])).code === 0)
    files.push(await step("Debian package", () => packForDebian(content, target)));
  else print("  No Debian package: dpkg-deb is not installed.");
  fs.rmSync(content, { recursive: true, force: true });
  for (const file of files) print(`\n  ${file}  ${(fs.statSync(file).size / 1e6).toFixed(1)} MB`);
  print(`\n  ${writeChecksums(files, target)}\n`);
}

main().then(
  () => process.exit(0),
  (error) => process.exit(reportError(error)),
);
