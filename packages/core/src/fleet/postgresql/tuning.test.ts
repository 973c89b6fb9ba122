import { expect, it } from "vitest";
import { proposeSettings } from "./tuning.ts";

const gb = 2 ** 30;
const machine = (memory: number, free: number, more: object = {}) => ({
  memoryBytes: memory * gb,
  freeBytes: free * gb,
  hasStatements: true,
  chosen: [],
  ...more,
});

it("fits the smaller machine", () => {
  expect(proposeSettings([machine(64, 40), machine(15.6, 900)])).toEqual({
    shared_buffers: "3840MB",
    effective_cache_size: "11GB",
    maintenance_work_mem: "448MB",
    max_wal_size: "2560MB",
    shared_preload_libraries: "pg_stat_statements",
    log_min_duration_statement: "1s",
    log_parameter_max_length: "0",
    log_lock_waits: "on",
  });
});

it("leaves a small machine its memory, and keeps the WAL within a small disk", () => {
  const settings = proposeSettings([machine(0.5, 0)]);
  expect(settings).toMatchObject({ effective_cache_size: "384MB", max_wal_size: "256MB" });
  expect(settings).not.toHaveProperty("shared_buffers");
});

it("overrides no choice on either node, and loads no library that one lacks", () => {
  const names = Object.keys(
    proposeSettings([
      machine(8, 40, { chosen: ["shared_buffers"] }),
      machine(8, 40, { hasStatements: false }),
    ]),
  );
  expect(names.filter((name) => name.startsWith("shared_"))).toEqual([]);
});
