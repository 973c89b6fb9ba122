/**
 * The commands of README.md, "Enrol a real machine", as they stand there: the story carries out these and not its own, so that a README
 * that is wrong fails.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";

export const checkout = join(import.meta.dirname, "../../..");

/** What a reader puts something of their own for. */
export interface Own {
  controller: string;
  node: string;
  fleetFile: string;
}

/** Programs that a command of the section begins with; other code there is a name or a file. */
const programs = /^(npm|npx|cp|curl|apt-get|systemctl|bulkhead|bulkhead-agent) /;

const section = /^## Enrol a real machine\n(.*?)^## /ms;

/** Every command of the section, in a block or in running text. */
function commands(text: string = readFileSync(join(checkout, "README.md"), "utf8")): string[] {
  const found = section.exec(text)?.[1] ?? "";
  const code = [...found.matchAll(/^ *```sh\n(.*?)^ *```$|`([^`]+)`/gms)];
  return code
    .flatMap(([, block, span]) => (block ?? span ?? "").split("\n"))
    .map((line) => line.trim().replace(/\s+#.*$/, ""))
    .filter((line) => programs.test(line));
}

const carriedOut = new Set<string>();

/** How the controller gets onto its machine is a story of its own, in `src/installed`. */
const ofInstallation = /^(npm run package|apt-get install .*\.\/|bulkhead server )/;

/** Commands of the section that nobody has asked for: a story that carries out the README leaves none. */
export const leftOut = (): string[] =>
  commands().filter((line) => !carriedOut.has(line) && !ofInstallation.test(line));

/** The one command of the section in which `pattern` occurs, with the reader's own things in it. */
export function command(pattern: RegExp, own: Partial<Own> = {}): string {
  const [found, ...more] = commands().filter((line) => pattern.test(line));
  if (found === undefined || more.length > 0)
    throw new Error(
      `README.md, "Enrol a real machine", has ${found === undefined ? "no" : "more than one"} command with ${pattern}.`,
    );
  carriedOut.add(found);
  return found
    .replaceAll("https://bulkhead.example.org", own.controller ?? "$&")
    .replaceAll("my-fleet.yaml", own.fleetFile ?? "$&")
    .replaceAll(/\bNAME\b/g, own.node ?? "$&");
}

const installCommands = {
  front: /^apt-get install .*nftables/,
  pair: /^apt-get install .*pacemaker/,
  witness: /^apt-get install .*qnetd/,
};

export type Role = keyof typeof installCommands;
export const roles = Object.keys(installCommands) as Role[];

/** The README's command that installs the packages for a role on a Debian release. */
export function installCommandFor(role: Role, suite: string): string {
  const line = command(installCommands[role]);
  // As the README advises, because all fence agents take more than 1 GB there.
  return suite === "bookworm" ? line : line.replace(/fence-agents(?!-)/, "fence-agents-ipmilan");
}

/** The configuration of nginx as docs/site.md has it, with the certificate of a controller's own authority in `data`. */
export function nginxSite(data: string): string {
  const page = readFileSync(join(checkout, "docs/site.md"), "utf8");
  const [, site = ""] = /^```nginx\n(.*?)^```$/ms.exec(page) ?? [];
  return site.replaceAll(/\/etc\/ssl\/\w+\/bulkhead/g, `${data}/secrets/tls/server`);
}
