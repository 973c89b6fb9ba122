/** No deployment is undone unnoticed: outdated files are detected, changes can be merged, and any revision can be restored. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { present } from "@bulkhead/core/fleet";
import { beforeAll, expect, it } from "vitest";
import { commandLine, terminal } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { startStory } from "../../testing/story.ts";

type Plan = Outputs["plans"]["create"];

const story = startStory();
const bulkhead = commandLine(story);
const atTerminal = terminal(story);

const first = `# our fleet\n${fleetYaml()}`;
const theirs = first.replace("heartbeat: fast", "heartbeat: fast\n    partition: majority");
const mine = first.replace("affinity: none", "affinity: single");
const both = theirs.replace("affinity: none", "affinity: single");

const current = async () => (await story.rig.query<Outputs["intent"]["current"]>("intent.current")).data;
const plan = async (input: object) => (await story.rig.mutate<Plan>("plans.create", input)).data;

let begun = "";
let begunId = "";
beforeAll(async () => {
  await story.deployAll();
  await story.rig.deploy(first);
  begun = (await current()).planHash ?? "";
  const deployed = (await story.rig.query<Outputs["deployments"]["list"]>("deployments.list", {})).data;
  begunId = present(
    deployed.find(({ planHash }) => planHash === begun),
    "the deployment",
  ).id.slice(0, 8);
  await story.rig.deploy(theirs);
}, 60_000);

it("reports what an outdated file would undo, and offers a merged file", async () => {
  const { takesBack, report } = await plan({ yaml: mine });
  expect(takesBack).toMatchObject({ places: ["wlbs.web.partition"], conflicts: [], merged: both });
  expect(report.refusals[0]).toMatchObject({ rule: "B-takes-back", severity: "warn" });
  expect(
    (await plan({ yaml: theirs.replace("affinity: none", "affinity: single") })).takesBack,
  ).toBeUndefined();
});

it("reports no undone changes if the plan is refused", async () => {
  const { report } = await plan({ yaml: mine.replace("10.77.0.50", "10.77.0.100") });
  expect(report.refusals.map(({ rule }) => rule)).not.toContain("B-takes-back");
});

it("uses the editor's base revision to detect conflicting changes to the same field", async () => {
  const majorityToo = first.replace("heartbeat: fast", "heartbeat: nlb\n    partition: serve");
  expect((await plan({ yaml: majorityToo, base: begun })).takesBack).toMatchObject({
    places: ["wlbs.web.partition"],
  });
  const slow = first.replace("heartbeat: fast", "heartbeat: nlb");
  await story.rig.deploy(theirs.replace("heartbeat: fast", "heartbeat: default"));
  const { takesBack } = await plan({ yaml: slow, base: begun });
  expect(takesBack).toMatchObject({
    merged: null,
    conflicts: expect.arrayContaining(["wlbs.web.heartbeat.periodMs"]),
  });
  const refused = await bulkhead(["apply", "-f", "-", "--merge", "--base", begunId], slow);
  expect(refused).toMatchObject({
    code: 1,
    err: expect.stringContaining("Your changes conflict with those by local CLI"),
  });
  await story.rig.deploy(theirs);
});

it("apply --merge keeps both changes", async () => {
  const ended = await bulkhead(["apply", "-f", "-", "--merge", "--no-wait"], mine);
  expect(ended).toMatchObject({ code: 0 });
  expect((await current()).yaml).toBe(both);
});

it("restore redeploys a revision with the usual checks", async () => {
  const { out } = await bulkhead(["history"]);
  expect(out).toContain(begunId);
  expect(await bulkhead(["restore", begunId, "--no-wait"])).toMatchObject({ code: 0 });
  expect((await current()).yaml).toBe(first);
  const unknown = await bulkhead(["restore", "000000000000"]);
  expect(unknown).toMatchObject({
    code: 1,
    err: expect.stringContaining("Deployment 000000000000 not found"),
  });
});

it("needs a confirmation, with or without a terminal, before undoing another user's deployment", async () => {
  const { data } = await story.rig.mutate<Outputs["tokens"]["create"]>("tokens.create", { name: "anna" });
  const tokenFile = join(story.rig.dataDir, "anna");
  await writeFile(tokenFile, data.token);
  await bulkhead(["apply", "-f", "-", "--no-wait", "--yes", "--token-file", tokenFile], theirs);
  const file = join(story.rig.dataDir, "mine.yaml");
  await writeFile(file, mine);
  const { code, out } = await atTerminal(["apply", "-f", file], "no\n");
  expect({ code, out }).toEqual({
    code: 1,
    out: expect.stringMatching(/Type yes to undo what .*anna deployed:/),
  });
  expect(await bulkhead(["apply", "-f", file])).toMatchObject({
    code: 1,
    err: expect.stringMatching(/undoes what .*anna deployed[^]*--merge[^]*--yes/),
  });
  expect((await current()).yaml).toBe(theirs);
});

it("a file that follows a fresh export undoes nothing unawares, but an older one still does", async () => {
  const [older, edited] = ["older.yaml", "edited.yaml"].map((name) => join(story.rig.dataDir, name)) as [
    string,
    string,
  ];
  const warnings = async (file: string) =>
    (await bulkhead(["plan", "-f", file])).out.match(/would undo what/g) ?? [];
  await writeFile(older, first);
  const exported = await bulkhead(["export"]);
  expect(exported.out).toBe(theirs.trimEnd());
  await writeFile(edited, first);
  expect([await warnings(edited), await warnings(older)]).toEqual([[], ["would undo what"]]);
  await story.rig.deploy(both);
  expect(await warnings(edited)).toEqual(["would undo what"]);
});
