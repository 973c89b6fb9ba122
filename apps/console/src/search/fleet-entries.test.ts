/** What the command palette puts first, which Enter chooses. */
import type { NodeSnapshot } from "@bulkhead/api";
import { expect, test } from "vitest";
import { samplePairSnapshot } from "../mscs/testing/sample-pair.ts";
import { sampleFleet } from "../states/testing/sample-fleet.ts";
import { sampleCluster, sampleHost, sampleRule } from "../wlbs/testing/sample-cluster.ts";
import { fleetEntries } from "./fleet-entries.ts";
import { search } from "./match.ts";

const node = (name: string, cluster: string, ...addresses: string[]) =>
  ({
    name,
    cluster,
    role: cluster === "web" ? "wlbs" : "mscs",
    addresses: addresses.map((address) => ({ address })),
  }) as NodeSnapshot;

const web = sampleCluster([sampleHost(1), sampleHost(20), sampleHost(2)], {
  vips: ["10.77.0.100", "fd77::100"].map((address) => ({ address, prefixLength: 24 })),
  rules: [
    sampleRule({ name: "passive", startPort: 8000, endPort: 8999 }),
    sampleRule(),
    sampleRule({ name: "admin", startPort: 8081, endPort: 8081 }),
  ],
});
const entries = fleetEntries(
  sampleFleet({
    wlbs: [web],
    mscs: [samplePairSnapshot()],
    nodes: [
      node("web-1", "web", "10.77.0.100"),
      node("web-20", "web"),
      node("web-2", "web", "fd77::2"),
      node("db-1", "data", "10.77.0.50"),
    ],
  }),
);

test.each([
  ["drain web-2", "Drain and stop host web-2"],
  ["WEB2  dra", "Drain and stop host web-2"],
  ["drain 10.77.0.2", "Drain and stop host web-2"],
  ["bulkhead wlbs drainstop web:web-2", "Drain and stop host web-2"],
  ["stop web-2", "Stop host web-2"],
  ["start web-2", "Start host web-2"],
  ["disable port 80 on web-2", "Disable web/http on web-2"],
  ["drain db-1", "Pause and drain db-1"],
  ["move sql to db-2", "Move data/sql to db-2"],
  ["sql failover", "Move data/sql to db-2"],
  ["maintenance web-2", "Take web-2 out of service"],
  ["maintain web-2", "Take web-2 out of service"],
  ["silence web-2", "Silence alerts for web-2"],
  ["drill web-1", "Start a drill on web-1"],
  ["drill data", "Start a drill on data"],
  ["logs web-2", "View the logs of web-2"],
  ["release web", "Release to web"],
  ["web", "web"],
  ["web-2", "web-2"],
  ["web 2", "web-2"],
  ["10.77.0.1", "web-1"],
  ["10.77.0.100", "web"],
  ["10.77.0.10", "web"],
  ["10.77.0.11", "db-1"],
  ["10.77.0.50/24", "data/sql"],
  ["FD77:0::0100", "web"],
  ["fd77::", "web"],
  ["fd77::2", "web-2"],
  ["http://10.77.0.100/shop", "web"],
  ["10.77.0.100:80", "web/http"],
  ["[fd77::100]:8081", "web/admin"],
  ["80/tcp", "web/http"],
  ["port 8500", "web/passive"],
  ["5432", "data/sql"],
  ["data/sql", "data/sql"],
  ["web/http", "web/http"],
  ["www.example.org", "web"],
  ["drain web-7", undefined],
  ["10.77.0.99", undefined],
])("%s finds %s", (query, label) => {
  expect(search(entries, query)[0]?.label).toBe(label);
});

test("commands are listed after the object, and not before anything is typed", () => {
  expect(search(entries, "sql").map(({ label }) => label)).toContain("Move data/sql to db-2");
  expect(search(entries, "").filter(({ verbs }) => verbs)).toEqual([]);
});

test("a command gives the reason why it is unavailable", () => {
  expect(search(entries, "start web-2")[0]?.blockedBy?.()).toBe("web-2 is already started.");
});
