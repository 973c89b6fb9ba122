/** HTTP requests from the test process, to servers that respond with their host name. */
import { get } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { expect } from "vitest";
import { servedBy } from "../fleet.ts";
import { until, vip } from "../system.ts";
import { slowMs, type Vm } from "./vm.ts";

/** The name of the host that serves a new connection, or "failed". */
export function visit(host: string = vip): Promise<string> {
  return new Promise((resolve) => {
    get({ host, agent: false, signal: AbortSignal.timeout(5000) }, (response) =>
      response.once("data", (name: Buffer) => resolve(String(name))),
    ).on("error", () => resolve("failed"));
  });
}

/** The distinct results of 30 visits. */
export async function results(): Promise<string[]> {
  const seen = new Set<string>();
  for (let count = 0; count < 30; count += 1) {
    seen.add(await visit());
    await pause(100);
  }
  return [...seen].sort();
}

/** Once Bulkhead reports that these hosts serve, clients must see the same. */
export async function expectServing(...vms: Vm[]): Promise<void> {
  const names = vms.map(({ name }) => name);
  await until(`${names.join(" and ")} to serve`, () => servedBy(names), slowMs);
  expect(await results()).toEqual(names);
}
