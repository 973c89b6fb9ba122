import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Session } from "./session.ts";

test("a session finds the local controller again after it has restarted on another port", () => {
  const data = mkdtempSync(join(tmpdir(), "bulkhead-session-"));
  onTestFinished(() => rmSync(data, { recursive: true }));
  const record = join(data, "controller.json");
  writeFileSync(join(data, "cli-token"), "token");
  writeFileSync(record, JSON.stringify({ localUrl: "http://127.0.0.1:1001" }));
  const session = new Session();
  session.configure({ data, json: false });
  expect(session.connection().url).toBe("http://127.0.0.1:1001");
  rmSync(record);
  expect(session.connection().url).toBe("http://127.0.0.1:1001");
  writeFileSync(record, JSON.stringify({ localUrl: "http://127.0.0.1:1002" }));
  expect(session.connection().url).toBe("http://127.0.0.1:1002");
});
