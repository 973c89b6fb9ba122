/** A webhook contact point on loopback that keeps what it receives. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { must, type Rig } from "./rig.ts";

/** Returns the bodies so far; the list grows. */
export async function addWebhook(rig: Rig): Promise<string[]> {
  const { bodies, close } = await startWebhook(rig, "warn");
  onTestFinished(close);
  return bodies;
}

/** For a webhook that outlasts one test. */
export async function startWebhook(
  rig: Rig,
  least: "warn" | "error",
): Promise<{ bodies: string[]; close(): void }> {
  const bodies: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => response.end(String(bodies.push(body))));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const to = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const added = await rig.mutate("alerts.setContact", {
    name: "duty",
    kind: "webhook",
    least,
    settings: { to },
    replace: true,
  });
  must(added.status === 200, added.message);
  return { bodies, close: () => void server.close() };
}
