/** How database URLs are read. `psql.test.ts` compares real connections with those of psql. */
import { expect, it } from "vitest";
import { readSettings, withUser } from "./settings.ts";

const serversOf = (url: string) => readSettings(url).servers.map(({ host, port }) => `${host} ${port}`);

it("reads lists of hosts in every notation", () => {
  expect(serversOf("postgresql://a:1,[::1]:2,c/db")).toEqual(["a 1", "::1 2", "c 5432"]);
  expect(serversOf("postgres:///db?host=a,b&port=7")).toEqual(["a 7", "b 7"]);
  expect(serversOf("postgres://%2Frun%2Fpg:7/db")).toEqual(["/run/pg 7"]);
});

it("keeps the database and special characters when the user changes", () => {
  const settings = readSettings(withUser("postgres://ada:a?b@a,b", "app", "x+y &=@/%20"));
  expect(settings).toMatchObject({ user: "app", database: "ada", parameters: { password: "x+y &=@/%20" } });
});

it("accepts what earlier releases accepted", () => {
  const { parameters } = readSettings(
    "postgres://u:100%@x@h/db?sslmode=no-verify&schema=public&uselibpqcompat=true",
  );
  expect(parameters).toMatchObject({ password: "100%@x", sslmode: "require" });
});

it.each([
  ["mysql://h/db", "does not start with postgresql://"],
  ["postgres://[::1/db", "IPv6"],
  ["postgres://h:x/db", "a port is not a number"],
  ["postgres:///db?host=a,b,c&port=1,2", "differ in length"],
  ["postgres://h/db?sslmod=require", "the parameter sslmod is not supported"],
  ["postgres://h/db?sslmode=on", "sslmode must be one of disable, allow"],
  ["postgres://h/db?gssencmode=require", "gssencmode must be one of"],
  ["postgres://h/db?sslrootcert=system&sslmode=require", "requires sslmode=verify-full"],
])("refuses %s", (url, why) => {
  expect(() => readSettings(url)).toThrow(why);
});
