/** Five machines that were enrolled with their roles. */
import { machinesOf } from "../../draft/machines.ts";
import type { PlainMap } from "../../draft/plain-data.ts";
import type { Answers, Site, Survey, Visit } from "../index.ts";

const sshd = { port: 22, program: "sshd" };
const bare: Survey = {
  preparedFor: ["wlbs"],
  servers: [sshd],
  hasHomePage: false,
  postgresql: [],
  addressHolder: null,
};
const host: Survey = {
  ...bare,
  hasHomePage: true,
  servers: [sshd, ...[80, 443, 9000].map((port) => ({ port, program: "nginx" }))],
};
const database: Survey = { ...bare, preparedFor: ["wlbs", "mscs"], postgresql: ["17"] };

const all: [string, number, Survey][] = [
  ["web-1", 1, host],
  ["web-2", 2, host],
  ["db-1", 11, database],
  ["db-2", 12, database],
  ["witness-1", 20, { ...host, preparedFor: ["wlbs", "witness"] }],
];

export function sampleSite(file: PlainMap = {}, changes: Record<string, Partial<Survey>> = {}): Site {
  const nodes = all.map(([name, last]) => ({
    name,
    online: true,
    role: null,
    cluster: null,
    addresses: [{ interface: "eth0", address: `10.77.0.${last}`, prefixLength: 24 }],
  }));
  return {
    file,
    machines: machinesOf(nodes, { draft: file, deployed: {} }),
    surveys: all.map(([node, , survey]) => ({ node, survey: { ...survey, ...changes[node] } })),
  };
}

/** Both hosts have redirected the site's URL to a page over HTTPS. */
export function servingSite(
  file: PlainMap = {},
  changes: Partial<Extract<Visit, { outcome: "response" }>> = {},
  unit = "nginx.service",
): Site {
  const visit: Visit = {
    outcome: "response",
    address: "10.77.0.1",
    url: "https://shop.example.org/home",
    ports: [80, 443],
    status: 200,
    ms: 200,
    redirects: 2,
    looksStatic: false,
    ...changes,
  };
  const survey = { visit, servers: [80, 443].map((port) => ({ port, program: "nginx", unit })) };
  return sampleSite(file, { "web-1": survey, "web-2": survey });
}

export function answersFor(kind: Answers["kind"]): Answers {
  const address = { website: "10.77.0.100", postgresql: "10.77.0.50", other: "10.77.0.52" }[kind];
  const machines = kind === "website" ? ["web-1", "web-2"] : ["db-1", "db-2"];
  return {
    kind,
    machines,
    witness: "witness-1",
    address,
    url: "",
    sharesSessions: false,
    unit: "memcached",
    isStateless: true,
    fencing: null,
  };
}
