import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { nodePaths } from "../base/paths.ts";
import { type AgentHealth, changeRelease } from "./change-release.ts";
import { lastFailure } from "./failed-updates.ts";

const healthy: AgentHealth = {
  linked: true,
  linkProblem: null,
  service: "wlbs",
  appliedGeneration: 3,
  problem: null,
};
let root: string;
let paths: ReturnType<typeof nodePaths>;
/** The release that was active at each service start. */
let starts: string[];
/** The rollback unit that a reboot would have run at each service start. */
let guards: string[];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "bulkhead-change-"));
  paths = nodePaths(root);
  starts = [];
  guards = [];
  mkdirSync(join(paths.home, "releases/0.0.9-old"), { recursive: true });
  mkdirSync(join(paths.home, "releases/0.1.0-former"));
  symlinkSync("releases/0.1.0-former", join(paths.home, "agent"));
  mkdirSync(join(root, "var/lib/bulkhead"), { recursive: true });
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

/** `program` is the new release's agent.mjs, and `after` is the agent's status once it runs. */
async function change(after: AgentHealth | null, program = "process.exit(0)", meanwhile = () => {}) {
  writeFileSync(join(root, "agent.mjs"), program);
  execFileSync("tar", ["-czf", paths.newRelease, "-C", root, "agent.mjs"]);
  const sha256 = createHash("sha256").update(readFileSync(paths.newRelease)).digest("hex");
  const problem = await changeRelease({
    release: { version: "0.2.0", sha256 },
    paths,
    restart: async () => {
      starts.push(readlinkSync(join(paths.home, "agent")));
      guards.push(...wanted().map((unit) => readFileSync(join(paths.units, unit), "utf8")));
    },
    readHealth: async () => {
      if (starts.length === 0) return healthy;
      meanwhile();
      return after;
    },
    times: { answerWithinMs: 30, withinMs: 60, steadyMs: 20, everyMs: 5 },
  });
  return { problem, name: `0.2.0-${sha256.slice(0, 12)}` };
}

const wanted = () => readdirSync(join(paths.units, "multi-user.target.wants"));
const releases = () => readdirSync(join(paths.home, "releases")).sort();

it("runs the new release and keeps the previous one", async () => {
  const { problem, name } = await change(healthy);
  expect(problem).toBeNull();
  expect(starts).toEqual([`releases/${name}`]);
  expect(releases()).toEqual(["0.1.0-former", name]);
  expect(lastFailure(paths.failedUpdate, "0.1.0-former")).toBeNull();
});

it("rolls back if the machine loses power before the new release is confirmed healthy", async () => {
  const { name } = await change(healthy);
  const [, command = ""] = /^ExecStart=\/bin\/sh -c "(.+)"$/m.exec(guards[0] ?? "") ?? [];
  expect([wanted(), readlinkSync(join(paths.home, "agent"))]).toEqual([[], `releases/${name}`]);
  execFileSync("/bin/sh", ["-c", command]);
  expect(readlinkSync(join(paths.home, "agent"))).toBe("releases/0.1.0-former");
});

it.each([
  ["does not respond", null, "did not respond"],
  [
    "is not connected",
    { ...healthy, linked: false, linkProblem: "refused" },
    "not connected to the controller (refused)",
  ],
  ["lost its policy", { ...healthy, appliedGeneration: 0 }, "policy"],
  ["is unhealthy", { ...healthy, problem: "is converging" }, "this node is converging"],
])("rolls back if the agent %s", async (_, after, words) => {
  const { problem, name } = await change(after);
  expect(problem).toMatch(words);
  expect(starts).toEqual([`releases/${name}`, "releases/0.1.0-former"]);
  expect(releases()).not.toContain(name);
  expect(lastFailure(paths.failedUpdate, "0.1.0-former")).toEqual({ release: name, problem });
  expect(lastFailure(paths.failedUpdate, name)).toBeNull();
});

it("keeps a release that the install command installed in the meantime", async () => {
  const replace = () => {
    rmSync(join(paths.home, "agent"));
    symlinkSync("releases/0.0.9-old", join(paths.home, "agent"));
  };
  expect((await change(null, "process.exit(0)", replace)).problem).toBeNull();
  expect([starts.length, releases()]).toEqual([1, expect.arrayContaining(["0.0.9-old"])]);
});

it("does not stop the agent for a release that cannot run on this machine", async () => {
  const { problem } = await change(healthy, "throw new Error('Node.js is too old')");
  expect(problem).toMatch("does not run on this machine's Node.js");
  expect(starts).toEqual([]);
  expect(releases()).toEqual(["0.0.9-old", "0.1.0-former"]);
});
