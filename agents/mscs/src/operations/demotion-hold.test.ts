import { execFile } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { MscsPolicy } from "@bulkhead/core/mscs";
import { afterAll, expect, it } from "vitest";
import { holdDemotion } from "./demotion-hold.ts";

const directory = mkdtempSync(join(tmpdir(), "demotion-"));
afterAll(() => rmSync(directory, { recursive: true }));

const address = { name: "ip", type: "ipAddress", dependsOn: [] };
const server = { name: "db", type: "replicatedPostgresql", dependsOn: ["ip"], pendingTimeoutS: null };

async function ask(step: string, resources: object[] = [address, server]) {
  const policy = { groups: [{ name: "sql", resources }] } as unknown as MscsPolicy;
  return (await holdDemotion(policy, { group: "sql", step }, directory)).code;
}

function demote() {
  const ocf = join(import.meta.dirname, "../../ocf");
  const requests = readFileSync(`${ocf}/replicated/requests.sh`, "utf8").replace("/run/bulkhead", directory);
  return promisify(execFile)("sh", [
    "-c",
    `. '${ocf}/.processes'\n${requests}\ninstance=sql.db; await_pause`,
    `${ocf}/agent`,
  ]);
}

it("holds the resource agent until it is released", async () => {
  expect(await ask("set")).toBe("ok");
  const demotion = demote();
  expect([await ask("await"), demotion.child.exitCode]).toEqual(["ok", null]);
  await ask("release");
  await demotion;
  expect(await ask("await")).toBe("failed");
});

it("lets the demotion continue without an answer, and without a request", async () => {
  writeFileSync(join(directory, "hold-demotion-sql.db"), "1\n");
  expect([(await demote()).stderr, (await demote()).stderr, readdirSync(directory)]).toEqual(["", "", []]);
});

it.each([
  ["an address can leave first", [address, { ...server, dependsOn: [] }]],
  ["the demotion could time out", [address, { ...server, pendingTimeoutS: 30 }]],
  ["there is no replica", [address, { ...server, type: "postgresql" }]],
  ["another server can stop first", [address, server, { ...server, name: "second" }]],
])("refuses if %s", async (_, resources) => {
  expect(await ask("set", resources)).toBe("refused");
});
