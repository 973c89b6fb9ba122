/** The rule that a site's URL leads to, and the hosts' answers that prevent it. */
import { expect, it } from "vitest";
import { mapAt, type PlainMap } from "../draft/plain-data.ts";
import { type Answers, proposeService, type Site, siteTrial } from "./index.ts";
import { answersFor, sampleSite, servingSite } from "./testing/site.ts";

const answers = { ...answersFor("website"), url: "shop.example.org" };

function fileOf(site: Site, changes: Partial<Answers> = {}): PlainMap {
  const result = proposeService(site, { ...answers, ...changes });
  if ("answer" in result) throw new Error(`${result.answer}: ${result.message}`);
  return result.file;
}

const rulesIn = (file: PlainMap): PlainMap => mapAt(file, "wlbs", "web", "rules");

it("spreads a visitor's connections only if sessions are shared", () => {
  expect(rulesIn(fileOf(servingSite()))).toMatchObject({ site: { affinity: "single" } });
  expect(rulesIn(fileOf(servingSite(), { sharesSessions: true }))).toMatchObject({
    site: { affinity: "none" },
  });
});

it("puts the page's port first, because the probe uses it", () => {
  const site = servingSite({}, { url: "http://shop.example.org/", ports: [80] });
  expect(rulesIn(fileOf(site))).toMatchObject({ site: { ports: [80, 443], probe: { http: { path: "/" } } } });
});

it.each([
  ["httpd.service", true],
  ["supervisor.service", undefined],
  ["nginx.socket", undefined],
])("reloads only a known web server: %s", (unit, isReloaded) => {
  expect(mapAt(rulesIn(fileOf(servingSite({}, {}, unit))), "site")["reloadOnDrain"]).toBe(isReloaded);
});

it("names only the host that fails", () => {
  const site = servingSite();
  const surveys = [...servingSite({}, { status: 502 }).surveys.slice(1, 2), ...site.surveys];
  expect(siteTrial({ ...site, surveys }, answers)?.results.map(({ works }) => works)).toEqual([true, false]);
  expect(() => fileOf({ ...site, surveys })).toThrow("url: The check fails on web-2. Start the application");
});

it("warns of a slow page, and refuses one that the probe would not wait for", () => {
  expect(siteTrial(servingSite({}, { ms: 2000 }), answers)?.warnings).toEqual([
    expect.stringContaining("slow"),
  ]);
  expect(() => fileOf(servingSite({}, { ms: 3000 }))).toThrow("faster page");
});

it("refuses what it could not try", () => {
  expect(() => fileOf(sampleSite())).toThrow("Update the agents");
  expect(() => fileOf(servingSite(), { url: "my shop" })).toThrow("url: Enter a URL");
});

it("says so if a new address only joins the existing rules", () => {
  const file = {
    wlbs: {
      web: { ...mapAt(fileOf(servingSite()), "wlbs", "web"), vips: ["10.77.0.98/24", "10.77.0.99/24"] },
    },
  };
  expect(siteTrial(servingSite(file), answers)?.warnings).toEqual([
    expect.stringContaining("no rule or probe"),
  ]);
  expect(rulesIn(fileOf(servingSite(file)))).toEqual(rulesIn(file));
});
