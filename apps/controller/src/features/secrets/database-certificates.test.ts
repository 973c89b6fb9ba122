/** A fleet whose agents are updated one by one gets the databases' certificates, with fake agents. */
import { X509Certificate } from "node:crypto";
import type { DatabaseView, PlanView } from "@bulkhead/api";
import { beforeAll, expect, it } from "vitest";
import { fleetYaml, nodeNames } from "../../testing/fleet-file.ts";
import { eventually, startStory } from "../../testing/story.ts";
import { passTime, skipWatchPeriods, useTimeTravel } from "../../testing/time-travel.ts";
import { FakePair } from "../postgresql/testing/fake-pair.ts";

useTimeTravel();
const story = startStory();
skipWatchPeriods(story);
const members = nodeNames.toSorted();

const file = (groupIp = "10.77.0.50"): string =>
  fleetYaml({ groupIp })
    .replace(/ +disk: .*\n/, "")
    .replace(/db: \{ type: postgresql.*/, "db: { type: replicatedPostgresql }");

const received = (node: string) => story.agent(node).secrets.at(-1)?.databaseTls;
const certificateOf = (node: string) => new X509Certificate(received(node)?.server?.cert ?? "");
const deploy = async (yaml = file()) => expect(await story.rig.deploy(yaml)).toMatchObject({ state: "done" });

async function planned(): Promise<string[]> {
  const { data } = await story.rig.mutate<PlanView>("plans.create", { yaml: file() });
  return (data.report.plan?.changes ?? []).map(({ node, lines }) => `${node} ${lines.join()}`);
}

async function uri(): Promise<string | undefined> {
  const { data } = await story.rig.query<DatabaseView>("databases.get", { cluster: "data", group: "sql" });
  return data.connections[0]?.uri;
}

async function reconnect(nodes: readonly string[], level: number | null): Promise<void> {
  for (const agent of nodes.map(story.agent)) {
    await agent.disconnect();
    agent.level = level;
    agent.connect();
  }
  await eventually(async () =>
    expect((await story.snapshot()).nodes.filter(({ online }) => !online)).toEqual([]),
  );
  await passTime(story, 1_500);
}

beforeAll(async () => {
  await story.joinAll();
  story.reportHealthy();
  new FakePair([story.agent("db-1"), story.agent("db-2")]);
  await reconnect(members, null);
  await deploy();
}, 120_000);

it("sends an agent of 0.6.0 nothing that it would refuse", async () => {
  expect([members.filter(received), await planned()]).toEqual([[], []]);
  expect(await uri()).not.toContain("sslmode");
});

it("gives a pair no certificate while one of its agents is older", async () => {
  await reconnect(["db-1"], 2);
  expect(await planned()).toEqual([]);
});

it("plans them for each updated agent, and prints a verifying string once all have them", async () => {
  await reconnect(["db-1", "db-2", "web-1", "witness-1"], 2);
  expect(await planned()).toEqual([
    expect.stringMatching(/^db-1 gets the fleet's certificate/),
    expect.stringMatching(/^db-2 gets the fleet's certificate/),
    expect.stringContaining("web-1 gets /etc/bulkhead-postgresql/root.crt"),
  ]);
  await deploy();
  expect([members.filter(received), await planned()]).toEqual([["db-1", "db-2", "web-1"], []]);
  expect(await uri()).not.toContain("sslmode");
  await reconnect(["web-2", "web-3"], 2);
  await deploy();
  expect(await uri()).toContain("sslmode=verify-full");
});

it("gives the key only to the pair, for a certificate that no clock makes invalid", () => {
  const authority = new X509Certificate(received("web-2")?.caCert ?? "");
  expect(received("web-2")?.server).toBeUndefined();
  expect(certificateOf("db-1").verify(authority.publicKey)).toBe(true);
  for (const { validFromDate, validToDate } of [authority, certificateOf("db-1")])
    expect([validFromDate.getUTCFullYear(), validToDate.getUTCFullYear()]).toEqual([1970, 9999]);
  for (const name of ["data", "db-2", "localhost"]) expect(certificateOf("db-1").checkHost(name)).toBe(name);
});

it("renews the certificate with the database's address", async () => {
  const { caCert } = received("db-1") ?? {};
  await deploy(file("10.77.0.60"));
  expect(["10.77.0.50", "10.77.0.60"].map((address) => certificateOf("db-2").checkIP(address))).toEqual([
    undefined,
    "10.77.0.60",
  ]);
  expect(received("db-1")?.caCert).toBe(caCert);
});
