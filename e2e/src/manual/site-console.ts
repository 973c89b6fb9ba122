/** Opens the console of a site whose controller runs on a lab node. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import type { Page } from "@playwright/test";
import { sh } from "../machines/first-site.ts";
import { runOn, sharedFile } from "../machines/installed.ts";
import { inConsole } from "./browser.ts";

/** The lab has no route to this machine, so the connections pass through a socket in the node's shared directory. */
async function startRelay(controller: string): Promise<{ port: number; close(): void }> {
  const socket = "--socket-property=SocketMode=0600 --socket-property=ListenStream=/run/lab/console.sock";
  const isStarted = "test -S /run/lab/console.sock";
  await sh(
    controller,
    `${isStarted} || systemd-run ${socket} /usr/lib/systemd/systemd-socket-proxyd 127.0.0.1:7700`,
  );
  const server = createServer((browser) => {
    const node = connect(sharedFile(controller, "console.sock"));
    browser.pipe(node).pipe(browser);
    browser.on("error", () => node.destroy());
    node.on("error", () => browser.destroy());
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

/** Known once the first admin exists. */
let origin: string | undefined;

export async function inSiteConsole(controller: string, use: (page: Page) => Promise<void>): Promise<void> {
  const link = origin ?? /https:\S+/.exec(await runOn(controller, "bulkhead server setup-link"))?.[0] ?? "";
  origin = new URL(link).origin;
  const relay = await startRelay(controller);
  try {
    await inConsole({ link, port: relay.port }, use);
  } finally {
    relay.close();
  }
}
