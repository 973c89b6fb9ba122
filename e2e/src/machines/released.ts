/**
 * Extracts a released version from the git history into a separate directory, including its controller, command line, install script and
 * agent.
 */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { extractSource, releasedNode } from "@bulkhead/testkit/release-source";
import { data, runProgram, url } from "../system.ts";
import { Background } from "./background.ts";
import { checkout } from "./manual.ts";
import { expectSuccess, publicUrl } from "./steps.ts";

/** The commit of the release under test. */
export const release = process.env["BULKHEAD_RELEASE"] ?? "";
const releaseDirectory = join(data, "released");

/** False in a shallow clone or a copy without git history. */
export const hasRelease =
  (await runProgram("git", ["-C", checkout, "cat-file", "-e", `${release}^{commit}`])).code === 0;

export const releasedFile = (path: string): Promise<string> =>
  expectSuccess(runProgram("git", ["-C", checkout, "show", `${release}:${path}`]));

/** Extracts the release into `directory` and builds it. */
export async function extractRelease(commit: string, directory: string): Promise<void> {
  await extractSource(commit, directory);
  markAgent(commit, directory);
  for (const build of ["packages/db/generate.mjs", "agents/node/build.mjs"])
    await expectSuccess(runProgram(releasedNode(directory), [join(directory, build)]));
}

/** Just after a release, the checkout builds the same agent. This comment gives an upgrade something to replace. */
function markAgent(commit: string, directory: string): void {
  appendFileSync(join(directory, "agents/mscs/ocf/replicated-postgresql"), `# Commit ${commit}\n`);
}

/** Starts the released controller. */
export async function startRelease(): Promise<Background> {
  await extractRelease(release, releaseDirectory);
  const settings = ["--data", data, "--port", new URL(url).port, "--public-url", publicUrl, "--lifeline"];
  const main = join(releaseDirectory, "apps/controller/src/main.ts");
  return new Background(releasedNode(releaseDirectory), [main, ...settings], releaseDirectory);
}

/** Runs the released command line, and returns its output. */
export function releasedCli(...args: string[]): Promise<string> {
  const program = join(releaseDirectory, "apps/cli/bin/bulkhead.mjs");
  return expectSuccess(runProgram(releasedNode(releaseDirectory), [program, "--data", data, ...args]));
}
