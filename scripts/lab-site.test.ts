/** The lab of `npm start` deploys what `bulkhead init` would propose for its machines. */
import fs from "node:fs";
import { databaseSecretName, withBackups } from "@bulkhead/core/draft/database-edits";
import { machinesOf } from "@bulkhead/core/draft/machines";
import { type PlainMap, setAt } from "@bulkhead/core/draft/plain-data";
import { type Answers, proposeService, type Survey } from "@bulkhead/core/proposal";
import { readFleetData } from "@bulkhead/spec/document";
import { expect, it } from "vitest";

const url = "http://shop.example.org/healthz";
const hosts = ["web-1", "web-2", "web-3"];

const nodes = Object.entries({
  "web-1": 1,
  "web-2": 2,
  "web-3": 3,
  "db-1": 11,
  "db-2": 12,
  "witness-1": 20,
}).map(([name, last]) => ({
  name,
  online: true,
  role: null,
  cluster: null,
  addresses: [
    { interface: "eth0", address: `10.77.0.${last}`, prefixLength: 24 },
    ...(name.startsWith("db") ? [{ interface: "hb0", address: `10.78.0.${last}`, prefixLength: 24 }] : []),
  ],
}));

const survey: Survey = {
  preparedFor: ["wlbs", "mscs", "witness"],
  servers: [{ port: 80, program: "nginx", unit: "nginx.service" }],
  hasHomePage: true,
  postgresql: ["17"],
  addressHolder: null,
  visit: {
    outcome: "response",
    address: "10.77.0.1",
    url,
    ports: [80],
    status: 200,
    ms: 5,
    redirects: 0,
    looksStatic: false,
  },
};

function propose(file: PlainMap, answers: Pick<Answers, "kind" | "machines" | "address">): PlainMap {
  const site = {
    file,
    machines: machinesOf(nodes, { draft: file, deployed: {} }),
    surveys: nodes.map(({ name }) => ({ node: name, survey })),
  };
  const others = {
    url,
    sharesSessions: true,
    witness: "witness-1",
    unit: "",
    isStateless: true,
    fencing: null,
  };
  const proposal = proposeService(site, { ...answers, ...others });
  return "file" in proposal ? proposal.file : expect.fail(proposal.message);
}

it("differs from the proposal only in the fields that it marks as added", () => {
  const web = propose({}, { kind: "website", machines: hosts, address: "10.77.0.100" });
  const both = propose(web, { kind: "postgresql", machines: ["db-1", "db-2"], address: "10.77.0.50" });
  const backups = { machine: "witness-1", keySecret: databaseSecretName("backup-key", "sql") };
  const text = fs.readFileSync(new URL("../apps/lab/fleet-recommended.yaml", import.meta.url), "utf8");
  const added = [
    "wlbs.web.rules.site.uses",
    "wlbs.web.rules.site.pgbouncer",
    "mscs.data.groups.sql.failover",
  ];
  const lab = added.reduce((file, path) => setAt(file, path.split("."), undefined), readFleetData(text));
  expect(lab).toEqual(withBackups(both, { cluster: "data", group: "sql" }, backups));
});
