import { expect, it } from "vitest";
import {
  type ClientSession,
  hostLockouts,
  lockoutFindings,
  missingLines,
  RecentClients,
} from "./lockouts.ts";

const from = (host: number): ClientSession => ({
  address: `192.0.2.${host}`,
  user: "app",
  database: "shop",
  hasTls: false,
  hasCertificate: false,
});
const planned = ["host all all 192.0.2.1/32 md5"];

const passwords = { app: "scram" } as const;
const login = { user: "app", database: "shop" };

function errorsOf(recent: ClientSession[], connected: ClientSession[], applied: string[] = []): string[] {
  return lockoutFindings({ planned, applied }, { connected, recent, owners: [], passwords, own: [] })
    .filter(({ severity }) => severity === "error")
    .map(({ message }) => message);
}

it("refuses to lock out a client, whether it is connected or idle", () => {
  expect(errorsOf([1, 2, 3].map(from), [1, 3].map(from))).toEqual([
    expect.stringContaining("is connected to shop from 192.0.2.3"),
    expect.stringContaining("was recently connected to shop from 192.0.2.2"),
  ]);
});

it("ignores a client that is already locked out, or whose user is gone", () => {
  expect(errorsOf([from(2)], [from(2)], ["host all all 192.0.2.9/32 md5"])).toEqual([]);
  expect(errorsOf([{ ...from(2), user: "constructor" }], [])).toEqual([]);
});

it("sums up the clients after the tenth", () => {
  const recent = Array.from({ length: 15 }, (_, index) => from(index + 2));
  expect(errorsOf(recent, [from(2)]).slice(10)).toEqual(["5 more clients could not log in again."]);
});

it.each([
  ["host other other all md5", 1],
  ["host shop app 192.0.2.0/24 md5", 0],
  ["host shop app samehost md5", 0],
  ["host shop app all reject", 0],
])("needs a line for an owner that was never seen: %s", (line, count) => {
  const known = { connected: [], recent: [], owners: [login], passwords, own: [] };
  expect(lockoutFindings({ planned: [line], applied: [] }, known)).toHaveLength(count);
});

it("refuses to lock out a host of the application, unless another of its logins still works", () => {
  const hosts = [1, 2].map((n) => ({
    address: `192.0.2.${n}`,
    logins: [login, { user: "b", database: "b" }],
  }));
  expect(hostLockouts({ planned, applied: [] }, hosts, [])).toMatchObject([
    {
      severity: "error",
      message: expect.stringContaining("The application at 192.0.2.2"),
      fix: expect.stringContaining("host shop app 192.0.2.2/32"),
    },
  ]);
  expect(hostLockouts({ planned: ["host b b all md5"], applied: [] }, hosts, [])).toEqual([]);
  expect(hostLockouts({ planned, applied: planned }, hosts, [])).toEqual([]);
});

it("forgets a client after a week", () => {
  const clients = new RecentClients();
  clients.add([from(1), from(2)], 0);
  clients.add([from(1)], 1);
  clients.add([], 7 * 86_400_000 + 1);
  expect(clients.sessions).toEqual([from(1)]);
});

it.each([
  [["host all all samenet scram-sha-256"], ["host shop app 198.51.100.1/32 scram-sha-256"]],
  [
    ["host all all ::1/128 ident", "host all all 198.51.100.0/24 md5"],
    ["host shop app samenet scram-sha-256"],
  ],
  [["host all all all md5"], []],
  [["host all +staff all ldap"], []],
])("offers the lines that web hosts lack in %j", (lines, missing) => {
  const hosts = {
    addresses: ["192.0.2.1", "192.0.2.2", "198.51.100.1"],
    own: [{ address: "192.0.2.11", prefixLength: 24 }],
  };
  expect(missingLines(lines, login, hosts)).toEqual(missing);
});
