/** Generates docs/reference/faults.md from the table, and checks what the doctor derives from it. */
import { expect, it } from "vitest";
import type { MscsPolicy } from "../mscs/index.ts";
import { blindSpotRisks } from "./blind-spots.ts";
import { type Cell, coverage, faults } from "./coverage.ts";

const cellText = (cell: Cell) =>
  cell === null ? "-" : cell[0] === cell[1] ? cell[0] : `${cell[0]}; with a probe, ${cell[1]}`;
const row = (...cells: string[]) => `| ${cells.join(" | ")} |`;

const page = `# Faults

What Bulkhead does when a service fails while its machine keeps running. \`bulkhead doctor\` names the gaps of your own services.

- **Recovered:** clients are served again without an admin, provided that a healthy node is left.
- **Reported:** the service is not shown as up, or a problem names the fault.
- **Not detected:** the service may be shown as up while its clients fail.

${row("Service", ...faults)}
${"|---".repeat(faults.length + 1)}|
${Object.entries(coverage)
  .map(([kind, cells]) => row(kind === "portRule" ? "A port rule" : `\`${kind}\``, ...cells.map(cellText)))
  .join("\n")}

| Fault | Meaning | What to know |
|---|---|---|
| dead | The process, address, name or mount is gone. | |
| hung | The server runs, but doesn't answer. | The probe must make it answer: \`http\`, \`https\`, \`tcp\` with \`expect\`, or a script. Without one, Bulkhead notices only [TCP connections that are never accepted](mscs.md#probes). |
| stalled disk | Writes wait, and none completes. | A group's \`filesystem\` or database makes the service down. Any other local disk is the problem \`disk-stalled\`. ZFS and network file systems are not watched. |
| full disk | Writes fail. | A \`filesystem\` with less than 1 MB left makes the service degraded. Any other local disk is the problem \`disk-nearly-full\`. |
| lossy link | The node loses a part of its packets. | A [host](wlbs.md#bad-links) needs a second host. A group needs regular [outside checks](services.md#outside-checks) without a request, from two observers, and a server that sends no greeting. Its probe only supplies the port. |
| replaced code | The server's program or a library was replaced after it started. | It is the problem \`server-outdated\` within about 20 s. Scripts and Java classes are not covered. A server that a script or resource agent starts with a cleared environment is found only by its probe's port. |
`;

it("docs/reference/faults.md shows the table", () =>
  expect(page).toMatchFileSnapshot("../../../../docs/reference/faults.md"));

function risksOf(unit: string, check?: object) {
  const resources = [{ name: "server", type: "genericService", unit, probe: check && { check } }];
  const policy = { groups: [{ name: "app", resources }] } as unknown as MscsPolicy;
  return blindSpotRisks({ node: "db-1", role: "node", place: { kind: "mscs", name: "data" }, policy });
}

it.each([
  [undefined, ["hung", "lossy link"]],
  [{ kind: "unit", name: "redis" }, ["hung", "lossy link"]],
  [{ kind: "tcp", port: 6379 }, ["hung"]],
  [{ kind: "script" }, ["lossy link"]],
  [{ kind: "tcp", port: 6379, expect: "+PONG" }, []],
])("the probe %j leaves %j open", (check, open) => {
  expect(risksOf("redis", check).flatMap(({ evidence }) => evidence)).toEqual(
    open.map((fault) => `${fault}: not detected`),
  );
});

it("suggests a probe for the server, but no connection that MariaDB would punish", () => {
  expect(risksOf("redis-server")[0]?.fix).toContain("expect: +PONG");
  expect(risksOf("mariadb")[0]?.fix).toContain("mysqladmin");
  expect(risksOf("mariadb", { kind: "script" })[0]?.fix).toContain("another tool");
});

it("knows that the agent notices a replicated Redis that hangs", () => {
  const resources = [
    { name: "ip", type: "ipAddress", address: "10.77.0.60" },
    { name: "redis", type: "ocf", agent: "ocf:heartbeat:redis", runs: "replicated" },
  ];
  const policy = { groups: [{ name: "cache", resources }] } as unknown as MscsPolicy;
  const risks = blindSpotRisks({ node: "db-1", role: "node", place: { kind: "mscs", name: "data" }, policy });
  expect(risks.flatMap(({ evidence }) => evidence)).toEqual([
    "lossy link: not detected",
    "replaced code: not detected",
  ]);
});
