/** The power strip of a pair, which its fence agent switches: HTTP over a unix socket in the lab's corner of its nodes (`/run/lab`). */

import { createServer, type Server } from "node:http";
import { join } from "node:path";
import { errorText } from "../error-text.ts";
import type { LabNode } from "../node.ts";

/** Serves `POST /VERB/NAME` for the nodes of a pair below `share`, a path relative to the working directory: socket paths end at 107 bytes. */
export function servePower(share: string, pair: LabNode[]): Promise<Server> {
  const server = createServer((request, response) => {
    const [, verb = "", name = ""] = decodeURIComponent(request.url ?? "").split("/");
    order(pair, verb, name).then(
      (text) => response.writeHead(200).end(text),
      (error: unknown) => response.writeHead(409).end(errorText(error)),
    );
  });
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(join(share, "power.sock"), () => resolve(server));
  });
}

async function order(pair: LabNode[], verb: string, name: string): Promise<string> {
  if (verb === "list") return pair.map(({ spec }) => `${spec.name},`).join("\n");
  const node = pair.find(({ spec }) => spec.name === name);
  if (node === undefined) throw new Error(`No node '${name}' hangs on this power strip.`);
  if (verb === "status") return node.power() === "off" ? "off" : "on";
  if (verb === "on") await node.powerOn();
  else if (verb === "off") await node.powerOff();
  else if (verb === "reboot") {
    await node.powerOff();
    // Power is proven off; the answer must not wait for the boot, as with a real management controller.
    void node.powerOn().catch((error: unknown) => console.error(`${name} did not come back:`, error));
  } else throw new Error(`A power strip does not know '${verb}'.`);
  return "done";
}
