/** Checks whether the lab can run, installs the packages that it needs, and starts it. */
import path from "node:path";
import { root } from "../bootstrap.mjs";
import { confirmPackages, installConfirmed } from "./apt.ts";
import { Child } from "./child.ts";
import type { Instance } from "./instance.ts";
import { throwIfInterrupted } from "./interrupt.ts";
import type { StartOptions } from "./options.ts";
import { compileCache, programFile } from "./product.ts";
import { attempt } from "./run.ts";
import { runtimeNode } from "./setup.ts";
import { printStep } from "./steps.ts";

/** The output of the lab's `check` command (`Preflight` in apps/lab). If the check itself fails, only `possible` and `why` are set. */
export interface LabCheck {
  possible: boolean;
  why?: string | null;
  tiers?: string[];
  limits?: string[];
  missingPackages?: string[];
  namespacesRefused?: string | null;
  backTierRefused?: string | null;
}

export interface LabStart {
  isUp: boolean;
  /** The `--pairs` that is running. */
  pairs?: string | undefined;
  problems: string[];
  /** Why the lab is not running. */
  why: string | null;
}

/** A line of the lab's standard output. */
interface LabEvent {
  ready?: boolean;
  pairs?: string;
  problems?: string[];
  step?: string;
  state?: string;
  ms?: number;
}

/** Installs missing packages where that is allowed, and returns what the lab can do afterwards. */
export async function prepareLab(options: { assumeYes: boolean }): Promise<LabCheck> {
  const install = await confirmLabPackages(options);
  return install();
}

/** The part of `prepareLab` that may prompt. Returns the rest, which can run beside other steps. Neither needs npm packages. */
export async function confirmLabPackages({
  assumeYes,
}: {
  assumeYes: boolean;
}): Promise<() => Promise<LabCheck>> {
  const check = await labCheck();
  throwIfInterrupted();
  const { missingPackages: packages = [] } = check;
  const request = { packages, purpose: "the lab", assumeYes };
  // Packages do not help if the kernel refuses namespaces.
  const isConfirmed = !check.namespacesRefused && packages.length > 0 && (await confirmPackages(request));
  return async () => (isConfirmed && (await installConfirmed(request)) ? labCheck() : check);
}

export async function labCheck(): Promise<LabCheck> {
  const { stdout, output } = await attempt(runtimeNode(), [programFile("check")], { cwd: root });
  try {
    return JSON.parse(stdout) as LabCheck;
  } catch {
    const lines = output.trim().split("\n");
    return {
      possible: false,
      why: `The preflight check failed: ${lines.find((line) => /^\w*Error/.test(line)) ?? lines.at(-1)}`,
    };
  }
}

/** A lab that fails to start is not fatal: `why` then has the reason. */
export async function startLab(options: StartOptions, instance: Instance): Promise<LabStart> {
  let last = "";
  const { promise: isReady, resolve: ready } = Promise.withResolvers<LabEvent>();
  const child = new Child({
    name: "lab",
    file: runtimeNode(),
    args: [programFile("lab"), "up", ...labOptions(options)],
    cwd: root,
    env: compileCache(options.data),
    logFile: path.join(options.data, "logs", "lab.log"),
    onLine(line) {
      const event = parseLine(line);
      if (event?.ready) ready(event);
      else if (event?.step) last = showStep(event);
    },
  });
  instance.adopt(child);
  const result = await Promise.race([isReady, child.exited.then(() => null)]);
  throwIfInterrupted();
  if (result !== null) return { isUp: true, pairs: result.pairs, problems: result.problems ?? [], why: null };
  const at = last === "" ? "" : ` at "${last}"`;
  const why = `It exited while starting${at}: ${child.tail(3)}\nFull log: ${child.logFile}`;
  return { isUp: false, problems: [], why };
}

function labOptions({ data, pairs, router, tokenMs }: StartOptions): string[] {
  const token = tokenMs === null ? [] : ["--token-ms", String(tokenMs)];
  const fleet = pairs === null ? [] : ["--pairs", pairs];
  return ["--data", data, ...fleet, "--lifeline", ...token, ...(router ? ["--router"] : [])];
}

function parseLine(line: string): LabEvent | null {
  try {
    return JSON.parse(line) as LabEvent | null;
  } catch {
    return null;
  }
}

function showStep({ step: title = "", state = "", ms = 0 }: LabEvent): string {
  const mark = { done: "✓", failed: "✗" }[state];
  if (mark) printStep(mark, ms, `Lab: ${title}`);
  return title;
}
