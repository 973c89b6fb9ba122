import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parseXml } from "../xml.ts";
import { cibFactsReader, readCibFacts } from "./facts.ts";

it("reads a series of CIBs as if it parsed each in full", () => {
  const [live = "", foreign = ""] = ["live-pair", "foreign"].map((name) =>
    readFileSync(new URL(`../testdata/${name}.cib.xml`, import.meta.url), "utf8"),
  );
  const texts = [
    live,
    live.replace(/num_updates="\d+"/, 'num_updates="999"'),
    foreign,
    '<cib epoch="1"/>',
    live,
  ];
  const facts = texts.map(cibFactsReader());
  expect(facts).toEqual(texts.map((text) => readCibFacts(parseXml(text, "cib"))));
  expect(facts[1]?.epoch).toMatch(/\.999$/);
});
