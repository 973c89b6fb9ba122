import { expect, it } from "vitest";
import { type RedisAnswer, redisLink, redisMemoryOutage, redisOutage } from "./redis.ts";

it.each<[RedisAnswer, boolean]>([
  [{ reply: "+OK\r\n+PONG\r\n+OK\r\n" }, false],
  [{ reply: "-ERR AUTH <password> called without any password configured\r\n+PONG\r\n" }, false],
  [{ reply: "-WRONGPASS invalid username-password pair\r\n-NOAUTH Authentication required.\r\n" }, false],
  [{ failure: "other" }, false],
  [{ failure: "refused" }, true],
  [{ failure: "timeout" }, true],
  [{ reply: "-DENIED Redis is running in protected mode\r\n" }, true],
  [{ reply: "+OK\r\n-MISCONF Redis is configured to save RDB snapshots\r\n" }, true],
  [{ reply: "-ERR max number of clients reached\r\n" }, true],
])("judges %j as an outage: %s", (answer, isOutage) => {
  expect(redisOutage(answer, "10.77.0.60") !== null).toBe(isOutage);
});

it.each<[RedisAnswer, string]>([
  [{ reply: "role:slave\r\nmaster_link_status:up\r\n" }, "asynchronous"],
  [{ reply: "master_link_status:down\r\nmaster_sync_in_progress:1\r\n" }, "copying"],
  [{ reply: "master_link_status:down\r\nmaster_sync_in_progress:0\r\n" }, "disconnected"],
  [{ failure: "timeout" }, "disconnected"],
])("reads the link from %j", (answer, link) => {
  expect(redisLink(answer)).toBe(link);
});

it.each([
  [{}, true],
  [{ used_memory: 3_000_000 }, false],
  [{ maxmemory: 0 }, false],
  [{ maxmemory_policy: "allkeys-lru" }, false],
  [{ mem_not_counted_for_evict: 100_000 }, false],
])("judges a server at its memory limit, with %j, as refusing writes: %s", (change, isOutage) => {
  const fields = {
    used_memory: 3_163_216,
    maxmemory: 3_145_728,
    maxmemory_policy: "noeviction",
    mem_not_counted_for_evict: 0,
    ...change,
  };
  const reply = Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join("");
  expect(redisMemoryOutage({ reply }) !== null).toBe(isOutage);
});
