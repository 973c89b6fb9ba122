/** Plans that remove something, applied at a terminal, from a script, and from a team's partial fleet file. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { commandLine, terminal } from "../../testing/command-line.ts";
import { fleetYaml } from "../../testing/fleet-file.ts";
import type { Outputs } from "../../testing/rig.ts";
import { startStory } from "../../testing/story.ts";

const story = startStory();
const bulkhead = commandLine(story);
const atTerminal = terminal(story);
const onlyWeb = fleetYaml({ webHosts: ["web-1", "web-2"] }).split("mscs:")[0] ?? "";
const guarded = fleetYaml().replace("  data:\n", "  data:\n    protected: true\n");

let file = "";
beforeAll(async () => {
  await story.deployAll();
  file = join(story.rig.dataDir, "web.yaml");
  await writeFile(file, onlyWeb);
}, 60_000);

const inForce = async () => (await story.rig.query<Outputs["intent"]["current"]>("intent.current")).data.yaml;

it("lists removals before the other changes", async () => {
  const { code, out } = await bulkhead(["plan", "-f", file]);
  expect(code).toBe(0);
  expect(out.split("\n").slice(0, 3)).toEqual([
    "This plan removes pair data and host web-3 of web:",
    "  pair data is not in this file: its group data/sql stops on db-1 and db-2",
    "  host web-3 leaves WLBS cluster web: its connections are closed",
  ]);
});

it("asks for confirmation at a terminal, naming the removals, and accepts only yes", async () => {
  const { code, out } = await atTerminal(["apply", "-f", file], "y\n");
  expect(out).toContain("Type yes to remove pair data and host web-3 of web:");
  expect(out).toContain("Nothing was applied.");
  expect(code).toBe(1);
  expect(await inForce()).toBe(fleetYaml());
});

it.each([[[]], [["--json"]]])("refuses a script's removal without --yes, with %j", async (flags) => {
  const { code, out, err } = await bulkhead(["apply", "-f", file, ...flags]);
  expect(out + err).toContain(
    "Nothing was applied, because the plan removes pair data and host web-3 of web.",
  );
  expect(out + err).toContain("--yes");
  expect(code).toBe(1);
  expect(await inForce()).toBe(fleetYaml());
});

it("leaves other clusters unchanged with --only", async () => {
  const ended = await bulkhead(["apply", "-f", file, "--only", "web", "--no-wait", "--yes"]);
  expect(ended).toMatchObject({
    code: 0,
    err: expect.stringContaining("This plan removes host web-3 of web:"),
  });
  expect(await inForce()).toBe(fleetYaml({ webHosts: ["web-1", "web-2"] }));
  const { code, out } = await bulkhead(["plan", "-f", file, "--only", "shop"]);
  expect({ code, out }).toEqual({
    code: 1,
    out: expect.stringContaining("The file has no cluster or pair shop"),
  });
});

it("refuses to remove protected objects, even with --yes, and needs --yes to end that protection", async () => {
  expect(await bulkhead(["apply", "-f", "-", "--no-wait"], guarded)).toMatchObject({ code: 0, err: "" });
  const refused = await bulkhead(["apply", "-f", file, "--yes"]);
  expect(refused).toMatchObject({ code: 1, out: expect.stringContaining("Pair data is protected") });
  expect(await bulkhead(["apply", "-f", "-", "--no-wait"], fleetYaml())).toMatchObject({
    code: 1,
    err: expect.stringContaining('removes "protected" from data'),
  });
  expect((await bulkhead(["apply", "-f", "-", "--no-wait", "--yes"], fleetYaml())).code).toBe(0);
  const ended = await bulkhead(["apply", "-f", file, "--no-wait", "--yes"]);
  expect(ended).toMatchObject({ code: 0, err: expect.stringContaining("This plan removes pair data") });
  expect(await inForce()).toBe(onlyWeb);
  const [applied] = await story.auditOf("deployment.apply");
  expect(applied?.detail).toMatchObject({ ends: ["pair data", "host web-3 of web"] });
});
