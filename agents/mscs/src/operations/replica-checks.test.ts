/** The checks that run before a command stops a primary. */
import type { MscsResource } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair, sampleView } from "@bulkhead/core/mscs/testing/sample";
import { primary, replica, replicatedGroup } from "@bulkhead/core/mscs/testing/sample-replicas";
import { expect, it } from "vitest";
import type { PlanInput } from "./plan.ts";
import { restartChecks, takeoverChecks } from "./replica-checks.ts";

const resources = [
  { ...sampleCommon("ip"), type: "ipAddress" },
  { ...sampleCommon("db", ["ip"]), type: "replicatedPostgresql" },
  { ...sampleCommon("exporter", ["db"]), type: "genericService" },
] as MscsResource[];
const before = sampleView({ groups: [replicatedGroup(primary, replica)] });
const stopped = sampleView({ groups: [replicatedGroup(primary, { state: "offline" })] });

function pairWith(given: Record<string, string | Error> = {}, name = "sql") {
  const attributes = new Map<string, string | Error>(Object.entries(given));
  const actions: Partial<PlanInput["tools"]["actions"]> = {
    async request(_id, _node, verb) {
      if (given["request"] instanceof Error) throw given["request"];
      attributes.set("request", verb ?? "");
    },
    isRequested: async () => attributes.has("request"),
    reported(_id, _node, kind) {
      const value = attributes.get(kind) ?? "";
      return value instanceof Error ? Promise.reject(value) : Promise.resolve(value);
    },
  };
  const input = {
    tools: { policy: samplePair({ groups: [sampleGroup({ resources })] }), actions },
    command: { object: { kind: name === "sql" ? "group" : "resource", name } },
    before,
  } as PlanInput;
  const [move] = takeoverChecks(input, [{ group: "sql", to: "db-2" }]);
  return { attributes, input, move };
}

it("waits for a new check, and ignores the result of the previous one", async () => {
  const { attributes, move } = pairWith({ risk: "Replay is paused." });
  await move?.begin();
  expect(await move?.progress?.(before)).toMatchObject({ state: "waiting" });
  expect(await move?.progress?.(stopped)).toMatchObject({ state: "failed" });
  expect(await move?.hasNews?.()).toBe(false);
  attributes.clear();
  expect(await move?.hasNews?.()).toBe(true);
  expect(await move?.progress?.(before)).toMatchObject({ state: "done" });
});

it.each([
  ["risk", "done"],
  ["start-error", "failed"],
])("refuses a move for a %s, and the check for a restart is %s", async (kind, state) => {
  const { input, move } = pairWith({ [kind]: "The cause.", [`fix-${kind}`]: "The fix." });
  expect(await move?.progress?.(before)).toEqual({
    state: "failed",
    message: "Nothing was stopped, because sql/db on db-2 cannot take over. The cause. The fix",
    isFinal: true,
  });
  expect(await restartChecks(input)[0]?.progress?.(before)).toMatchObject({ state });
});

it("does not continue if Pacemaker cannot be asked", async () => {
  const error = new Error("not connected");
  await expect(pairWith({ request: error }).move?.begin()).rejects.toThrow(error);
  await expect(pairWith({ risk: error }).move?.progress?.(before)).rejects.toThrow(error);
});

it("checks neither the owner nor a stopped replica for a move", () => {
  const { input } = pairWith();
  expect(takeoverChecks(input, [{ group: "sql", to: "db-1" }])).toEqual([]);
  expect(takeoverChecks({ ...input, before: stopped }, [{ group: "sql", to: "db-2" }])).toEqual([]);
});

it.each([
  ["sql", 2],
  ["sql/db", 2],
  ["sql/ip", 2],
  ["sql/exporter", 0],
])("checks a restart of %s on %i nodes", (name, count) => {
  expect(restartChecks(pairWith({}, name).input)).toHaveLength(count);
});
