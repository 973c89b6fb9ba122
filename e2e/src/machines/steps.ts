/** The steps that an admin takes from bare machines to a running fleet, with their expected results. */

import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "@bulkhead/core/fleet";
import { expect } from "vitest";
import { applyEdited, snapshot, steadyTraffic, waitUntilOffline, webHosts } from "../fleet.ts";
import {
  data,
  inClient,
  inNode,
  inNodeWith,
  installed,
  lab,
  labData,
  mutate,
  type ProcessResult,
  runProgram,
  until,
  url,
} from "../system.ts";
import { Background } from "./background.ts";
import { checkout, command, installCommandFor, type Role } from "./manual.ts";

/** The controller's URL as seen from the nodes. */
export const publicUrl = "http://10.77.9.1:7700";

const port = new URL(url).port;

/** Options that only the test needs, because another controller may be using the default port. */
const testOptions = `--port ${port} --lifeline`;

/** Resolves if the controller responds and accepts the CLI token. */
export async function isControllerUp(): Promise<true> {
  await snapshot();
  return true;
}

/** Starts the controller from this checkout. A separate test covers installing the package. */
export async function startController(options = ""): Promise<Background> {
  const start = `npm start -- --no-lab --data ${data} --public-url ${publicUrl} ${options}`;
  const controller = new Background("sh", ["-c", `exec ${start} ${testOptions}`]);
  await Promise.race([
    until("the controller to respond", isControllerUp, 120_000),
    controller.waitForLine("never printed, so this rejects when the controller exits"),
  ]);
  return controller;
}

/** Starts the lab's machines without agents: those of `--pairs one`, unless `options` name others. */
export function startMachines(...options: string[]): Background {
  // The machines reach the controller through the lab's management network.
  mkdirSync(labData, { recursive: true });
  symlinkSync(join(data, "controller.sock"), join(labData, "controller.sock"));
  const args = ["up", "--data", labData, "--pairs", "one", "--no-fleet", "--lifeline", ...options];
  return new Background(process.execPath, [join(checkout, "apps/lab/src/main.ts"), ...args]);
}

/** Waits for these nodes to boot, and turns off the other front hosts and the traffic. */
export async function bootOnly(machines: Background, nodes: readonly string[]): Promise<void> {
  await machines.waitForLine('"ready":true');
  for (const node of webHosts) if (!nodes.includes(node)) await lab({ verb: "kill", node });
  await Promise.all(
    [...nodes, "client"].map((node) => inNode(node, ["systemctl", "is-system-running", "--wait"])),
  );
  await steadyTraffic("stop");
}

/** Asserts that a command succeeds, and returns its standard output. */
export async function expectSuccess(running: Promise<ProcessResult>): Promise<string> {
  const { code, stdout, stderr } = await running;
  expect(code, `${stdout}\n${stderr}`.trim().slice(-2000)).toBe(0);
  return stdout;
}

/** The transcript of a node's terminal. */
const screen = "/run/screen";

/** Installing packages takes minutes on a busy machine. */
const terminalLimitMs = 480_000;

/** Runs a command line as root in a terminal on the node. Types the lines of `answer` when asked for a token, and whether to continue. */
export function runInTerminal(node: string, line: string, answer = ""): Promise<ProcessResult> {
  // Root can omit `sudo` on a machine that does not have it.
  const asRoot = `command -v sudo >/dev/null || sudo() { "$@"; }; set -o pipefail; ${line}`;
  const waitFor = (prompt: string): string =>
    `for _ in $(seq 600); do ! grep -qsE "${prompt}|^Script done" ${screen} || break; sleep 0.1; done`;
  const person = ["token.*: $", "Continue"]
    .map((prompt) => `read -r answer; [ -z "$answer" ] || { ${waitFor(prompt)}; echo "$answer"; }`)
    .join("; ");
  const terminal = `script --quiet --flush --return --command "$1" ${screen}`;
  const script = `{ ${person}; } | ${terminal}; code=$?; rm -f ${screen}; exit $code`;
  const argv = ["sh", "-c", script, "-", `bash --norc -c ${shellWord(asRoot)}`];
  return inNodeWith(node, argv, { input: `${answer}\n`, timeoutMs: terminalLimitMs });
}

export async function installPackages(node: string, role: Role, suite: string): Promise<void> {
  // All nodes share one disk, on which syncing each unpacked file is slow.
  await expectSuccess(inNode(node, ["tee", "/etc/dpkg/dpkg.cfg.d/lab"], "force-unsafe-io\n"));
  await expectSuccess(runInTerminal(node, installCommandFor(role, suite)));
  // The fleet file needs a unit that is installed but disabled.
  if (role === "pair") await expectSuccess(inNode(node, ["systemctl", "disable", "--now", "nginx"]));
}

/** Runs the install command and enters the token at its prompt. */
export async function enroll(node: string, token: string): Promise<void> {
  expect(await expectSuccess(runInTerminal(node, installCommand(), token))).not.toContain(token);
}

/** Creates an enrollment token the way the console does. */
export async function tokenFromApi(name: string): Promise<string> {
  const made = await mutate<{ token: string; installCommand: string }>("nodes.createToken", {
    name,
    ttlMinutes: 15,
  });
  expect(made.installCommand).toBe(installCommand());
  return made.token;
}

