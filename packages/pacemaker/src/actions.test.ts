/** Pacemaker actions with tools that hang or fail. */
import type { Execution } from "@bulkhead/runtime/machine";
import { expect, it } from "vitest";
import { createActions } from "./actions.ts";

const well: Execution = { code: 0, stdout: "", stderr: "" };

function withTool(result: Execution) {
  const commands: string[] = [];
  const actions = createActions({
    run: (command, args) => {
      commands.push([command, ...args].join(" "));
      return Promise.resolve(command === "crm_resource" || args[0] === "--query" ? result : well);
    },
    cib: () => Promise.reject(new Error("not asked")),
    edit: () => Promise.resolve(),
  });
  return { actions, commands };
}

it("does not make a clear wait for a hung start", async () => {
  const { actions, commands } = withTool({ code: null, stdout: "", stderr: "" });
  await actions.clear(null);
  expect(commands).toEqual(["crm_resource --cleanup", "stonith_admin --cleanup --history *"]);
});

it("reports Pacemaker's error for a clear", async () => {
  const { actions } = withTool({ code: 105, stdout: "", stderr: "no such resource" });
  await expect(actions.clear("sql")).rejects.toThrow("no such resource");
});

it("clears one resource on one node, not its whole group", async () => {
  const { actions, commands } = withTool(well);
  await actions.clearOn("sql.ip", "db-1");
  expect(commands).toEqual(["crm_resource --cleanup --resource sql.ip --node db-1 --force"]);
});

it.each([
  [0, "", []],
  [
    124,
    "Pending actions:\n\tAction 26: queue.broker_monitor_5000\ton db-2\n\tAction 25: queue.broker_start_0\ton db-2\n",
    ["start of queue.broker on db-2"],
  ],
  [124, "Pending actions:\n\tAction 27: sql.ip_monitor_10000\ton db-1\n", ["start of the health checks"]],
])("lists Pacemaker's pending actions (%i, %j)", async (code, stdout, left) => {
  const { actions } = withTool({ code, stdout, stderr: "" });
  expect(await actions.pendingActions()).toEqual(left);
});

it("does not mistake an unreachable Pacemaker for an idle one", async () => {
  const { actions } = withTool({ code: 102, stdout: "", stderr: "Not connected" });
  await expect(actions.pendingActions()).rejects.toThrow("Not connected");
});

it.each([
  [78, "", ""],
  [105, "", ""],
  [0, 'name="n" host="db-1" value="(null)"', ""],
  [0, 'name="n" host="db-1" value="in "a.conf""', 'in "a.conf"'],
  [0, 'name="n" host="db-1" value="in \\"a.conf\\""', 'in "a.conf"'],
])("reads an attribute (%i, %j)", async (code, stdout, value) => {
  const { actions } = withTool({ code, stdout, stderr: "" });
  expect(await actions.reported("sql.db", "db-1", "risk")).toBe(value);
});

it.each([102, 1, null])("does not read a failed query as an absent attribute (%s)", async (code) => {
  const { actions } = withTool({ code, stdout: "", stderr: "not connected" });
  await expect(actions.reported("sql.db", "db-1", "risk")).rejects.toThrow("not connected");
  await expect(actions.isRequested("sql.db", "db-1")).rejects.toThrow("not connected");
  await expect(actions.detectColdStart()).rejects.toThrow("not connected");
});

it.each([false, true])(
  "sends a request before it counts as taken (taken at once: %s)",
  async (isTakenAtOnce) => {
    const attributes = new Map<string, string>();
    const underway: [name: string, value: string][] = [];
    const delivered: string[] = [];
    let queries = 0;
    const actions = createActions({
      run: async (_command, args) => {
        const name = args[args.indexOf("--name") + 1] ?? "";
        if (args.includes("--update")) underway.push([name, args.at(-1) ?? ""]);
        // Like Pacemaker, this applies updates in order, but some time after the call has returned.
        else if (++queries % 3 === 0)
          for (const [key, value] of underway.splice(0, 1)) {
            delivered.push(value);
            if (!(isTakenAtOnce && value === "check")) attributes.set(key, value);
          }
        return { ...well, stdout: ` value="${attributes.get(name) ?? "(null)"}"` };
      },
      cib: () => Promise.reject(new Error("not asked")),
      edit: () => Promise.resolve(),
    });
    await actions.request("sql.db", "db-1", "check");
    expect(delivered).toContain("check");
    expect(await actions.isRequested("sql.db", "db-1")).toBe(!isTakenAtOnce);
  },
);
