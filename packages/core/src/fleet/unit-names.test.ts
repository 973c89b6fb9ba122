import { expect, it } from "vitest";
import { isServerUnit } from "./unit-names.ts";

it.each(["nginx", "php8.2-fpm", "app@blue.service", "cups.socket"])("a port rule may name %s", (unit) =>
  expect(isServerUnit(unit)).toBe(true),
);

it.each([
  "",
  "--all",
  "nginx*",
  "a b",
  "app@.service",
  "system.slice",
  "reboot.target",
  "systemd-reboot",
  "pacemaker",
  "bulkhead-agent",
])("a port rule may not name %j", (unit) => expect(isServerUnit(unit)).toBe(false));
