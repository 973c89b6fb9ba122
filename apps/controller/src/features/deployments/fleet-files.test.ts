/** Real-world fleet files, sent to a controller as a file argument, on standard input and through the API. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { commandLine } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { startStory } from "../../testing/story.ts";

const story = startStory();
const bulkhead = commandLine(story);
const plan = (yaml: string) => story.rig.mutate<Outputs["plans"]["create"]>("plans.create", { yaml });

async function planFile(bytes: Buffer) {
  const file = join(story.rig.dataDir, "fleet.yaml");
  await writeFile(file, bytes);
  return await bulkhead(["plan", "-f", file]);
}

it("reads files with a byte-order mark", async () => {
  const text = "\ufeffversion: 1\r\nwlbs: {}\r\n";
  for (const bytes of [
    Buffer.from(text),
    Buffer.from(text, "utf16le"),
    Buffer.from(text, "utf16le").swap16(),
  ])
    expect(await planFile(bytes)).toMatchObject({ code: 0, out: expect.stringMatching(/^No changes/) });
});

it("rejects other encodings", async () => {
  const ended = await planFile(Buffer.from("version: 1 # für\nwlbs: { läuft: {} }\n", "latin1"));
  expect(ended).toMatchObject({
    code: 1,
    err: expect.stringMatching(/fleet.yaml: .*unsupported encoding\. Save it as UTF-8/),
  });
});

it("rejects an oversized file immediately, whatever its source", async () => {
  const large = `version: 1\n${"# a note\n".repeat(500_000)}`;
  expect(await bulkhead(["plan", "-f", "-"], large)).toMatchObject({
    code: 1,
    err: expect.stringContaining("larger than 1 MB"),
  });
  expect(await plan(large)).toMatchObject({ status: 413, message: expect.stringContaining("1 MB") });
  expect(await plan(large.slice(0, 1_500_000))).toMatchObject({
    status: 400,
    message: expect.stringContaining("larger than 1 MB"),
  });
});

it("keeps characters that PostgreSQL cannot store out of the database", async () => {
  for (const yaml of ["version: 1\n\0\n", "v\0e\0r\0", "version: 1\n# \ud800"]) {
    const { status, data } = await plan(yaml);
    expect(status).toBe(200);
    expect(data.problems).toHaveLength(1);
    const stored = await story.rig.query<Outputs["plans"]["get"]>("plans.get", { id: data.id });
    expect(stored.data.problems).toEqual(data.problems);
  }
});

it("reports only the first refusals of a rule, and how many there are", async () => {
  const rules = Array.from({ length: 30 }, (_, at) => `r${at}: { ports: 80 }`).join(", ");
  const web = `{ vips: [10.0.0.9/24], hosts: { a: { id: 1, dedicatedIp: 10.0.0.1/24 } }, rules: { ${rules} } }`;
  const { refusals } = (await plan(`version: 1\nwlbs: { web: ${web} }`)).data.report;
  const last = refusals.at(-1);
  expect(last?.message).toBe("Only the first 100 of 435 refusals for this rule are shown");
  expect(refusals.filter(({ rule }) => rule === last?.rule)).toHaveLength(101);
});

it("paginates plans by count and size, with every plan on exactly one page", async () => {
  const list = async (input: object) =>
    (await story.rig.query<Outputs["plans"]["list"]>("plans.list", input)).data;
  const earlier = (await list({})).map(({ id }) => id);
  const large: string[] = [];
  for (let count = 0; count < 6; count++)
    large.unshift((await plan(`version: 1 # ${"x".repeat(900_000)}`)).data.id);
  const first = await list({ limit: 500 });
  expect(first.map(({ id }) => id)).toEqual(large.slice(0, 4));
  const seen = first.map(({ id }) => id);
  for (let page = first; page.length > 0; seen.push(...page.map(({ id }) => id)))
    page = await list({ limit: 3, before: seen.at(-1) });
  expect(seen).toEqual([...large, ...earlier]);
});

it("fails the remaining calls of a batch once its results are too large", async () => {
  const calls = Array.from({ length: 8 }, () => "plans.list");
  const input = encodeURIComponent(JSON.stringify({ ...calls.map(() => ({ json: {} })) }));
  const response = await fetch(`${story.rig.controller.url}/trpc/${calls.join()}?batch=1&input=${input}`, {
    headers: { authorization: `Bearer ${story.rig.token}` },
  });
  const answers = (await response.json()) as { error?: { json: { message: string } } }[];
  expect(answers.flatMap(({ error }) => error?.json.message ?? [])).toEqual(
    Array(3).fill(expect.stringContaining("results exceed 16 MB")),
  );
});

it("does not duplicate a long string through aliases or error messages", async () => {
  const long = "x".repeat(400_000);
  const aliased = await plan(`version: 1\na: [&s ${long}, ${"*s, ".repeat(20)}]`);
  expect(aliased.data.problems[0]?.message).toContain("expand to more than 10000 values");
  const quoted = await plan(`version: 1\n? ${long}\n: 1`);
  expect(JSON.stringify(quoted.data.problems).length).toBeLessThan(3_000);
});

it("sends no policy or query that is too large for an agent", async () => {
  await story.deployAll();
  const list = (length: number, entry: (at: number) => string) =>
    `{ ${Array.from({ length }, (_, at) => entry(at)).join(", ")} }`;
  const resources = (group: number) =>
    list(40, (at) => `r${at}: { type: genericService, unit: u${group}-${at} }`);
  const withGroups = (count: number) =>
    fleetYaml().replace(
      /groups:[^]*/,
      `groups: ${list(count, (at) => `g${at}: { resources: ${resources(at)} }`)}`,
    );
  expect((await plan(withGroups(62))).data.report.refusals).toContainEqual(
    expect.objectContaining({
      rule: "B-limit",
      message: expect.stringContaining("The policy of db-1 is too large"),
    }),
  );
  const question = { kind: "plan", planId: (await plan(withGroups(30))).data.id };
  const { refusals } = await story.rig.query("mscs.whatIf", { cluster: "data", from: "planned", question });
  expect(refusals).toMatchObject([{ rule: "B-limit" }]);
  expect(story.agent("db-1").closes).toEqual([]);
});
