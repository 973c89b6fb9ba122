/** Reads the site's states and problems from Bulkhead. */
import { expect } from "vitest";
import { type Snapshot, servedBy, snapshot, webHosts } from "../fleet.ts";
import { patience } from "../replicated/pair.ts";
import { until } from "../system.ts";

/** Each poll starts programs on the controller's machine, which would slow the site down. */
export const slowly = { ...patience, interval: 500 };

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

export const problems = async (code: string): Promise<Snapshot["problems"]> =>
  (await snapshot()).problems.filter((each) => each.code === code);

export async function stateOf(id: string): Promise<string | undefined> {
  return (await snapshot()).services.find((service) => service.id === id)?.state;
}

export async function allIsUp(): Promise<void> {
  const notUp = async () => (await snapshot()).services.filter(({ state }) => state !== "up");
  await expect.poll(notUp, slowly).toEqual([]);
  await until("all hosts to serve", () => servedBy(webHosts));
}
