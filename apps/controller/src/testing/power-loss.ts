/** Simulates a power loss that the controller has not noticed yet. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { onTestFinished } from "vitest";
import type { FakeAgent } from "./fake-agent.ts";
import { must } from "./rig.ts";
import { eventually } from "./story.ts";

/**
 * Until the test ends, nothing passes between the agent and the controller. The link stays open until the controller sends on it,
 * which stands in for its timeout.
 */
export async function losePower(agent: FakeAgent): Promise<void> {
  const { baseUrl } = agent;
  const links: [node: Socket, controller: Socket][] = [];
  const relay = createServer((node) => {
    const controller = connect(Number(new URL(baseUrl).port), "127.0.0.1");
    for (const socket of [node, controller]) socket.on("error", () => socket.destroy());
    node.pipe(controller).pipe(node);
    links.push([node, controller]);
  });
  await once(relay.listen(0, "127.0.0.1"), "listening");
  onTestFinished(async () => {
    for (const socket of links.flat()) socket.destroy();
    await reconnect(agent, baseUrl);
  });
  await reconnect(agent, `http://127.0.0.1:${(relay.address() as AddressInfo).port}`);
  relay.close();
  for (const [node, controller] of links) {
    node.unpipe();
    controller
      .unpipe()
      .once("data", () => controller.destroy())
      .resume();
  }
}

async function reconnect(agent: FakeAgent, baseUrl: string): Promise<void> {
  await agent.disconnect();
  Object.assign(agent, { baseUrl }).connect();
  await eventually(() => must(agent.isWelcome, `${agent.name} is connected`));
}
