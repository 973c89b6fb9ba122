/** The manual's example site, made on bare machines by the commands of the page to production. */

import type { OutputBlock } from "@bulkhead/testkit/output-blocks";
import { afterAll, beforeAll, beforeEach, expect } from "vitest";
import { owner, servedBy, snapshot, waitForHealthyPair } from "../fleet.ts";
import { keepJournalsOnFailure } from "../journals.ts";
import type { Background } from "../machines/background.ts";
import { bareSystem } from "../machines/bare-system.ts";
import { all, front, pair, sh, witness } from "../machines/first-site.ts";
import { buildPackage, installController, runOn } from "../machines/installed.ts";
import { command } from "../machines/manual.ts";
import { addDeadMansSwitch, savePassphrase } from "../machines/remaining-steps.ts";
import { bootOnly, setUpWebServer, startMachines, waitUntilOnline } from "../machines/steps.ts";
import { copyDirectory } from "../postgresql/guides.ts";
import { installed, until, vip } from "../system.ts";
import { showOutputs } from "./outputs.ts";
import { type Answer, type Screen, typeOn } from "./terminal.ts";

export const controller = witness;
export const spare = "web-3";
const siteName = "shop.example.org";

/** The lab's addresses and names, and those that the manual uses for them. Equal lengths keep a table aligned. */
const examples = [
  ["10.77.0.", "192.0.2."],
  ["http://127.0.0.1:9099/abc/", "https://hooks.example.org/"],
] as const;

const asExample = ({ code, screen }: Screen): Screen => ({
  code,
  screen: examples.reduce((text, [inLab, shown]) => text.replaceAll(inLab, shown), screen),
});

export async function onController(
  { command: typed }: Pick<OutputBlock, "command">,
  answers: readonly Answer[] = [],
): Promise<Screen> {
  const line = examples.reduce((text, [inLab, shown]) => text.replaceAll(shown, inLab), typed);
  return asExample(await typeOn(controller, `set -e\n${line}`, answers));
}

const nginxSite = `server { listen 80 default_server; return 301 https://$host$request_uri; }
server {
  listen 443 ssl default_server;
  ssl_certificate /etc/shop/shop.crt;
  ssl_certificate_key /etc/shop/shop.key;
  location = / { return 302 /home; }
  location / { return 200 "$hostname $request_id"; }
}`;

async function serveShop(): Promise<void> {
  await sh(
    spare,
    `mkdir /etc/shop; cd /etc/shop; openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=${siteName} \\
      -addext subjectAltName=DNS:${siteName} -keyout shop.key -out shop.crt`,
  );
  for (const node of all) await copyDirectory(spare, node, "/etc/shop");
  for (const node of [...all, spare])
    await sh(node, "cp /etc/shop/shop.crt /usr/local/share/ca-certificates; update-ca-certificates");
  for (const node of [...front, spare]) {
    await sh(node, "cat >/etc/nginx/sites-enabled/default", nginxSite);
    await setUpWebServer(node);
  }
}

/** Boots the machines before the file's tests, and installs the controller. */
export function useBareMachines(): { packageFile: string } {
  const built = { packageFile: "" };
  let machines: Background | undefined;
  beforeAll(async () => {
    const [system, file] = await Promise.all([bareSystem("trixie"), buildPackage(undefined, false)]);
    built.packageFile = file;
    machines = startMachines("--system", system);
    await bootOnly(machines, [...all, spare]);
    installed.node = controller;
    for (const node of [...all, spare]) await sh(node, "echo force-unsafe-io >/etc/dpkg/dpkg.cfg.d/lab");
    await Promise.all([installController(controller, file), serveShop()]);
  });
  beforeEach(keepJournalsOnFailure);
  afterAll(() => machines?.stop());
  return built;
}

/** `tokens` is the output of `bulkhead nodes token`. */
export async function enroll(node: string, role: string, tokens: string): Promise<Screen> {
  const [install = ""] = /curl .*$/m.exec(tokens) ?? [];
  const [token = ""] = new RegExp(`bh1\\S+${role}`).exec(tokens) ?? [];
  const result = await typeOn(node, install.replace("sudo ", ""), [
    ["token.*: $", token],
    ["Continue", "y"],
  ]);
  expect(result.code, result.screen).toBe(0);
  return asExample(result);
}

/** Follows production.md until the machines are enrolled. */
export async function enrollMachines(): Promise<void> {
  await showOutputs("install", () => onController({ command: "bulkhead server setup-link" }));
  const tokens = await typeOn(controller, command(/nodes token --role/));
  await showOutputs("tokens", async () => asExample(tokens));
  await enroll(witness, "witness", tokens.screen);
  const [screen] = await Promise.all([
    enroll("db-1", "postgresql", tokens.screen),
    enroll("db-2", "postgresql", tokens.screen),
    ...front.map((node) => enroll(node, "front", tokens.screen)),
  ]);
  await showOutputs("enroll", async () => screen);
  await waitUntilOnline(all);
  await showOutputs("enrolled", onController);
}

/** Continues until the pair is protected. */
export async function deploySite(): Promise<void> {
  await showOutputs("init", (block) =>
    onController(block, [
      ["free address.* $", vip],
      ["free address.* $", "10.77.0.51"],
      ["URL of the site.* $", siteName],
      ["Back up .* $", "n"],
      ["Apply this plan.* $", "y"],
    ]),
  );
  await healthySite();
  await showOutputs("fleet-file", onController);
}

/** Follows the rest of production.md. */
export async function prepareForProduction(): Promise<void> {
  await startWebhook();
  await showOutputs("deployed", async (block) => {
    if (block.command === "bulkhead doctor") await protectController();
    return await onController(block);
  });
  await healthySite();
}

/** Needs the webhook. */
export async function protectController(): Promise<void> {
  const run = (line: string) => runOn(controller, line);
  await addDeadMansSwitch(run, "http://127.0.0.1:9099/ping");
  await savePassphrase(run);
}

export async function startWebhook(): Promise<void> {
  const program = "require('http').createServer((_, response) => response.end()).listen(9099, '127.0.0.1')";
  await sh(controller, `systemd-run /run/lab/node -e "${program}"`);
  await until("the webhook", () => sh(controller, "curl -fsS http://127.0.0.1:9099/"));
}

/** Resolves when both services are up, with db-1 as the primary. */
export async function healthySite(): Promise<void> {
  await waitForHealthyPair();
  if ((await owner()) !== pair[0]) await runOn(controller, "bulkhead move sql");
  await waitForHealthyPair();
  await until("both hosts to serve", () => servedBy(front));
  await until("the services to be up", async () =>
    (await snapshot()).services.every(({ state }) => state === "up") ? true : null,
  );
}
