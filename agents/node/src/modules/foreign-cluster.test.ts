/** An unmanaged cluster is inspected only on a node without a policy, and never makes the inventory fail. */

import type { ForeignPair } from "@bulkhead/core/mscs";
import type { NodePolicy } from "@bulkhead/core/plan";
import type { InventoryReport } from "@bulkhead/protocol";
import { expect, it } from "vitest";
import type { ClusterInspector } from "./cluster-inspector.ts";
import { watchForeignCluster } from "./foreign-cluster.ts";

const inventory: InventoryReport = {
  machineId: "0".repeat(32),
  hostname: "alpha",
  agentVersion: "0.1.0",
  kernel: "6.1",
  addresses: [],
  servicesSeen: ["mscs"],
};
const pair = { cluster: "shop", nodes: [], witness: null } as unknown as ForeignPair;

interface Held {
  service: NodePolicy["service"];
  hasService?: boolean;
  /** The inspection's result, or the error that it fails with. */
  found?: ForeignPair | null | Error;
}

function watched({ service, hasService = service !== "none", found = pair }: Held) {
  const calls: string[] = [];
  const inspector: ClusterInspector = {
    readForeignPair() {
      calls.push("read");
      return found instanceof Error ? Promise.reject(found) : Promise.resolve(found);
    },
    answerQuery(verb) {
      calls.push(verb);
      return found instanceof Error ? Promise.reject(found) : Promise.resolve({ code: "ok", message: verb });
    },
    end() {
      calls.push("end");
      return Promise.resolve();
    },
  };
  return {
    ...watchForeignCluster({ service: () => service, hasService: () => hasService, inspector }),
    calls,
  };
}

it("reports the pair on a node without a service", async () => {
  expect(await watched({ service: "none" }).complete(inventory)).toEqual({ ...inventory, foreignPair: pair });
});

it("stops inspecting if no cluster is detected or the node has a service", async () => {
  for (const [service, servicesSeen] of [
    ["none", []],
    ["none", ["wlbs"]],
    ["wlbs", ["mscs"]],
    ["mscs", ["mscs"]],
  ] as const) {
    const looking = watched({ service });
    const report = { ...inventory, servicesSeen: [...servicesSeen] };
    expect(await looking.complete(report)).toBe(report);
    expect(looking.calls).toEqual(["end"]);
  }
});

it("keeps reporting the pair and answering queries while a policy fails to apply", async () => {
  const refusing = watched({ service: "mscs", hasService: false });
  expect(await refusing.answer("mscs.adoption", {})).toBeNull();
  expect(await refusing.complete(inventory)).toEqual({ ...inventory, foreignPair: pair });
  expect(await refusing.answer("mscs.adoption", {})).toMatchObject({ code: "ok" });
  const forming = watched({ service: "mscs", hasService: false, found: null });
  expect(await forming.complete(inventory)).toBe(inventory);
  expect(await forming.answer("mscs.adoption", {})).toBeNull();
});

it("does not terminate the thread during a query", async () => {
  const fresh = watched({ service: "none" });
  const report = { ...inventory, servicesSeen: [] };
  await Promise.all([fresh.answer("mscs.inspect", {}), fresh.complete(report)]);
  expect(fresh.calls).toEqual(["mscs.inspect"]);
  await fresh.complete(report);
  expect(fresh.calls).toEqual(["mscs.inspect", "end"]);
});

it("returns the inventory unchanged if the inspection fails", async () => {
  const broken = watched({ service: "none", found: new Error("no thread") });
  expect(await broken.complete(inventory)).toBe(inventory);
  expect(await broken.answer("mscs.adoption", {})).toEqual({ code: "failed", message: "no thread" });
});

it("answers queries on a node without a service, and leaves the rest to the service module", async () => {
  const stranger = watched({ service: "none" });
  expect(await stranger.answer("mscs.adoption", {})).toMatchObject({ code: "ok" });
  expect(await stranger.answer("mscs.whatIf", {})).toMatchObject({ code: "ok" });
  expect(await stranger.answer("mscs.inspect", {})).toMatchObject({ code: "ok" });
  expect(await stranger.answer("wlbs.query", {})).toBeNull();
  expect(await watched({ service: "wlbs" }).answer("mscs.adoption", {})).toBeNull();
});
