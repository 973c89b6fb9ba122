/** No change is lost: neither an earlier one in the draft, nor one that another user has deployed. */

import { readFleetData } from "@bulkhead/spec/document";
import { expect, test } from "vitest";
import { emptyDraft, rebase, upToDate, withChange, withoutLastChange, withPlan } from "./draft-changes.ts";

const yaml = `version: 1
wlbs:
  web:
    rules:
      http: { ports: 80 } # public
      admin: { ports: 8081 }
`;
const base = { yaml, planHash: "1" };
const withHttp = (more: string) => yaml.replace("ports: 80 }", `ports: 80, ${more} }`);
const draftOf = (text: string) => ({ ...emptyDraft(base), yaml: text, changes: ["First"] });
const deployed = (text: string) => ({ yaml: text, planHash: "2" });

test("a form that was opened before another change keeps that change", () => {
  const change = { before: yaml, after: withHttp("affinity: none"), summary: "Second" };
  const { draft, conflicts } = withChange(draftOf(withHttp("protocol: tcp")), change, 5);
  expect(conflicts).toEqual([]);
  expect(draft).toMatchObject({
    yaml: withHttp("protocol: tcp, affinity: none"),
    changes: ["First", "Second"],
    base,
    at: 5,
  });
});

test("a change that replaces an earlier one says so", () => {
  const change = { before: yaml, after: withHttp("protocol: udp"), summary: "Second" };
  const { draft } = withChange(draftOf(withHttp("protocol: tcp")), change, 5);
  expect(draft.changes[1]).toBe("Second (replaces an earlier change to wlbs.web.rules.http.protocol)");
});

test("the last change can be undone, unless that would undo a deployment too", () => {
  const first = draftOf(withHttp("protocol: tcp"));
  const { draft } = withChange(
    first,
    { before: yaml, after: withHttp("affinity: none"), summary: "Second" },
    0,
  );
  expect(withoutLastChange(upToDate(draft, base), 0)).toEqual(first);
  const merged = upToDate(draft, deployed(yaml.replace("8081", "8082")));
  expect(withoutLastChange(merged, 0)).toBe(merged);
});

test("two users' weights for different hosts are merged", () => {
  const theirs = deployed(withHttp("weights: { web-1: 10 }"));
  expect(upToDate(draftOf(withHttp("weights: { web-2: 20 }")), theirs)).toMatchObject({
    yaml: withHttp("weights: { web-1: 10, web-2: 20 }"),
    base: theirs,
  });
});

test("a conflict is named, and resolving it keeps the other changes of both users", () => {
  const mine = draftOf(withHttp("protocol: tcp, affinity: none"));
  const theirs = deployed(withHttp("protocol: udp").replace("8081", "8082"));
  expect(() => upToDate(mine, theirs)).toThrow("both changed wlbs.web.rules.http.protocol");
  for (const [winner, protocol] of [
    ["mine", "tcp"],
    ["theirs", "udp"],
  ] as const) {
    const { draft, conflicts } = rebase(mine, theirs, winner);
    expect(conflicts).toEqual([
      { path: ["wlbs", "web", "rules", "http", "protocol"], theirs: "udp", mine: "tcp" },
    ]);
    expect(draft.yaml).toBe(withHttp(`protocol: ${protocol}, affinity: none`).replace("8081", "8082"));
  }
});

test("changing what another user has removed is a conflict", () => {
  const { conflicts } = rebase(draftOf(withHttp("protocol: tcp")), deployed(yaml.replace(/ +http.*\n/, "")));
  expect(conflicts).toMatchObject([{ path: ["wlbs", "web", "rules", "http"], theirs: undefined }]);
});

test("two first deployments are merged", () => {
  const first = { yaml: "version: 1\nwlbs: {}\nmscs: {}\n", planHash: null };
  const withCluster = (name: string) => first.yaml.replace("wlbs: {}", `wlbs:\n  ${name}:\n    mode: direct`);
  const draft = upToDate({ ...emptyDraft(first), yaml: withCluster("web") }, deployed(withCluster("shop")));
  expect(readFleetData(draft.yaml)["wlbs"]).toEqual({ shop: { mode: "direct" }, web: { mode: "direct" } });
});

test("comments of both users survive, even on adjacent lines", () => {
  const theirs = deployed(yaml.replace("# public", "# for customers"));
  const { yaml: merged } = upToDate(draftOf(yaml.replace("8081 }", "8082 } # moved")), theirs);
  for (const text of ["# for customers", "# moved", "8082"]) expect(merged).toContain(text);
});

test("an unapplied plan joins the draft without undoing a newer deployment", () => {
  const newer = deployed(yaml.replace("8081", "8082"));
  const plan = draftOf(withHttp("affinity: none"));
  expect(withPlan(draftOf(withHttp("protocol: tcp")), plan, newer)).toMatchObject({
    yaml: withHttp("protocol: tcp, affinity: none").replace("8081", "8082"),
    base: newer,
  });
});

test("a plan that conflicts or is invalid keeps its base, and never overwrites a draft", () => {
  const newer = deployed(withHttp("protocol: udp"));
  for (const plan of [draftOf(withHttp("protocol: tcp")), draftOf("wlbs: [")]) {
    expect(withPlan(null, plan, newer)).toBe(plan);
    expect(() => withPlan(draftOf(`${yaml}# mine`), plan, newer)).toThrow("Apply or discard your draft");
  }
});
