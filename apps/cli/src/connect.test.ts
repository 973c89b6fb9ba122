/** How the CLI finds its controller, and the errors when there is none. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { connect } from "./connect.ts";

let data = "";

beforeEach(() => {
  data = mkdtempSync(join(tmpdir(), "bulkhead-cli-"));
  writeFileSync(join(data, "cli-token"), "bha_mine\n");
});

afterEach(() => rmSync(data, { recursive: true, force: true }));

function connectWith(facts: object) {
  writeFileSync(join(data, "controller.json"), JSON.stringify(facts));
  return connect({ data, json: false });
}

it("connects to the controller's local URL, not its public one", () => {
  const facts = { port: 7700, localUrl: "http://192.0.2.10:7700", url: "https://bulkhead.example.org:8443" };
  expect(connectWith(facts)).toEqual({
    url: "http://192.0.2.10:7700",
    headers: { authorization: "Bearer bha_mine" },
    dataDir: data,
  });
});

it("explains what to do when no controller is running", () => {
  expect(() => connect({ data, json: false })).toThrow(/No controller is running in .*--data.*/);
});

it("requires a full URL for a remote controller", () => {
  const elsewhere = (url: string) => connect({ data, json: false, url, tokenFile: join(data, "cli-token") });
  expect(elsewhere("https://bulkhead.example.org/").url).toBe("https://bulkhead.example.org");
  expect(() => elsewhere("bulkhead.example.org")).toThrow("https://bulkhead.example.org");
  expect(() => elsewhere("127.0.0.1:7700")).toThrow("http://");
});
