/**
 * Rewording a message must not change behavior, and a message can quote other people's text. So code decides on codes and data. Only
 * `packages/core/src/stored` reads the sentences that earlier releases stored.
 */
import { expect, it } from "vitest";
import { isTest, sourceFiles } from "./source.ts";

/** The fields that hold Bulkhead's sentences and labels. */
const field = String.raw`\b(?:message|cure|reason|why|fix|advice|healthText|said|detail|summary|cause|failure|lastFailure|lastError|warning|problem)`;
const words = String.raw`["\`][^"\`]*(?:[A-Z]| )`;
const searching = "includes|startsWith|endsWith|match|matchAll|search|indexOf";
/** A `ProgramOutput` becomes a string only to be shown. */
const opened = String.raw`\b(?:outputText|probeResult)\(`;

const matching = new RegExp(
  [
    String.raw`${field}\??\.(?:${searching})\(`,
    String.raw`\.(?:test|exec)\((?:\w+\.)*${field}(?: \?\? "")?\)`,
    String.raw`(?:${field}|\bword) [!=]== ${words}`,
    String.raw`${opened}[^)]*\)\.(?:${searching})\(|\.(?:test|exec)\(${opened}`,
  ].join("|"),
);

/** An `error` is a library's or the system's. */
const matchesIn = (text: string): string[] =>
  text.split("\n").filter((line) => matching.test(line.replaceAll(/\berror\.message/g, "")));

/** These read the messages of other programs, which have no codes for them. */
const readingOthers = [
  "agents/node/src/logs/routine-lines.ts",
  "apps/cli/src/connection-errors.ts",
  "apps/cli/src/request.ts",
  "apps/cli/src/suggestions.ts",
  "packages/core/src/mscs/live/instances.ts",
  "packages/db/src/refusals.ts",
  "packages/pacemaker/src/live/failure-log.ts",
  "packages/pacemaker/src/live/shared-reasons.ts",
  "packages/spec/src/explain.ts",
  "packages/spec/src/syntax-errors.ts",
];

const filesWith = (find: (text: string) => string[]): string[] =>
  sourceFiles()
    .filter(({ name }) => /^(packages|apps|agents)\//.test(name) && !isTest(name))
    .filter(({ name }) => !/^(packages\/(core\/src\/stored|testkit)|apps\/lab)\//.test(name))
    .filter(({ text }) => find(text).length > 0)
    .map(({ name }) => name);

it("no code matches on a message", () => expect(filesWith(matchesIn)).toEqual(readingOthers));

it.each([
  ['if (problem.message.includes("is down")) stop();', 1],
  ["const isFull = /too many/.test(view.why);", 1],
  ['nodes.filter(({ detail }) => detail === "load weight 0");', 1],
  ['nodeCondition(node).word === "Unassigned"', 1],
  ['outputText(result.text).startsWith("no")', 1],
  ["/full/.test(probeResult(healthText, rule))", 1],
  ['verdict.reason === "replayed"', 0],
  ['error.message.includes("btree_gist")', 0],
])("counts the matches in %s", (line, count) => expect(matchesIn(line)).toHaveLength(count));

/** Unlike `cause` and `reason`, these never hold a code. */
const prose = String.raw`\b(?:message|cure|fix|why|warning|sentence)\b`;

const handling = new RegExp(
  [
    String.raw`${prose} [!=]== [\w?.]*${prose}|\.text [!=]== text\b`,
    String.raw`\.(?:has|get|includes|indexOf|lastIndexOf)\([\w?.]*${prose}\)`,
    String.raw`JSON\.stringify\(\[[^\]]*${prose}`,
    String.raw`\}\.?\`\.includes\(`,
    String.raw`${prose}\??\.(?:replace|replaceAll|split)\(`,
  ].join("|"),
);

/** Dropping a final period and handling line breaks work with any wording. */
const handledIn = (text: string): string[] =>
  text
    .split("\n")
    .filter((line) => handling.test(line.replaceAll(/\??\.\w+\((?:\/\\\.\$\/|"\\n")[^)]*\)/g, "")));

const exceptions = {
  "shows or records the same words only once": [
    "agents/mscs/src/inspector/prerequisites/catalog.ts",
    "agents/mscs/src/operations/operation-store.ts",
    "apps/cli/src/commands/mscs/control.ts",
    "apps/cli/src/commands/mscs/format.ts",
    "apps/cli/src/commands/patch/follow.ts",
    "apps/cli/src/commands/status.ts",
    "apps/console/src/mscs/actions/forecast.tsx",
    "apps/controller/src/features/status/wlbs/findings.ts",
    "packages/runtime/src/health.ts",
  ],
  "adds an age, or removes Markdown": [
    "apps/controller/src/features/status/summary.ts",
    "packages/core/src/doctor/sources.ts",
  ],
  "cleans another program's text": [
    "apps/controller/src/features/nodes/log-lines.ts",
    "apps/controller/src/features/nodes/survey.ts",
    "apps/controller/src/features/services/server-log.ts",
    "packages/pacemaker/src/live/failure-log.ts",
    "packages/spec/src/document/fleet-document.ts",
  ],
  "omits a command that a button beside it runs": ["packages/core/src/fixes/with-actions.ts"],
  "compares serialized data": ["packages/core/src/mscs/history/history.ts"],
};

it("no other code compares, looks up or edits a message", () =>
  expect(filesWith(handledIn).sort()).toEqual(Object.values(exceptions).flat().sort()));

it.each([
  ["JSON.stringify([rule, objects, message])", 1],
  ["deployed.has(conflict.message)", 1],
  ["known.some((item) => item.text === text)", 1],
  [String.raw`message.replace(/\.$/, "").split(". ")`, 1],
  ["message.replace(new RegExp(mention), label)", 1],
  [String.raw`fix?.replace(/\.$/, "")`, 0],
  ["plannedCauses.includes(cause)", 0],
])("counts the comparisons and edits in %s", (line, count) => expect(handledIn(line)).toHaveLength(count));

/** A text under the key `cure`, or a variable or function with that word. */
const writesCure = /\bcure:\s*["'`]|\b(?:const|let) cure\b|\bcure[A-Z]|(?:\b|[a-z])Cure\b/;

it("code calls a fix `fix`, and leaves the published key `cure` to the constructors of its records", () =>
  expect(filesWith((text) => writesCure.exec(text) ?? [])).toEqual([
    "apps/controller/src/features/deployments/planning/make-plan.ts",
    "packages/core/src/secrets/literals.ts",
    "packages/db/src/refusals.ts",
  ]));
