import type { SecretView } from "@bulkhead/api";
import { secretReference } from "@bulkhead/core/secrets";
import { expect, it } from "vitest";
import {
  hasLiteral,
  pendingText,
  placesUsing,
  type SecretSlot,
  secretsFor,
  withSecret,
} from "./secret-text.ts";

const reference = secretReference("s");
const secret = (change: Partial<SecretView>): SecretView => ({
  name: "s",
  cluster: null,
  version: 2,
  setAt: 0,
  setBy: "ada",
  usedBy: [],
  ...change,
});

it.each<[SecretSlot, string, string]>([
  ["parameters", "", "password=@"],
  ["parameters", "ip=a\npassword = hunter2\nlanplus", "ip=a\npassword=@\nlanplus"],
  ["args", "--user\nada\n", "--user\nada\n@"],
  ["args", "--password\ntwo words\n-v", "--password\n@\n-v"],
  ["args", "--token=", "--token=@"],
  ["command", "/bin/app -v", "/bin/app -v @"],
  ["command", "/bin/app --password=app -v", "/bin/app --password=@ -v"],
  ["command", "/bin/app --password 'a $& b' -v", "/bin/app --password '@' -v"],
])("writes a reference into %s %j", (slot, text, expected) => {
  const written = withSecret(slot, text, { name: "s", parameter: "password" });
  expect(written).toBe(expected.replace("@", reference));
  expect(hasLiteral(slot, written)).toBe(false);
});

it("recognizes a password, but not the path of one", () => {
  expect(hasLiteral("parameters", "passwd=hunter2")).toBe(true);
  expect(hasLiteral("command", "mysql -phunter2")).toBe(true);
  expect(hasLiteral("parameters", "passwd_script=/root/print")).toBe(false);
});

it("finds the places that use a secret", () => {
  const file = {
    wlbs: { web: { rules: { http: { hooks: [{ args: [reference] }] }, admin: {} } } },
    mscs: {
      data: {
        fencing: { fallbacks: [{ nodes: { "db-1": { password: reference } } }] },
        groups: { sql: { resources: { app: { command: `app ${reference}` }, ip: {} } } },
      },
    },
  };
  expect(placesUsing(file, "data", "s")).toEqual(["fencing", "sql/app"]);
  expect(placesUsing(file, "web", "s")).toEqual(["http"]);
  expect(placesUsing(file, "data", "other")).toEqual([]);
});

it("prefers a cluster's own secret, and offers none of another cluster", () => {
  const own = secret({ cluster: "data" });
  const all = [own, secret({}), secret({ name: "t", cluster: "web" })];
  expect([...secretsFor(all, "Data").values()]).toEqual([own]);
});

it("names the clusters that still have an earlier value", () => {
  const current = { cluster: "web", version: 2 };
  expect(pendingText(secret({ usedBy: [current] }))).toBeNull();
  expect(pendingText(secret({ usedBy: [current, { cluster: "data", version: 1 }] }))).toBe(
    "The new value of s is not deployed to data yet",
  );
});
