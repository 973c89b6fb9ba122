/** Names that collide. The CLI's tests try every spelling on every command. */
import { expect, it } from "vitest";
import { fleetObjects, type NamedFleet, nodeKinds, placeKinds, serviceKinds } from "./objects.ts";
import { candidatesText, resolveName } from "./resolve.ts";

const named = (...names: string[]) => names.map((name) => ({ name }));
const cluster = (name: string, address: string, ...hosts: string[]) => ({
  name,
  vips: [{ address }],
  hosts: hosts.map((node, index) => ({ node, hostId: index + 1 })),
  rules: [{ name: "http", vip: null, startPort: 8000, endPort: 8080 }],
});
const objects = fleetObjects({
  nodes: named("Old", "old").map((node) => ({ ...node, cluster: null, addresses: [] })),
  wlbs: [
    cluster("web", "2001:db8::1", "web", "a.example.org", "sql.example.org"),
    cluster("shop", "10.0.0.1", "2", "1"),
  ],
  mscs: [
    {
      name: "data",
      nodes: named("db-1"),
      groups: [
        { name: "sql", resources: named("sql", "ip", "app") },
        ...named("web", "db-1", "app").map((group) => ({ ...group, resources: named("ip") })),
      ],
    },
  ],
} as unknown as NamedFleet);

it.each([
  ["web", "web (cluster)"],
  ["node/web", "web (cluster host)"],
  ["web:web", "web (cluster host)"],
  ["data:web", "data/web (group)"],
  ["db-1", "db-1 (pair node)"],
  ["data/db-1", "data/db-1 (group)"],
  ["shop:1", "1 (cluster host)"],
  ["a", "a.example.org (cluster host)"],
  ["sql", "data/sql (group)"],
  ["sql/sql", "data/sql/sql (resource)"],
  ["app", "data/sql/app (resource), data/app (group)"],
  ["http", "web/http (port rule), shop/http (port rule)"],
  ["2001:DB8:0::1", "web (cluster)"],
  ["[2001:db8::1]:8042", "web/http (port rule)"],
  ["10.0.0.1:81", ""],
  ["old", "old (node)"],
  ["OLD", "Old (node), old (node)"],
  ...["", "/", "web/", "constructor", "null/old"].map((text) => [text, ""]),
])("%j means %s", (text, expected) => {
  const kinds = [...placeKinds, ...nodeKinds, ...serviceKinds, "resource"] as const;
  expect(candidatesText(resolveName(objects, text, kinds))).toBe(expected);
});
