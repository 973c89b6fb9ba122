import { expect, it } from "vitest";
import { attributeExchange, noNeeds } from "./needs.ts";

const needs = { ...noNeeds, libraries: ["postgis"] };

function pair() {
  const attrd = { values: new Map<string, string>(), failing: "", calls: 0 };
  const exchangeOf = (node: string) =>
    attributeExchange(
      async (_program, args) => {
        attrd.calls += 1;
        if (args.includes(attrd.failing)) return { code: 102, stdout: "", stderr: "" };
        if (args.includes("--update")) attrd.values.set(node, args.at(-1)!);
        const stdout = [...attrd.values.values()].map((value) => `value="${value}"`).join("\n");
        return { code: 0, stdout, stderr: "" };
      },
      { node, id: "sql.db" },
      () => "unchanged",
    );
  return { attrd, primary: exchangeOf("db-1"), standby: exchangeOf("db-2") };
}

it("repeats an answer while Pacemaker logs nothing", async () => {
  const { attrd, primary, standby } = pair();
  await primary(needs);
  await primary(needs);
  expect(await standby(null)).toEqual(needs);
  attrd.calls = 0;
  await primary(needs);
  expect(await standby(null)).toEqual(needs);
  expect(attrd.calls).toBe(0);
});

it.each(["--query", "--update"])("asks again after %s has failed", async (failing) => {
  const { attrd, primary, standby } = pair();
  attrd.failing = failing;
  await primary(needs);
  if (failing === "--query") expect(await standby(null)).toBeNull();
  attrd.failing = "";
  await primary(needs);
  expect(await standby(null)).toEqual(needs);
});
