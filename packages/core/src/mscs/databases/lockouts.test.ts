import { expect, it } from "vitest";
import { type ClientSession, lockoutFindings, RecentClients } from "./lockouts.ts";

const from = (host: number): ClientSession => ({
  address: `192.0.2.${host}`,
  user: "app",
  database: "shop",
  hasTls: false,
  hasCertificate: false,
});
const planned = ["host all all 192.0.2.1/32 md5"];

function errorsOf(recent: ClientSession[], connected: ClientSession[], applied: string[] = []): boolean[] {
  const known = { connected, recent, passwords: { app: "scram" } as const, own: [] };
  return lockoutFindings({ planned, applied }, known).map(({ severity }) => severity === "error");
}

it("refuses to lock out a connected client, and warns about an earlier one", () => {
  expect(errorsOf([1, 2, 3].map(from), [1, 3].map(from))).toEqual([true, false]);
});

it("ignores a client that is already locked out, or whose user is gone", () => {
  expect(errorsOf([from(2)], [from(2)], ["host all all 192.0.2.9/32 md5"])).toEqual([]);
  expect(errorsOf([{ ...from(2), user: "constructor" }], [])).toEqual([]);
});

it("sums up the clients after the tenth, without losing an error", () => {
  const recent = Array.from({ length: 15 }, (_, index) => from(index + 2));
  expect(errorsOf(recent, [from(2)])).toEqual([...Array<boolean>(10).fill(false), true]);
});

it("forgets a client after a week", () => {
  const clients = new RecentClients();
  clients.add([from(1), from(2)], 0);
  clients.add([from(1)], 1);
  clients.add([], 7 * 86_400_000 + 1);
  expect(clients.sessions).toEqual([from(1)]);
});
