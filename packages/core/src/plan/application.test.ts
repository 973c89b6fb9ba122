/** An application in a plan: refusals and changes. */
import { expect, test } from "vitest";
import { fieldErrors, render } from "../fleet/index.ts";
import { maskLiterals } from "../secrets/index.ts";
import { type Application, applicationFields } from "../wlbs/index.ts";
import { wlbsChanges } from "./changes/wlbs-changes.ts";
import { sampleIntent } from "./testing/sample.ts";
import { refusalsAfter } from "./testing/wlbs-change.ts";
import { compileWlbs } from "./wlbs-policy.ts";

const shop = (environment: Application["environment"]): Application => ({ units: ["shop"], environment });

test("a plan lists each variable that changes", () => {
  const web = Object.values(sampleIntent().wlbs)[0]!;
  const policy = (application: Application) => compileWlbs("web", { ...web, application });
  expect(
    wlbsChanges(policy(shop({ A: "1", B: "1", D: "1" })), policy(shop({ A: "2", C: "", D: "1" }))).map(
      render,
    ),
  ).toEqual([
    "variable A changes from 1 to 2",
    "variable B is removed",
    "variable C is set to ''",
    "the application restarts on one drained host at a time",
  ]);
});

test("a secret must be set, and a unit cannot be a worker too", () => {
  const refusals = refusalsAfter((web) => {
    web.application = shop({ KEY: `\${secret:key}` });
    web.workers = { jobs: { unit: "shop.timer", priorities: null, failback: false, stopTimeoutS: 5 } };
  });
  expect(refusals.map(({ rule }) => rule).sort()).toEqual(["B-secret", "B-worker"]);
});

test("a password that is written into the file is masked", () => {
  const application = shop({ SMTP_PASSWORD: "hunter22", URL: "postgresql://shop:hunter23@db/shop" });
  expect(JSON.stringify(maskLiterals({ application }))).not.toContain("hunter");
});

test("what systemd cannot pass on is refused", () => {
  const errors = (environment: object): number => fieldErrors(applicationFields[1], environment).length;
  expect([{ "A-B": "" }, { A: "\ufeff" }, { A: "\ufdd0" }, { a_1: "\"$'\\\n%😀" }].map(errors)).toEqual([
    1, 1, 1, 0,
  ]);
});
