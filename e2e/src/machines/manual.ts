/** Reads the commands from the manual's path to production. The tests run exactly these, so an incorrect page fails them. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { withoutOutputs } from "@bulkhead/testkit/output-blocks";

export const checkout = join(import.meta.dirname, "../../..");

/** A page of the manual without the output that it shows. `file` is relative to the checkout. */
export const readPage = (file: string): string => withoutOutputs(readFileSync(join(checkout, file), "utf8"));

/** Replaces the examples' subnet with the lab's. */
export const withLabAddresses = (text: string): string => text.replaceAll("192.0.2.", "10.77.0.");

/** The values that a reader substitutes for the placeholders. */
export interface Placeholders {
  controller: string;
  node: string;
  fleetFile: string;
}

/** The programs that start a command. Other code spans are names or files. */
const programs =
  /^(npm|npx|cp|mkdir|rm|curl|apt-get|systemctl|echo|printf|runuser|psql|ansible-playbook|bulkhead|bulkhead-agent) /;

const pages = ["getting-started/production", "guides/manual-setup"]
  .map((name) => readPage(`docs/${name}.md`))
  .join("\n");

export const playbook = (): string => /^```yaml\n(- name: .*?)^```$/ms.exec(pages)?.[1] ?? "";

/** The ports in the table row for a kind of machine, such as "TCP 5403". */
export function documentedPorts(machine: string): string[] {
  const row = pages.split("\n").find((line) => line.includes(`| ${machine} |`));
  return row?.match(/(TCP|UDP) [\d-]+/g) ?? [];
}

/** All commands on the pages, from code blocks and inline code. */
function commands(): string[] {
  const code = [...pages.matchAll(/^ *```(\w+)\n(.*?)^ *```$|`([^`]+)`/gms)];
  return code
    .flatMap(([, language, block, span]) => ((language === "sh" ? block : span) ?? "").split("\n"))
    .map((line) => line.trim().replace(/\s+#.*$/, ""))
    .filter((line) => programs.test(line));
}

const executed = new Set<string>();

/** Commands that install the controller. The test in `src/installed` covers them. */
const controllerInstallation = /^(npm run package|apt-get install .*\.\/|bulkhead server )/;

/** `first-site.long.test.ts` and the tests in `src/manual` cover these. */
const guidedSetup = / --role |^bulkhead (init|database |show |logs |alerts |nodes$|export$)/;

/** Commands for the replicated database. `production.long.test.ts` covers them. */
export const databaseCommands = /postgres|^psql | mscs show /;

/** The commands that have not been run. A test that follows all pages leaves none. */
export const unusedCommands = (): string[] =>
  commands().filter(
    (line) => !executed.has(line) && !controllerInstallation.test(line) && !guidedSetup.test(line),
  );

/** The only command that matches `pattern`, with its placeholders replaced. */
export function command(pattern: RegExp, own: Partial<Placeholders> = {}): string {
  const [found, ...more] = new Set(commands().filter((line) => pattern.test(line)));
  if (found === undefined || more.length > 0)
    throw new Error(
      `docs/getting-started has ${found === undefined ? "no" : "more than one"} command that matches ${pattern}.`,
    );
  executed.add(found);
  return found
    .replaceAll("https://bulkhead.example.org", own.controller ?? "$&")
    .replaceAll("my-fleet.yaml", own.fleetFile ?? "$&")
    .replaceAll(/\bNAME\b/g, own.node ?? "$&");
}

const installCommands = {
  front: /^apt-get install (--\S+ )+nftables$/,
  pair: /^apt-get install .*pacemaker/,
  witness: /^apt-get install .*qnetd/,
};

export type Role = keyof typeof installCommands;
export const roles = Object.keys(installCommands) as Role[];

/** The command that installs the packages for a role on a Debian release. */
export function installCommandFor(role: Role, suite: string): string {
  const line = command(installCommands[role]);
  // As documented: on later releases, the full set of fence agents takes more than 1 GB.
  return suite === "bookworm" ? line : line.replace(/fence-agents(?!-)/, "fence-agents-ipmilan");
}

/** The documented nginx configuration, using the certificate that the controller's built-in CA has issued in `data`. */
export function nginxSite(data: string): string {
  const page = readPage("docs/guides/controller.md");
  const [, site = ""] = /^```nginx\n(.*?)^```$/ms.exec(page) ?? [];
  return site.replaceAll(/\/etc\/ssl\/\w+\/bulkhead/g, `${data}/secrets/tls/server`);
}
