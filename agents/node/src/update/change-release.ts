/**
 * Puts a release of the agent in the place of the one that runs, and goes back if the agent is not as well with it as before. Runs beside
 * the agent's service, as the program of the former release.
 */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import { basename, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { promisify } from "node:util";
import { errorText } from "@bulkhead/core/fleet";
import { type AgentRelease, releaseName } from "@bulkhead/protocol";
import type { AgentFacts } from "../agent.ts";
import type { NodePaths } from "../paths.ts";
import { guardBoot } from "./boot-guard.ts";
import { failedUpdates } from "./failed-updates.ts";

const execute = promisify(execFile);

/** What later releases go on telling in their status. */
export type Look = Pick<AgentFacts, "linked" | "linkProblem" | "service" | "appliedGeneration" | "problem">;

export interface ChangeOptions {
  release: AgentRelease;
  paths: Pick<NodePaths, "home" | "units" | "newRelease" | "failedUpdate">;
  /** Restarts the agent's service. */
  restart(): Promise<void>;
  /** Asks the agent; null = no answer. */
  look(): Promise<Look | null>;
  /** For tests; else `usualTimes`. */
  times?: Times;
}

interface Times {
  /** The new release has so long to answer, and so long to be well. */
  answerWithinMs: number;
  withinMs: number;
  /** So long it must have been well without a break. */
  steadyMs: number;
  everyMs: number;
}

const usualTimes: Times = { answerWithinMs: 30_000, withinMs: 120_000, steadyMs: 5_000, everyMs: 500 };

/** Gives the problem for which the former release runs again; null = the new one runs. */
export async function changeRelease(options: ChangeOptions): Promise<string | null> {
  const { release, paths, restart, look } = options;
  const name = releaseName(release);
  const link = join(paths.home, "agent");
  const former = readlinkSync(link);
  const fresh = join("releases", name);
  const failures = failedUpdates(paths.failedUpdate);
  try {
    await place(options, name);
  } catch (error) {
    const problem = `the new one cannot be installed (${errorText(error)})`;
    failures.write({ release: name, problem });
    return problem;
  }
  const before = await look();
  const endTrial = guardBoot(paths.units, { link, former });
  point(link, fresh);
  const problem = await restart().then(
    () => {
      // For the former release, if it is the one that runs after a power cut.
      failures.write({ release: name, problem: "the machine was restarted during the update" });
      return whyNotWell(options, before);
    },
    (error: unknown) => `its service does not start: ${errorText(error)}`,
  );
  // Somebody has run the install command meanwhile, and that counts.
  const isReplaced = readlinkSync(link) !== fresh;
  if (problem === null || isReplaced) {
    endTrial();
    failures.remove();
    if (!isReplaced) removeOthers(paths.home, [name, basename(former)]);
    return null;
  }
  failures.write({ release: name, problem });
  point(link, former);
  endTrial();
  await restart();
  rmSync(join(paths.home, "releases", name), { recursive: true, force: true });
  return problem;
}

/** Whole or not at all, and only what this machine's Node.js can run. */
async function place({ release, paths }: ChangeOptions, name: string): Promise<void> {
  const archive = readFileSync(paths.newRelease);
  if (createHash("sha256").update(archive).digest("hex") !== release.sha256)
    throw new Error(`${paths.newRelease} was changed`);
  const releases = join(paths.home, "releases");
  const folder = join(releases, name);
  if (!existsSync(folder)) {
    mkdirSync(releases, { recursive: true });
    const stage = mkdtempSync(join(releases, ".new-"));
    try {
      await execute("tar", ["-xzf", paths.newRelease, "-C", stage]);
      await execute(process.execPath, [join(stage, "agent.mjs"), "--version"], { timeout: 30_000 }).catch(
        () => {
          throw new Error("it does not run with the Node.js of this machine; run the install command there");
        },
      );
      // After a power cut the link could else lead to empty files.
      await execute("sync", readdirSync(stage, { recursive: true, encoding: "utf8" }), { cwd: stage });
      chmodSync(stage, 0o755);
      renameSync(stage, folder);
    } finally {
      rmSync(stage, { recursive: true, force: true });
    }
  }
  rmSync(paths.newRelease);
}

/** In one step, so that there is no moment without it. */
function point(link: string, target: string): void {
  rmSync(`${link}.new`, { force: true });
  symlinkSync(target, `${link}.new`);
  renameSync(`${link}.new`, link);
}

function removeOthers(home: string, kept: readonly string[]): void {
  for (const name of readdirSync(join(home, "releases")))
    if (!kept.includes(name)) rmSync(join(home, "releases", name), { recursive: true, force: true });
}

/** Null as soon as it has been as well as before for a while. */
async function whyNotWell(
  { look, times = usualTimes }: ChangeOptions,
  before: Look | null,
): Promise<string | null> {
  const { answerWithinMs, steadyMs, everyMs } = times;
  const startedMs = performance.now();
  let withinMs = answerWithinMs;
  let wellSinceMs: number | null = null;
  for (;;) {
    const now = await look();
    if (now !== null) withinMs = times.withinMs;
    const problem = problemOf(now, before);
    const nowMs = performance.now();
    wellSinceMs = problem === null ? (wellSinceMs ?? nowMs) : null;
    if (wellSinceMs !== null && nowMs - wellSinceMs >= steadyMs) return null;
    if (nowMs - startedMs >= withinMs)
      return `after ${withinMs / 1000} s ${problem ?? "it did not stay healthy for long enough"}`;
    await pause(everyMs);
  }
}

function problemOf(now: Look | null, before: Look | null): string | null {
  if (now === null) return "it did not answer";
  if (!now.linked) return `it had no link with the controller (${now.linkProblem ?? "no reason known"})`;
  if (before === null) return null;
  if (now.service !== before.service || now.appliedGeneration < before.appliedGeneration)
    return "it had not taken over the policy of the node";
  return now.problem && !before.problem ? `this node ${now.problem}` : null;
}
