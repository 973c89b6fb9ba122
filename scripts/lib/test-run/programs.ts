/** Installs the system programs that tests use. */
import { installSystemPackages } from "../apt.ts";
import { attempt } from "../run.ts";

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
