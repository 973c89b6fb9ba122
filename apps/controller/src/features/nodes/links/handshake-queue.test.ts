import { expect, it } from "vitest";
import { HandshakeQueue } from "./handshake-queue.ts";

/** Accepts one connection per turn, as Node does, and counts the handshakes that ran meanwhile. */
async function storm(connections: number) {
  const queue = new HandshakeQueue();
  const verified: number[] = [];
  const turns = [];
  for (let index = 0; index < connections; index += 1) {
    queue.connected();
    turns.push(queue.turn().then(() => verified.push(index)));
    await new Promise(setImmediate);
  }
  const meanwhile = verified.length;
  await Promise.all(turns);
  return { meanwhile, verified };
}

it("accepts the waiting connections first, and then verifies all in order", async () => {
  const { meanwhile, verified } = await storm(100);
  expect(meanwhile).toBeLessThanOrEqual(10);
  expect(verified).toEqual(Array.from({ length: 100 }, (_, index) => index));
});

it("still verifies agents under a steady stream of connections", async () => {
  const { meanwhile } = await storm(1_000);
  expect(meanwhile).toBeGreaterThanOrEqual(40);
  expect(meanwhile).toBeLessThan(100);
});
