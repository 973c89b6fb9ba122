/** Compares what an independent client gets during a fault with what Bulkhead shows. */
import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";
import { snapshot } from "../fleet.ts";
import { inNode, until } from "../system.ts";

export interface Client {
  /** `CLUSTER/NAME` */
  service: string;
  /** A bash script that succeeds if the service does its work. */
  request: string;
  /** Default: the lab's client. */
  from?: string;
}

const falseUpMaxMs = 15_000;

export async function isServed({ request, from = "client" }: Client): Promise<boolean> {
  return (await inNode(from, ["timeout", "-s", "KILL", "2", "bash", "-ec", request])).code === 0;
}

export async function shown({
  service,
}: Pick<Client, "service">): Promise<{ state: string; reason: string | null; affectsClients: boolean }> {
  const found = (await snapshot()).services.find(({ id }) => id === service);
  if (!found) throw new Error(`There is no service ${service}.`);
  return found;
}

/** Resolves with the seconds until `isOver`. Fails if the client fails for too long while Bulkhead shows it as served. */
export async function follow(
  client: Client,
  isOver: (wasServed: boolean) => Promise<boolean> | boolean,
): Promise<number> {
  const start = performance.now();
  let agreedAt = start;
  for (;;) {
    const [wasServed, { state, reason, affectsClients }] = await Promise.all([
      isServed(client),
      shown(client),
    ]);
    const now = performance.now();
    if (wasServed || affectsClients || state === "unknown") agreedAt = now;
    expect(now - agreedAt, `the client fails, but the service is ${state}: ${reason}`).toBeLessThan(
      falseUpMaxMs,
    );
    if (await isOver(wasServed)) return Math.round((now - start) / 1_000);
    expect(now - start, `the service is still ${state}: ${reason}`).toBeLessThan(150_000);
    await pause(300);
  }
}

export async function waitUntilHealthy(client: Client): Promise<void> {
  const isHealthy = async (): Promise<true | null> => {
    const { state, reason } = await shown(client);
    if (state !== "up") throw new Error(`${state}: ${reason}`);
    return (await isServed(client)) || null;
  };
  await until(`${client.service} to be up and to serve`, isHealthy, 180_000);
}

/** Nothing may be reported during `work`, or in the time that a report could take afterward. */
export async function expectNoAlarm(work: () => Promise<unknown>): Promise<void> {
  const alarms = new Set<string>();
  let end = Number.POSITIVE_INFINITY;
  const done = work().finally(() => (end = performance.now() + 6_000));
  const watch = async (): Promise<void> => {
    for (; performance.now() < end; await pause(500)) {
      const { services, problems } = await snapshot();
      for (const { id, reason, affectsClients } of services)
        if (affectsClients) alarms.add(`${id}: ${reason}`);
      for (const { message, severity } of problems) if (severity !== "note") alarms.add(message);
    }
  };
  await Promise.all([done, watch()]);
  expect([...alarms]).toEqual([]);
}
