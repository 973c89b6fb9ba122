import { expect, it } from "vitest";
import { type RedisAnswer, redisLink, redisOutage } from "./redis.ts";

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
