/** The witness answers only with what is on its disk. */
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseTermRequest } from "@bulkhead/core/mscs/replication";
import { expect, it, onTestFinished } from "vitest";
import { openTermStore } from "./term-store.ts";

function witness() {
  const directory = mkdtempSync(join(tmpdir(), "bulkhead-terms-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "terms");
  const clock = { now: 0, monotonicMs: () => clock.now };
  let store = openTermStore(path, clock);
  const ask = (verb: "read" | "claim", term: string, { node = "db-1", pair = "data" } = {}) =>
    store(pair, { verb, resource: "sql.db", term, node }).split(" ");
  const restart = () => {
    store = openTermStore(path, clock);
  };
  return { path, clock, ask, restart, term: ask("read", "-")[1] ?? "" };
}

it("remembers the term and its winner across restarts", () => {
  const { ask, restart, term } = witness();
  restart();
  expect(ask("claim", term)[0]).toBe("won");
  restart();
  expect(ask("claim", term, { node: "db-2" })[0]).toBe("closed");
  expect(ask("claim", term)[0]).toBe("won");
});

it("keeps the pairs apart", () => {
  const { ask, term } = witness();
  expect(ask("claim", term, { pair: "other" })[0]).toBe("closed");
  expect(ask("read", term)).toEqual(["open", term]);
});

it("does not fall back to the previous copy of a corrupt file", () => {
  const { path, ask, restart, term } = witness();
  ask("claim", term);
  appendFileSync(path, "x");
  restart();
  expect(ask("claim", term, { node: "db-2" })[0]).toBe("closed");
});

it("stops answering while it cannot write, and grants nothing meanwhile", () => {
  const { path, clock, ask, term } = witness();
  mkdirSync(`${path}.new`);
  clock.now = 10_000;
  expect(() => ask("read", term)).toThrow("EISDIR");
  expect(() => ask("claim", term)).toThrow("EISDIR");
  rmSync(`${path}.new`, { recursive: true });
  expect(ask("claim", term, { node: "db-2" })[0]).toBe("won");
});

it("keeps the last reported WAL position, and shows it only to nodes that ask for it", () => {
  const { path, clock, term } = witness();
  const ask = (line: string) => openTermStore(path, clock)("data", parseTermRequest(line)!);
  const report = (wal: string) => ask(`read sql.db ${term} db-1 wal=${wal}`).split(" ")[2];
  expect(["-", "9000", "16384", "-", "8000"].map(report)).toEqual(["-", "9000", "9000", "9000", "8000"]);
  expect(ask(`read sql.db ${term} db-2`)).toBe(`open ${term}`);
  expect(ask(`claim sql.db ${term} db-2 wal=-`)).toMatch(/^won \w+ 8000$/);
});
