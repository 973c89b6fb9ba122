import { describe, expect, it } from "vitest";
import { render } from "../fleet/index.ts";
import { maskLiterals, secretReference, secretsUsedBy, withoutLiteralsOf } from "../secrets/index.ts";
import { checkSecrets } from "./checks/secret-checks.ts";
import {
  deployedPlan,
  edited,
  inventoryWith,
  pairEdit,
  replan,
  verdicts,
  webEdit,
} from "./testing/redeploy.ts";
import { sampleIntent } from "./testing/sample.ts";
import type { Intent, Inventory } from "./types.ts";

const withFencing = (parameters: object): Intent =>
  edited(sampleIntent(), [
    '"fence_lab","parameters":{}',
    `"fence_lab","parameters":${JSON.stringify(parameters)}`,
  ]);

describe("a new value of a secret", () => {
  const intent = withFencing({ password: secretReference("ipmi") });
  const offering = (id: string): Inventory => ({ ...inventoryWith(), secrets: [{ cluster: "data", id }] });
  const deployed = deployedPlan(intent, offering("ipmi@1"));

  it.each<[string, typeof intent, object, string]>([
    ["the unchanged file", intent, {}, "ipmi@2"],
    ["--only for its pair", intent, { only: ["DATA"] }, "ipmi@2"],
    ["a change to its pair", edited(intent, pairEdit), {}, "ipmi@2"],
    ["a change to another cluster", edited(intent, webEdit), {}, "ipmi@1"],
    ["the removal of another cluster", { ...intent, wlbs: {} }, {}, "ipmi@1"],
    ["--only for another cluster", intent, { only: ["web"] }, "ipmi@1"],
    ["an undo", edited(intent, pairEdit), { only: ["data"], keepsSecrets: true }, "ipmi@1"],
  ])("with %s", (_, ...[wanted, more, id]) => {
    const report = replan(deployed, wanted, { ...more, inventory: offering("ipmi@2") });
    expect(secretsUsedBy(report.plan?.policies)).toEqual([id]);
    expect(verdicts(report)).toEqual(["warn B-secret-version"]);
    expect(report.refusals[0]?.message).toContain(
      id === "ipmi@1" ? "keeps the deployed one" : "changes the value",
    );
  });
});

it("names a probe's send, which has no position, when its secret is not set", () => {
  const intent = sampleIntent();
  const [rule] = Object.values(intent.wlbs).flatMap(({ rules }) => Object.values(rules));
  Object.assign(rule ?? {}, {
    probe: { tcp: { send: `AUTH ${secretReference("redis")}`, expect: "+OK" } },
  });
  expect(checkSecrets(intent, inventoryWith({})).map((one) => render(one).message)).toEqual([
    expect.stringMatching(/^Field send of the probe of rule /),
  ]);
});

describe("a masked value", () => {
  it.each([
    { pwd: "Invented-1" },
    { url: "https://ada:Invented-1@pdu/" },
    { login: "mysql -pInvented-1 db" },
  ])("is refused, unless it is deployed: %o", (parameters) => {
    const deployed = deployedPlan(withFencing(parameters));
    const exported = maskLiterals(withFencing(parameters));
    expect(verdicts(replan(deployed, exported))).toEqual(["error B-secret"]);
    expect(verdicts(replan(deployed, exported, { parent: null }))).toEqual(["error B-secret"]);
    expect(verdicts(replan(maskLiterals(deployed), exported))).toEqual(["warn B-secret"]);
  });

  it("is refused where the file repeated the password", () => {
    const intent = withFencing({ pwd: "Invented-1", extra: "-x Invented-1" });
    const halfFixed = edited(withoutLiteralsOf(intent, intent), ['"pwd":"********"', '"pwd":"Invented-1"']);
    expect(verdicts(replan(deployedPlan(intent), halfFixed))).toContain("error B-secret");
  });

  it("is not confused with other asterisks", () => {
    expect(verdicts(replan(deployedPlan(), withFencing({ prompt: "******** PDU ********" })))).toEqual([]);
  });
});
