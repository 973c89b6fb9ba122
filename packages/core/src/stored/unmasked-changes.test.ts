import { expect, it } from "vitest";
import { secretReference as ref } from "../secrets/index.ts";
import { maskChange } from "./unmasked-changes.ts";

it.each([
  "group sql: parameters of db change from passwd Invented, user a to user a",
  "group sql: parameters of db change from none to a b, test_passwd x, Invented to y",
  "group sql: command line of app changes from /bin/app --password Invented to /bin/app",
  "value of fence parameter pwd for db-1 changes from Invented to none",
  "http: probe changes from script /bin/check --token Invented every 1 s to none",
])("masks the secret in: %s", (line) => expect(maskChange(line)).toMatch(/ changes? from \*+ to \*+$/));

it.each([
  "token timeout changes from 1000 ms to 2000 ms",
  "group sql: parameters of db change from user a to user b",
  `group sql: parameters of db change from passwd ${ref("db@1")} to passwd ${ref("db@2")}`,
  `value of fence parameter password changes from ${ref("a@1")} to ${ref("a@2")}`,
])("finds no secret in: %s", (line) => expect(maskChange(line)).toBe(line));
