import { expect, it } from "vitest";
import { findLostCharacter } from "./lost-characters.ts";

it.each([
  ["a\nl\ufffduft", 2, 2],
  ["# gr\ufffd\ufffder\n\ufffd: ok # gr\ufffd\ufffder", 2, 1],
  ["a: 'x # \ufffd'", 1, 9],
  ["a: x#\ufffd", 1, 6],
  ["\ud800", 1, 1],
  ["v\0e\0", 1, 2],
])("finds the lost character in %j", (text, line, column) => {
  expect(findLostCharacter(text)).toMatchObject({ line, column });
});

it("accepts replacement characters in comments, which stored fleet files can have", () => {
  expect(findLostCharacter('version: 1 # f\ufffdr\nwlbs: { "a#": 1 } # "B\ufffdro" 🙂')).toBeNull();
});
