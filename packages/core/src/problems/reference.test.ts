/** Generates docs/reference/problems.md from the registry: `npx vitest run --update=all packages/core/src/problems`. */
import { expect, it } from "vitest";
import { controllerCodes } from "./codes/controller.ts";
import type { CodeEntries, CodeEntry } from "./codes/entry.ts";
import { findingCodes } from "./codes/findings.ts";
import { hostCodes } from "./codes/hosts.ts";
import { internalCodes } from "./codes/internal.ts";
import { nodeCodes, wallCodes } from "./codes/nodes.ts";
import { pairCodes } from "./codes/pairs.ts";
import { riskCodes } from "./codes/risks.ts";
import { serviceCodes } from "./codes/services.ts";
import { incidentDelayMs, plannedWorkMs, problemCodes } from "./registry.ts";

const sections: [title: string, codes: CodeEntries][] = [
  ["Services", serviceCodes],
  ["WLBS hosts and port rules", hostCodes],
  ["Reported by WLBS hosts", findingCodes],
  ["Pairs", pairCodes],
  ["Nodes", nodeCodes],
  ["The wall", wallCodes],
  ["Controller, audit log and contact points", controllerCodes],
  ["Internal errors", internalCodes],
  ["Risks, listed only by bulkhead doctor", riskCodes],
];

const severityLabels = { error: "Error", warn: "Warning", note: "Note" };
const incidentTexts = {
  immediately: "",
  delayed: ` Opens an incident after ${incidentDelayMs / 1_000} s.`,
  overdue: ` Opens an incident after ${plannedWorkMs / 60_000} minutes.`,
  never: " Opens no incident.",
};

function entryLines([code, entry]: [string, CodeEntry]): string[] {
  const { title, severity, impact, causes, fix, incident = "immediately" } = entry;
  return [
    `### ${code}`,
    "",
    `**${title}.** ${severityLabels[severity]}.${incidentTexts[incident]}`,
    "",
    `- **Effect on clients:** ${impact}`,
    `- **Usual causes:** ${causes}`,
    `- **Fix:** ${fix}`,
    "",
  ];
}

const introduction = `# Problem codes

A problem is something that is wrong now. The controller keeps one list of problems. The console, \`bulkhead problems\`, incidents
and notifications all read it, and the API returns it as \`problems\` in \`fleet.snapshot\`. This page is generated from
\`packages/core/src/problems/codes\`.

| severity | meaning |
|---|---|
| \`error\` | Clients are affected, or data is at risk. |
| \`warn\` | Redundancy is lost, something needs attention, or its state is unknown. |
| \`note\` | An admin asked for this state, or it is temporary. Notes alert nobody and are not counted in the metric. |

Errors and warnings open an incident immediately, unless their entry says otherwise. They open none if a maintenance window covers them, or if
they are a side effect of a deployment in progress.

| field | meaning |
|---|---|
| \`code\` | One of the codes below. Later versions may add codes. |
| \`severity\` | \`error\`, \`warn\` or \`note\`. |
| \`place\` | \`kind\` (\`wlbs\`, \`mscs\`, \`node\`, \`wall\`, \`audit\` or \`controller\`) and \`name\`. |
| \`key\` | An opaque string that identifies the problem within its place. |
| \`subject\` | The affected node, port rule, group or network; null for the whole place. |
| \`concerns\` | If present, the node that a problem of a whole pair is about. |
| \`rootCause\` | If present, the \`key\` of the problem of the same place that explains this one. |
| \`nodes\` | The nodes that have or report the problem. |
| \`message\`, \`fix\` | Text for people. The wording may change between versions, and \`fix\` may be null. |
| \`evidence\` | Supporting observations, one per line. |
| \`since\` | When the problem began, or when the controller first saw it, in epoch milliseconds. |
| \`isPlanned\` | Present if a maintenance window covers the problem. |
`;

it("docs/reference/problems.md lists every code", async () => {
  const lines = sections.flatMap(([title, codes]) => [
    `## ${title}`,
    "",
    ...Object.entries(codes).flatMap(entryLines),
  ]);
  await expect([introduction, ...lines].join("\n")).toMatchFileSnapshot(
    "../../../../docs/reference/problems.md",
  );
});

it("each code is in exactly one section", () => {
  expect(sections.flatMap(([, codes]) => Object.keys(codes))).toEqual(Object.keys(problemCodes));
});
