import { expect, it } from "vitest";
import { readStatusHeader } from "./released-reports.ts";
import { maskNumbers } from "./short-reports.ts";

const frame = (service: string, state: string, count: number) =>
  JSON.stringify({
    type: "status",
    at: 1_000 + count,
    status: { service, wlbs: { state, members: [{ jitterMs: count / 8 }] } },
  });

it("extracts a host's state and the report's timestamp", () => {
  expect(readStatusHeader(frame("wlbs", "converged", 8))).toEqual({
    sentAt: 1_008,
    standing: '"wlbs":{"state":"converged",',
  });
  expect(readStatusHeader(frame("mscs", "online", 1))).toBeNull();
  expect(readStatusHeader('{"type":"event","at":1}')).toBeNull();
  expect(readStatusHeader("")).toBeNull();
});

it("gives the same result for reports that differ only in numbers", () => {
  const words = (state: string, count: number) => maskNumbers(frame("wlbs", state, count));
  expect(words("converged", 9)).toBe(words("converged", 8));
  expect(words("draining", 8)).not.toBe(words("converged", 8));
});
