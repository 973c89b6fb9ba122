/** An ID works in every form in which Bulkhead prints it. */
import { expect, it } from "vitest";
import type { Api } from "./connect.ts";
import { findJob, findPlanId, findRevision, idPrefix } from "./ids.ts";

const rows = [
  { id: "5e2b004b-0000-4000-8000-000000000000", hash: "aa11bb22cc33dd44" },
  { id: "5e2f9999-0000-4000-8000-000000000000", hash: "bb22" },
].map((row) => ({ ...row, planHash: row.hash }));
const list = { list: { query: async () => rows } };
const api = { jobs: list, plans: list, deployments: list } as unknown as Api;
const id = rows[0]?.id;

it.each(["5e2b004b", "5E2B", "5e2b004b…"])("finds %s", async (text) => {
  const prefix = idPrefix(text);
  expect([
    (await findJob(api, prefix)).id,
    (await findRevision(api, prefix)).id,
    await findPlanId(api, prefix),
  ]).toEqual([id, id, id]);
});

it("finds a plan by its hash", async () => {
  expect(await findPlanId(api, "aa11bb22cc33")).toBe(id);
});

it.each([findJob, findRevision, findPlanId])("%o refuses an ambiguous prefix", async (find) => {
  await expect(find(api, "5e2")).rejects.toThrow("Enter more of the ID");
});
