/** Installs the system programs that tests use. */
import { installSystemPackages } from "../apt.ts";
import { attempt } from "../run.ts";
import { installReceivers } from "./receivers.ts";
import type { TestRun } from "./test-run.ts";

/** Installs the packages that are missing. Returns whether all are installed afterward. */
export async function installPrograms(
  packageByProgram: Record<string, string>,
  purpose: string,
): Promise<boolean> {
  const packages: string[] = [];
  for (const [program, name] of Object.entries(packageByProgram))
    if ((await attempt("sh", ["-c", `command -v ${program}`])).code !== 0) packages.push(name);
  return installSystemPackages({ packages, purpose, assumeYes: true });
}

export const installKeepalived = (): Promise<boolean> =>
  installPrograms({ keepalived: "keepalived", killall: "psmisc" }, "the tests with keepalived");

export const installAnsible = (): Promise<boolean> =>
  installPrograms({ "ansible-playbook": "ansible-core" }, "the enrollment playbook");

/** Skips the tests on bare machines if they cannot be built. */
export async function canBuildSystems({ tally }: TestRun): Promise<boolean> {
  const hasTool = await installPrograms({ mmdebstrap: "mmdebstrap" }, "bare machines");
  if (!hasTool) tally.skip("bare Debian machines", "mmdebstrap is missing");
  return hasTool;
}

export async function installIntegrationPrograms(run: TestRun): Promise<void> {
  await run.prepareMachine();
  await installPrograms({ curl: "curl", jq: "jq", zsh: "zsh", fish: "fish" }, "the command line's tests");
  await installKeepalived();
  if (run.isLong && process.arch === "x64")
    await installPrograms({ "linux.uml": "user-mode-linux", modprobe: "kmod" }, "a kernel with IPVS");
  await installReceivers();
}
