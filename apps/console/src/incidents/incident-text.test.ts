import { expect, test } from "vitest";
import { fromLast24Hours, problemRole, spanText } from "./incident-text.ts";

const began = new Date(2026, 11, 22, 23, 58, 5).getTime();
const place = { kind: "mscs" as const, name: "data", nodes: [] };

test("formats the time span, with the end date only if it differs", () => {
  expect(spanText({ beganAt: began, endedAt: began + 60_000 }, 0)).toBe(
    "Tue 22 Dec, 23:58:05 to 23:59:05 (open for 60 s)",
  );
  expect(spanText({ beganAt: began, endedAt: began + 360_000 }, 0)).toBe(
    "Tue 22 Dec, 23:58:05 to Wed 23 Dec, 00:04:05 (open for 6 min)",
  );
  expect(spanText({ beganAt: began, endedAt: null }, began + 5_000)).toBe(
    "since Tue 22 Dec, 23:58:05 (open for 5 s)",
  );
});

test("a resolved problem is shown as healthy", () => {
  expect(problemRole({ severity: "error", endedAt: 1 })).toBe("ok");
  expect(problemRole({ severity: "error", endedAt: null })).toBe("bad");
});

test("the last day includes open and recently resolved incidents", () => {
  const incident = (beganAt: number, endedAt: number | null) => ({
    id: `${beganAt}`,
    place,
    beganAt,
    endedAt,
    troubles: [],
  });
  const list = [incident(1, null), incident(2, 1_000), incident(3, 90_000_000)];
  expect(fromLast24Hours(list, 100_000_000).map(({ id }) => id)).toEqual(["1", "3"]);
});
