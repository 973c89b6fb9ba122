import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ReportShortener, readShortReport } from "./short-reports.ts";

const frame = (at: number, rest: object, epoch = 1) =>
  JSON.stringify({ type: "status", at, status: { service: "wlbs", wlbs: { epoch, members: [], ...rest } } });

it("sends only the numbers that differ from the last full report, and any other change in full", () => {
  const agent = new ReportShortener();
  const isWhole = (text: string) => agent.shorten(text) === text;
  expect(isWhole(frame(1, { open: 5 }))).toBe(true);
  expect(isWhole('{"type":"event"}')).toBe(true);
  expect(agent.shorten(frame(2, { open: 70 }))).toBe(
    '{"type":"changes","at":2,"positions":[1,4],"values":[2,70]}',
  );
  expect(isWhole(frame(3, { open: 70 }, 2))).toBe(true);
  expect(isWhole(frame(4, { open: null }, 2))).toBe(true);
  expect(isWhole('{"type":"status","at":5,"status":{"service":"none"}}')).toBe(true);
  expect(isWhole(frame(6, { open: null }, 2))).toBe(true);
});

it("lets the controller reconstruct every report exactly", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "0", "7", ".", "$", "é"), maxLength: 2 });
  const rest = fc.record({ text, list: fc.array(fc.oneof(fc.nat(), fc.double()), { maxLength: 1 }) });
  let shortened = 0;
  await fc.assert(
    fc.property(fc.array(rest, { minLength: 50 }), (rests) => {
      const agent = new ReportShortener();
      let whole = "";
      for (const [at, one] of rests.entries()) {
        const sent = agent.shorten(frame(at, one));
        const short = readShortReport(sent);
        if (short) shortened += 1;
        else whole = sent;
        expect(short?.expand(whole) ?? whole).toBe(frame(at, one));
      }
    }),
  );
  expect(shortened).toBeGreaterThan(50);
});

it("sends a report with a new stamp in full", () => {
  const agent = new ReportShortener();
  for (const generation of [1, 2]) {
    const text = JSON.stringify({ ...JSON.parse(frame(1, {})), stamp: { generation } });
    expect(agent.shorten(text)).toBe(text);
  }
});

it.each([",", ',"at":-1,"positions":[],"values":[]}', ',"at":1,"positions":[],"values":null}'])(
  "refuses a short report that ends in %s",
  (rest) => expect(readShortReport(`{"type":"changes"${rest}`)).toBeNull(),
);

it("doesn't throw if the full report is malformed", () => {
  expect(readShortReport('{"type":"changes","at":1,"positions":[],"values":[]}')?.expand("{")).toBe("");
});