/** Runs a command on the controller's machine. If that is this one, it uses the checkout instead of the package. */
export function runLocally(line: string): Promise<string> {
  if (installed.node !== null) return expectSuccess(inNode(installed.node, ["sh", "-c", `cd && ${line}`]));
  const typedHere = line
    .replace(/^bulkhead /, `npx bulkhead --data ${data} `)
    .replace("/usr/share/doc/bulkhead/", "docs/");
  return expectSuccess(runProgram("sh", ["-c", `cd '${checkout}' && ${typedHere}`]));
}

export async function tokenFromCli(node: string): Promise<string> {
  const output = await runLocally(command(/nodes token NAME/, { node }));
  expect(output).toContain(installCommand());
  return /^ *(bh1\.\S+)$/m.exec(output)?.[1] ?? "";
}

interface FleetEdits {
  /** The keys to delete, with everything below them. */
  without: readonly string[];
  /** Adapts the file to the machines. Default: to the lab's, which have no BMC or watchdog. */
  adapt?: (text: string) => string;
}

/** Fills in the example fleet file's addresses, and deploys it with the documented commands. */
export async function applyFirstFleet({ without, adapt = withLabFencing }: FleetEdits): Promise<void> {
  const fleetFile = join(installed.node === null ? data : ".", "my-fleet.yaml");
  await runLocally(command(/^cp /, { fleetFile }));
  const text = (await runLocally(`cat ${fleetFile}`))
    .replaceAll(new RegExp(`^( *)(?:${without.join("|")}):.*\\n(?:\\1 .*\\n)*`, "gm"), "")
    .replaceAll("192.0.2.", "10.77.0.");
  await runLocally(`cat > ${fleetFile} <<'END'\n${adapt(text)}END`);
  await runLocally(command(/ plan /, { fleetFile }));
  await runLocally(command(/ apply /, { fleetFile }));
}

/** Runs the manual's doctor command, and returns the IDs of the risks. A new fleet has no alert contact, so it is not ready. */
export async function risksFromDoctor(): Promise<string[]> {
  const report = await runLocally(`${command(/^bulkhead doctor/)} --json; [ $? = 1 ]`);
  return (JSON.parse(report) as { risks: { id: string }[] }).risks.map(({ id }) => id);
}

const fencing =
  "    fencing: { agent: fence_bulkhead_lab, nodes: { db-1: { plug: db-1 }, db-2: { plug: db-2 } } }";

export const withLabFencing = (text: string): string =>
  text.replace(/^ +fencing:.*?(?=^ +groups:)/ms, `${fencing}\n`);

const installCommand = () => command(/install\.sh/, { controller: publicUrl });

/** Runs the install command on an enrolled machine, which updates its agent. Returns its output. */
export async function install(node: string): Promise<string> {
  const output = await expectSuccess(runInTerminal(node, installCommand()));
  expect(output).toContain("already enrolled");
  return output;
}

export async function uninstall(node: string): Promise<void> {
  await expectSuccess(runInTerminal(node, command(/^bulkhead-agent uninstall/)));
}

/** Deploys a fleet file, as the console does. */
export async function apply(yaml: string): Promise<void> {
  expect(await applyEdited(() => yaml)).toMatchObject({ state: "done", why: null });
}

/** Reboots the node from its shell, and resolves once its agent has reconnected. */
export async function reboot(node: string): Promise<void> {
  await expectSuccess(inNode(node, ["systemctl", "reboot"]));
  await waitUntilOffline(node);
  await waitUntilOnline([node]);
}

interface Visit {
  at: number;
  /** Null if there was no response. */
  status: number | null;
  error?: string;
}

const stopFile = "/tmp/stop-visits";

/** Starts ten requests per second to the virtual IP. The returned function stops them and reports how many failed. */
export async function startRequests(): Promise<() => Promise<string>> {
  const visiting = inClient<Visit[]>("probe.mjs", "/whoami", stopFile, "100", "3000");
  await until("the first response from the virtual IP", async () =>
    (await inNode("client", ["test", "-e", `${stopFile}.running`])).code === 0 ? true : null,
  );
  return async () => {
    await inNode("client", ["touch", stopFile]);
    const all = await visiting;
    const failures = all
      .filter(({ status }) => status !== 200)
      .map(({ at, status, error }) => `${new Date(at).toISOString()} ${status ?? error}`);
    return [`${failures.length} of ${all.length} failed`, ...failures.slice(0, 10)].join("\n");
  };
}

/** Sets up a typical web server before clustering: the distribution's nginx and one page. */
export async function setUpWebServer(node: string): Promise<void> {
  const ownUnits = "rm -f /etc/systemd/system/nginx.service /etc/systemd/system/*.wants/shop.service";
  const page = "hostname > /var/www/html/whoami";
  // All nodes share this machine's disk, and nginx would stop answering while other tests keep that busy.
  const noLog = "sed -i 's/access_log .*/access_log off;/' /etc/nginx/nginx.conf";
  const start =
    "systemctl daemon-reload && systemctl stop shop; systemctl reenable nginx && systemctl restart nginx";
  await expectSuccess(inNode(node, ["sh", "-c", `${ownUnits} && ${page} && ${noLog} && ${start}`]));
}

export async function waitUntilOnline(names: string[]): Promise<void> {
  await until(`${names.join(", ")} to be online`, async () => {
    const { nodes } = await snapshot();
    const missing = names.filter((name) => !nodes.some((node) => node.name === name && node.online));
    if (missing.length > 0) throw new Error(`Not online yet: ${missing.join(", ")}.`);
    return true;
  });
}
