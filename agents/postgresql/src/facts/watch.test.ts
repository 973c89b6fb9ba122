/** PostgreSQL resources about which a node has no facts. */
import type { MscsResource } from "@bulkhead/core/mscs";
import { sampleCommon, sampleGroup, samplePair } from "@bulkhead/core/mscs/testing/sample";
import { type Execute, systemClock } from "@bulkhead/runtime";
import { expect, it, onTestFinished, vi } from "vitest";
import { createPostgresWatch } from "./watch.ts";

it("names a directory that the sandbox hides, unless its group never runs on this node", async () => {
  vi.stubEnv("SYSTEMD_EXEC_PID", `${process.pid}`);
  const run: Execute = async (_, args) => ({
    code: 0,
    stdout: args.join().includes("readlink") ? "/home/sql\n/usr/bin\n" : "",
    stderr: "",
  });
  const watch = createPostgresWatch({ clock: systemClock, node: "db-1" }, run);
  onTestFinished(() => {
    watch.watch(null);
    vi.unstubAllEnvs();
  });
  const groups = ["db-1", "db-2"].map((node) => {
    const db = { ...sampleCommon("db"), type: "postgresql", dataDir: "/srv/link", possibleOwners: [node] };
    return sampleGroup({ name: `on-${node}`, resources: [db as MscsResource] });
  });
  watch.watch(samplePair({ groups }));
  await expect
    .poll(() => watch.status().facts, { timeout: 30_000 })
    .toEqual({ postgres: [], hiddenPostgres: [{ group: "on-db-1", resource: "db", path: "/home/sql" }] });
});
