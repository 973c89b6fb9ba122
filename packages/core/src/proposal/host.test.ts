/** Adding a host to a cluster that is already serving. */
import { expect, it } from "vitest";
import { mapAt } from "../draft/plain-data.ts";
import { proposeHost, type Survey } from "./index.ts";
import { sampleSite } from "./testing/site.ts";

const web = {
  vips: ["10.77.0.100/24"],
  hosts: { "web-1": { id: 2, dedicatedIp: "10.77.0.1/24" } },
  rules: { https: { ports: 443 }, admin: { ports: 81, mode: "single", priorities: { "web-1": 1 } } },
};

it("takes the first free ID, the address in the cluster's subnet, and the last priority", () => {
  const result = proposeHost(sampleSite({ wlbs: { web } }), { name: "WEB-2" });
  expect("file" in result && mapAt(result.file, "wlbs", "web")).toMatchObject({
    hosts: { "web-2": { id: 1, dedicatedIp: "10.77.0.2/24" } },
    rules: { admin: { priorities: { "web-1": 1, "web-2": 2 } } },
  });
});

const far = { ...web, hosts: { "web-1": { dedicatedIp: "10.9.0.1/24" } } };
const other = { ...web, hosts: { "db-1": { dedicatedIp: "10.77.0.11/24" } } };

it.each<[string, object, Partial<Survey>, string]>([
  [
    "web-9",
    { web },
    {},
    "No machine is enrolled as web-9. To enroll it, run: bulkhead nodes token web-9 --role front",
  ],
  ["web-1", { web }, {}, "Already a host of cluster web"],
  ["web-2", { web }, { servers: [{ port: 80, program: "nginx" }] }, "serve port 443, but web-2 does not"],
  ["web-2", { web }, { servers: [] }, "No server on web-2"],
  ["web-2", { web }, { preparedFor: [] }, "bulkhead-agent prepare front"],
  ["web-2", { web: far }, {}, "No cluster is in a subnet of web-2"],
  ["web-2", { web, other }, {}, "could join web and other. Choose one with --cluster"],
])("objects to %s in %j with %j", (...[name, wlbs, survey, expected]) => {
  const result = proposeHost(sampleSite({ wlbs } as never, { "web-2": survey }), { name });
  expect("answer" in result && result.message).toContain(expected);
});
