/**
 * Switches the agent to a new release, and rolls back if it is less healthy than before. Runs outside the agent's
 * service, using the code of the previous release.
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
import type { AgentFacts } from "../base/local-protocol.ts";
import type { NodePaths } from "../base/paths.ts";
import { installBootRollback } from "./boot-rollback.ts";
import { failedUpdates } from "./failed-updates.ts";

const execute = promisify(execFile);

/** The status fields that all later releases must keep reporting. */
export type AgentHealth = Pick<
  AgentFacts,
  "linked" | "linkProblem" | "service" | "appliedGeneration" | "problem"
>;

export interface ChangeOptions {
  release: AgentRelease;
  paths: Pick<NodePaths, "home" | "units" | "newRelease" | "failedUpdate">;
  /** Restarts the agent's service. */
  restart(): Promise<void>;
  /** Queries the agent; returns null if it does not respond. */
  readHealth(): Promise<AgentHealth | null>;
  /** Test override for the default timing. */
  times?: Times;
}

interface Times {
  /** How long the new release has to respond, and to become healthy. */
  answerWithinMs: number;
  withinMs: number;
  /** How long it must stay healthy without interruption. */
  steadyMs: number;
  everyMs: number;
}

const defaultTimes: Times = { answerWithinMs: 30_000, withinMs: 120_000, steadyMs: 5_000, everyMs: 500 };

/** Returns the reason for a rollback, or null if the new release is running. */
export async function changeRelease(options: ChangeOptions): Promise<string | null> {
  const { release, paths, restart, readHealth } = options;
  const name = releaseName(release);
  const link = join(paths.home, "agent");
  const previous = readlinkSync(link);
  const fresh = join("releases", name);
  const failures = failedUpdates(paths.failedUpdate);
  try {
    await unpackRelease(options, name);
  } catch (error) {
    const problem = `the new release cannot be installed (${errorText(error)})`;
    failures.write({ release: name, problem });
    return problem;
  }
  const before = await readHealth();
  const endTrial = installBootRollback(paths.units, { link, previous });
  replaceSymlink(link, fresh);
  const problem = await restart().then(
    () => {
      // Written in advance, for the previous release to report if it is restored after a power failure.
      failures.write({ release: name, problem: "the machine rebooted during the update" });
      return waitUntilHealthy(options, before);
    },
    (error: unknown) => `its service failed to start: ${errorText(error)}`,
  );
  // If an admin ran the install command in the meantime, that installation wins.
  const isReplaced = readlinkSync(link) !== fresh;
  if (problem === null || isReplaced) {
    endTrial();
    failures.remove();
    if (!isReplaced) removeOthers(paths.home, [name, basename(previous)]);
    return null;
  }
  failures.write({ release: name, problem });
  replaceSymlink(link, previous);
  endTrial();
  await restart();
  rmSync(join(paths.home, "releases", name), { recursive: true, force: true });
  return problem;
}

/** Unpacks the release atomically, and only if this machine's Node.js can run it. */
async function unpackRelease({ release, paths }: ChangeOptions, name: string): Promise<void> {
  const archive = readFileSync(paths.newRelease);
  if (createHash("sha256").update(archive).digest("hex") !== release.sha256)
    throw new Error(`${paths.newRelease} was modified`);
  const releases = join(paths.home, "releases");
  const folder = join(releases, name);
  if (!existsSync(folder)) {
    mkdirSync(releases, { recursive: true });
    const stage = mkdtempSync(join(releases, ".new-"));
    try {
      await execute("tar", ["-xzf", paths.newRelease, "-C", stage]);
      await execute(process.execPath, [join(stage, "agent.mjs"), "--version"], { timeout: 30_000 }).catch(
        () => {
          throw new Error("it does not run on this machine's Node.js; run the install command on the node");
        },
      );
      // Otherwise the symlink could point to empty files after a power failure.
      await execute("sync", readdirSync(stage, { recursive: true, encoding: "utf8" }), { cwd: stage });
      chmodSync(stage, 0o755);
      renameSync(stage, folder);
    } finally {
      rmSync(stage, { recursive: true, force: true });
    }
  }
  rmSync(paths.newRelease);
}

/** Replaces the symlink atomically. */
function replaceSymlink(link: string, target: string): void {
  rmSync(`${link}.new`, { force: true });
  symlinkSync(target, `${link}.new`);
  renameSync(`${link}.new`, link);
}

function removeOthers(home: string, kept: readonly string[]): void {
  for (const name of readdirSync(join(home, "releases")))
    if (!kept.includes(name)) rmSync(join(home, "releases", name), { recursive: true, force: true });
}

/** Returns null once the agent has been as healthy as before for a while, or the problem after a timeout. */
async function waitUntilHealthy(
  { readHealth, times = defaultTimes }: ChangeOptions,
  before: AgentHealth | null,
): Promise<string | null> {
  const { answerWithinMs, steadyMs, everyMs } = times;
  const startedMs = performance.now();
  let withinMs = answerWithinMs;
  let healthySinceMs: number | null = null;
  for (;;) {
    const now = await readHealth();
    if (now !== null) withinMs = times.withinMs;
    const problem = problemOf(now, before);
    const nowMs = performance.now();
    healthySinceMs = problem === null ? (healthySinceMs ?? nowMs) : null;
    if (healthySinceMs !== null && nowMs - healthySinceMs >= steadyMs) return null;
    if (nowMs - startedMs >= withinMs)
      return `after ${withinMs / 1000} s ${problem ?? "it did not stay healthy for long enough"}`;
    await pause(everyMs);
  }
}

function problemOf(now: AgentHealth | null, before: AgentHealth | null): string | null {
  if (now === null) return "it did not respond";
  if (!now.linked) return `it was not connected to the controller (${now.linkProblem ?? "reason unknown"})`;
  if (before === null) return null;
  if (now.service !== before.service || now.appliedGeneration < before.appliedGeneration)
    return "it had not applied the node's policy";
  return now.problem && !before.problem ? `this node ${now.problem}` : null;
}
