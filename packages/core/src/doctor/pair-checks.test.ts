import { expect, it, onTestFinished } from "vitest";
import { defineMessages, render } from "../fleet/index.ts";
import { fault, type PairCheck } from "../mscs/checks/check.ts";
import type { CommandContext } from "../mscs/commands/context.ts";
import { checkLastCopy, checkTakeover } from "../mscs/commands/takeover-guard.ts";
import {
  explain,
  pairChecks,
  plannedState,
  protectionGaps,
  protectionOf,
  validatePair,
} from "../mscs/index.ts";
import { samplePair, sampleView } from "../mscs/testing/sample.ts";
import { passed } from "../mscs/validation/outcomes.ts";
import { rowsOf } from "../mscs/validation/rows.ts";
import { validationRisks } from "./sources.ts";

const say = defineMessages({
  "lacks-memory": (node: string) => ({ message: `${node} lacks memory`, fix: "Add some" }),
  "enough-memory": () => passed("Both do."),
  "too-hot": (node: string) => ({ message: `${node} is too hot`, fix: "Cool it" }),
});

it("one entry in the catalog reaches protection, what-if, validation and the doctor", () => {
  const catalog = pairChecks as PairCheck[];
  catalog.push({
    find: () => [
      { ...fault("memory", say("lacks-memory", "db-2")), node: "db-2", group: "sql", prevents: "start" },
    ],
    test: () => [rowsOf("inventory")("memory", "The nodes have enough memory", say("enough-memory"))],
  });
  onTestFinished(() => void catalog.pop());
  const [policy, text] = [samplePair(), "db-2 lacks memory. Add some"];

  const evidence = { view: sampleView(), witnessOnline: true, reports: [{ node: "db-1" }, { node: "db-2" }] };
  expect(protectionOf(protectionGaps(policy, evidence))).toMatchObject({
    isProtected: false,
    why: expect.arrayContaining([text]),
  });

  const { groups } = explain(
    { policy, state: plannedState(policy), event: { kind: "nodeLoss", node: "db-1" } },
    {
      hasQuorum: true,
      fenced: [],
      groups: [{ group: "sql", from: "db-1", to: "db-2", verdict: "moves", stopped: [], why: "" }],
      steps: [],
      warnings: [],
    },
  );
  expect(groups).toMatchObject([{ verdict: "stops", why: expect.stringContaining(text) }]);

  const tests = validatePair(policy, { nodes: [], witness: null }).filter(
    ({ id }) => id === "inventory.memory",
  );
  expect(tests).toMatchObject([{ result: "fail", found: "db-2 lacks memory.", cure: "Add some." }]);
  expect(validationRisks({ kind: "mscs", name: "data" }, tests)).toMatchObject([{ severity: "serious" }]);
});

it("one entry in the catalog refuses a move and a drain, and ends the protection", () => {
  const catalog = pairChecks as PairCheck[];
  catalog.push({ blocks: ({ node }) => ({ text: say("too-hot", node), outlook: "stuck" }) });
  onTestFinished(() => void catalog.pop());
  const [policy, view] = [samplePair(), sampleView()];
  const refusal = { message: expect.stringContaining("db-2 is too hot") };

  expect(render(checkTakeover(policy, view, { group: "sql", to: "db-2" })!)).toMatchObject(refusal);
  const order = { verb: "pause", mode: "drain", object: { kind: "node", name: "db-1" } };
  expect(render(checkLastCopy({ policy, view, order } as CommandContext)!)).toMatchObject(refusal);
  expect(protectionOf(protectionGaps(policy, { view, witnessOnline: true, reports: [] })).why).toContain(
    "db-2 cannot take over data/sql: db-2 is too hot. Cool it",
  );
});
