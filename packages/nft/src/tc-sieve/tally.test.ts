import { expect, test } from "vitest";
import { Tally } from "./tally.ts";

const count = (packets: number) => ({ packets, bytes: 40 * packets });
const ofNft = (packets: Record<string, number>) =>
  new Map(Object.entries(packets).map(([name, n]) => [name, count(n)]));

test("what was dropped counts for the rule that had the place then, also across a new program", () => {
  const tally = new Tally();
  tally.take([count(0)], [["web"]]);
  tally.take([count(5)], []);
  tally.take([count(6)], [["mail"]]);
  tally.take([count(9)], [["mail"]]);
  tally.restart();
  tally.take([count(0)], [["mail"]]);
  tally.take([count(1)], [["mail"]]);
  expect(tally.addTo(ofNft({ web: 100, mail: 200 }))).toEqual(ofNft({ web: 106, mail: 204 }));
});

test("a counter that nft has started anew, or no longer has, loses the program's part too", () => {
  const tally = new Tally();
  tally.take([count(0)], [["web", "vip"]]);
  tally.take([count(50)], [["web", "vip"]]);
  expect(tally.addTo(ofNft({ web: 7, vip: 7 }))).toEqual(ofNft({ web: 57, vip: 57 }));
  expect(tally.addTo(ofNft({ web: 1 }))).toEqual(ofNft({ web: 1 }));
  expect(tally.addTo(ofNft({ web: 1, vip: 9 }))).toEqual(ofNft({ web: 1, vip: 9 }));
});
