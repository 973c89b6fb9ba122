/** Reads a service's state and outages from every place that shows them, and compares each with the API. */
import { expect, type Locator, type Page } from "@playwright/test";
import { bulkhead, query, until } from "../src/system.ts";

interface Service {
  id: string;
  tier: string;
  cluster: string;
  state: string;
  reason: string;
  affectsClients: boolean;
  since: number;
  lastOutage?: { startedAt: number; endedAt: number };
}

interface Incident {
  id: string;
  place: { name: string };
  beganAt: number;
  troubles: { endedAt: number | null }[];
}

/** As the product formats a time of less than 90 minutes. */
export function duration(ms: number): string {
  const s = Math.max(0, ms) / 1000;
  if (Number(s.toFixed(1)) < 1) return `${s.toFixed(1)} s`;
  return s < 90 ? `${Math.round(s)} s` : `${Math.round(s / 60)} min`;
}

export const servicePath = (id: string): string => `/services?id=${encodeURIComponent(id)}`;
const incidentPath = ({ id }: Incident): string => `/incidents?incident=${encodeURIComponent(id)}`;
const placePath = ({ tier, cluster }: Service): string => `/services/${tier}?cluster=${cluster}`;

/** A page's clock ticks once a second, and a busy browser is late. */
const tickMs = 3_000;

export async function allServices(): Promise<Service[]> {
  return (await query<{ services: Service[] }>("fleet.snapshot", { brief: true })).services;
}

export function waitForState(id: string, isReached: (service: Service) => boolean): Promise<Service> {
  const probe = async () => {
    const service = (await allServices()).find((one) => one.id === id);
    if (service && isReached(service)) return service;
    throw new Error(`It is ${service?.state}: ${service?.reason}.`);
  };
  return until(`${id} to change its state`, probe, 120_000);
}

/** The newest incident of the place that was open after the fault began. */
export function incidentOf(place: string, since: number): Promise<Incident> {
  return until(`an incident in ${place}`, async () => {
    const list = await query<Incident[]>("incidents.list", { limit: 20 });
    const isAfter = ({ troubles }: Incident) => troubles.some(({ endedAt }) => (endedAt ?? since) >= since);
    return list.find((one) => one.place.name === place && isAfter(one)) ?? null;
  });
}

/** The text must have the state, and the time since it began, as of the moment at which it was read. */
async function expectStateText(where: string, { state, since }: Service, read: () => Promise<string>) {
  const before = Date.now();
  const text = (await read()).toLowerCase();
  const after = Date.now();
  const possible = new Set<string>();
  for (let at = before - tickMs; at <= after + 100; at += 1) possible.add(duration(at - since));
  const [, word, time] = /\b(up|degraded|down|off|unknown)\s+(?:for )?([\d.]+ (?:s|min))/.exec(text) ?? [];
  expect(word, `${where}: ${text}`).toBe(state);
  expect([...possible], `${where}: ${text}`).toContain(time);
}

async function expectOnPage(page: Page, path: string, service: Service): Promise<void> {
  await page.goto(path);
  const shown = page.locator(`[data-service="${service.id}"]`);
  await expect(shown.locator("time"), path).toHaveAttribute(
    "datetime",
    new Date(service.since).toISOString(),
  );
  await expectStateText(path, service, () => shown.innerText());
}

/** The service must be one of the worst in its cluster or pair. */
export async function expectOneState(page: Page, service: Service, incident: Incident | null): Promise<void> {
  const { id, cluster, tier, state } = service;
  for (const path of ["/", placePath(service)]) {
    await expectOnPage(page, path, service);
    await expect(page.locator(`[data-place-state="${cluster}"]`)).toHaveText(new RegExp(`^${state}$`, "i"));
  }
  await expectOnPage(page, servicePath(id), service);
  if (incident) await expectOnPage(page, incidentPath(incident), service);
  const line = async (start: string, ...args: string[]) =>
    (await bulkhead(...args)).stdout.split("\n").find((text) => text.startsWith(start)) ?? "";
  await expectStateText("bulkhead status", service, () => line(id, "status"));
  expect(await line("state:", tier, "show", cluster)).toContain(`state: ${state} for `);
}

interface Outage {
  from: number;
  to: number;
}

/** Compares the latest outage of a service that is back, and returns it. */
export async function expectOneOutage(page: Page, id: string, incident: Incident): Promise<Outage> {
  const { outages } = await query<{ outages: Outage[] }>("history.periods", { service: id, from: 0 });
  const { lastOutage } = await waitForState(id, ({ state }) => state !== "down");
  const outage = { from: lastOutage?.startedAt ?? 0, to: lastOutage?.endedAt ?? 0 };
  expect(outages.at(-1)).toMatchObject(outage);
  const text = duration(outage.to - outage.from);
  const total = (list: Outage[]) => duration(list.reduce((sum, { from, to }) => sum + to - from, 0));

  await page.goto("/");
  await expect(page.locator(`[data-service="${id}"]`)).toContainText(`${total(outages)} down`);
  await page.goto(servicePath(id));
  await expect(cellsOf(page.getByRole("table", { name: "Events" }), /Down/).nth(2)).toHaveText(text);
  expect((await bulkhead("availability", id, "--outages")).stdout.trim().split("\n").at(-1)).toContain(
    ` ${text} `,
  );
  // Faults in quick succession share an incident.
  const impact = `${id} was down for ${total(outages.filter(({ to }) => to > incident.beganAt))}`;
  await page.goto(incidentPath(incident));
  await expect(page.getByRole("main")).toContainText(impact);
  expect((await bulkhead("incidents", incident.id)).stdout).toContain(impact);
  return outage;
}

/** The cells of the first row that has the text. */
export function cellsOf(table: Locator, hasText: RegExp): Locator {
  return table.getByRole("row").filter({ hasText }).first().locator("td, th");
}
