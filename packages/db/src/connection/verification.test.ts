import { expect, it } from "vitest";
import { serverVerification } from "./verification.ts";

const root = `sslrootcert=${encodeURIComponent(import.meta.filename)}`;

it.each([
  ["127.0.0.1/db", "local"],
  ["localhost,pg.invalid/db", "host"],
  ["localhost,pg.invalid/db?sslmode=prefer", "nothing"],
  ["pg.invalid/db?sslmode=require&sslrootcert=/nonexistent", "nothing"],
  [`pg.invalid/db?sslmode=prefer&${root}`, "nothing"],
  [`pg.invalid/db?sslmode=require&${root}`, "authority"],
  ["pg.invalid/db?sslmode=verify-full", "host"],
])("%s verifies: %s", (rest, verifies) => {
  expect(serverVerification(`postgresql://u@${rest}`).verifies).toBe(verifies);
});
