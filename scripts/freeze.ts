/** `npm run freeze`: records the public interface and the example fleet files as the baseline of the version in package.json. */
import fs from "node:fs";
import path from "node:path";
import { root } from "./bootstrap.mjs";
import { contractOf } from "./interface/contract.ts";
import { describeInterface } from "./interface/describe.ts";
import { formatJson } from "./interface/format-json.ts";
import { parseArgumentsOrHelp } from "./lib/arguments.ts";
import { setUpControllerBuilds, setUpPackages } from "./lib/setup.ts";
import { print, reportError, UserError } from "./lib/steps.ts";

const usage = `Usage: npm run freeze

Replaces the frozen public interface with that of a new release. See docs/internals/releasing.md.
`;

async function main(): Promise<void> {
  parseArgumentsOrHelp({}, usage);
  const { version } = JSON.parse(fs.readFileSync(path.join(root, "package.json"), "utf8")) as {
    version: string;
  };
  const target = path.join(root, "scripts/interface/released", version);
  if (fs.existsSync(target))
    throw new UserError(
      `Version ${version} already has a baseline.`,
      "Set the new version in package.json first.",
    );
  await setUpPackages();
  await setUpControllerBuilds();
  const contract = contractOf(await describeInterface());
  // The earlier releases' fleet files stay, because they must still plan.
  for (const file of fs.globSync(path.join(target, "../*/*.json"))) fs.rmSync(file);
  fs.mkdirSync(target, { recursive: true });
  fs.writeFileSync(path.join(target, "contract.json"), `${formatJson(contract, 2000)}\n`);
  for (const file of fs.globSync("{docs,apps/lab}/*fleet*.yaml", { cwd: root }))
    fs.copyFileSync(path.join(root, file), path.join(target, path.basename(file)));
  print(`Wrote ${path.relative(root, target)}.`);
}

main().then(
  () => process.exit(0),
  (error) => process.exit(reportError(error)),
);
