/** What a person does on the way from bare machines to a fleet, and what has to come of it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { applyEdited, snapshot } from "../fleet.ts";
import { data, type Ended, inClient, inNode, mutate, program, until, url } from "../system.ts";
import { Background } from "./background.ts";
import { checkout, command, installCommandFor, type Role } from "./readme.ts";

/** Where the machines reach the controller. */
export const publicUrl = "http://10.77.9.1:7700";

const port = new URL(url).port;

/** Only what this controller has to do without: another start may have the usual port. */
const ownTerms = `--port ${port} --lifeline`;

/** A controller answers, and has let its command line in. */
export async function answers(): Promise<true> {
  await snapshot();
  return true;
}

/** From this checkout: how README's package is installed has a story of its own. */
export async function startController(options = ""): Promise<Background> {
  const start = `npm start -- --no-lab --data ${data} --public-url ${publicUrl} ${options}`;
  const controller = new Background("sh", ["-c", `exec ${start} ${ownTerms}`]);
  await Promise.race([
    until("the controller to answer", answers, 120_000),
    controller.says("it never says this, but tells when it ends"),
  ]);
  return controller;
}

/** The result of a command that has to succeed. */
export async function well(running: Promise<Ended>): Promise<string> {
  const { code, stdout, stderr } = await running;
  expect(code, `${stdout}\n${stderr}`.trim().slice(-2000)).toBe(0);
  return stdout;
}

/** What the terminal of a machine has shown. */
const screen = "/run/screen";

/** As typed by root at a terminal of the machine; `answer` is typed when the machine asks for a token. */
export function typed(node: string, line: string, answer = ""): Promise<Ended> {
  // Root may leave the word `sudo` out where the machine does not have it.
  const asRoot = `command -v sudo >/dev/null || sudo() { "$@"; }; set -o pipefail; ${line}`;
  const waits = `for _ in $(seq 600); do ! grep -qs "token.*: $" ${screen} || break; sleep 0.1; done`;
  const person = `read -r answer; [ -z "$answer" ] || { ${waits}; echo "$answer"; }`;
  const terminal = `script --quiet --flush --return --command "$1" ${screen}`;
  const script = `{ ${person}; } | ${terminal}; code=$?; rm -f ${screen}; exit $code`;
  return inNode(node, ["sh", "-c", script, "-", `bash --norc -c '${asRoot}'`], `${answer}\n`);
}

export async function installPackages(node: string, role: Role, suite: string): Promise<void> {
  await well(typed(node, installCommandFor(role, suite)));
  // The fleet file wants a unit that is there and disabled.
  if (role === "pair") await well(inNode(node, ["systemctl", "disable", "--now", "nginx"]));
}

/** The install command, with the token typed at its prompt. */
export async function enrol(node: string, token: string): Promise<void> {
  expect(await well(typed(node, installCommand(), token))).not.toContain(token);
}

/** A token as the console shows it. */
export async function tokenOfConsole(name: string): Promise<string> {
  const made = await mutate<{ token: string; installCommand: string }>("nodes.createToken", {
    name,
    ttlMinutes: 15,
  });
  expect(made.installCommand).toBe(installCommand());
  return made.token;
}

/** As typed on the controller's machine, which has this checkout in place of the package. */
function here(line: string): Promise<string> {
  const typedHere = line
    .replace(/^bulkhead /, `npx bulkhead --data ${data} `)
    .replace("/usr/share/doc/bulkhead/", "docs/");
  return well(program("sh", ["-c", `cd '${checkout}' && ${typedHere}`]));
}

export async function tokenOfCommandLine(node: string): Promise<string> {
  const said = await here(command(/nodes token/, { node }));
  expect(said).toContain(installCommand());
  return /^ *(bh1\.\S+)$/m.exec(said)?.[1] ?? "";
}

/** README's fleet file with addresses and fencing of these machines in it, deployed by README's commands. */
export async function applyFirstFleet(): Promise<void> {
  const fleetFile = join(data, "my-fleet.yaml");
  await here(command(/^cp /, { fleetFile }));
  const text = readFileSync(fleetFile, "utf8")
    .replaceAll("192.0.2.", "10.77.0.")
    .replace(/^ +fencing:.*?(?=^ +groups:)/ms, `${fencing}\n`);
  writeFileSync(fleetFile, text);
  await here(command(/ plan /, { fleetFile }));
  await here(command(/ apply /, { fleetFile }));
}

const fencing =
  "    fencing: { agent: fence_bulkhead_lab, nodes: { db-1: { plug: db-1 }, db-2: { plug: db-2 } } }";

const installCommand = () => command(/install\.sh/, { controller: publicUrl });

/** The same command on a machine that is enrolled: an update. */
export async function install(node: string): Promise<void> {
  expect(await well(typed(node, installCommand()))).toContain("enrolled already");
}

export async function uninstall(node: string): Promise<void> {
  await well(typed(node, command(/^bulkhead-agent uninstall/)));
}

/** Deploys a fleet file, as the console does. */
export async function apply(yaml: string): Promise<void> {
  expect(await applyEdited(() => yaml)).toMatchObject({ state: "done", why: null });
}

/** Restarted by a person at the machine; resolves when its agent is back. */
export async function reboot(node: string): Promise<void> {
  await well(inNode(node, ["systemctl", "reboot"]));
  await until(`${node} to go down`, async () => {
    const seen = (await snapshot()).nodes.find(({ name }) => name === node);
    return seen?.online === false ? true : null;
  });
  await online([node]);
}

interface Visit {
  /** Null = no answer in time. */
  status: number | null;
}

const stopFile = "/tmp/stop-visits";

/** The client visits the virtual IP ten times a second; the result ends that and tells how many visits had no good answer. */
export async function visits(): Promise<() => Promise<string>> {
  const visiting = inClient<Visit[]>("probe.mjs", "/whoami", stopFile, "100", "3000");
  await until("the first answer of the virtual IP", async () =>
    (await inNode("client", ["test", "-e", `${stopFile}.running`])).code === 0 ? true : null,
  );
  return async () => {
    await inNode("client", ["touch", stopFile]);
    const all = await visiting;
    return `${all.filter(({ status }) => status !== 200).length} of ${all.length} failed`;
  };
}

/** What an admin has on a web server before there is a cluster: the distribution's nginx and a page. */
export async function webServer(node: string): Promise<void> {
  const ownUnits = "rm -f /etc/systemd/system/nginx.service /etc/systemd/system/*.wants/shop.service";
  const page = "hostname > /var/www/html/whoami";
  const start =
    "systemctl daemon-reload && systemctl stop shop; systemctl reenable nginx && systemctl restart nginx";
  await well(inNode(node, ["sh", "-c", `${ownUnits} && ${page} && ${start}`]));
}

export async function online(names: string[]): Promise<void> {
  await until(`${names.join(", ")} to be online`, async () => {
    const { nodes } = await snapshot();
    const missing = names.filter((name) => !nodes.some((node) => node.name === name && node.online));
    if (missing.length > 0) throw new Error(`${missing.join(", ")} not online yet.`);
    return true;
  });
}
