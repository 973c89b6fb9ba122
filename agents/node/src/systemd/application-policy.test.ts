import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AppliedPolicy } from "@bulkhead/runtime";
import * as fc from "fast-check";
import { afterEach, beforeEach, expect, it } from "vitest";
import { readSettings } from "../base/application-settings.ts";
import { type NodePaths, nodePaths } from "../base/paths.ts";
import { environmentText } from "./application-files.ts";
import { applyApplication } from "./application-policy.ts";

let paths: NodePaths;
let calls: string[];
let state: string;

beforeEach(() => {
  paths = nodePaths(mkdtempSync(join(tmpdir(), "bulkhead-application-")));
  [calls, state] = [[], "active"];
});
afterEach(() => rmSync(paths.root, { recursive: true }));

async function systemctl(...args: string[]): Promise<string> {
  if (args[0] !== "show") calls.push(args.join(" "));
  return args.includes("--property=ActiveState") ? `${state}\n` : "";
}

function apply(wlbs: object | null, isJoining = false): Promise<void> {
  const policy = wlbs ? { service: "wlbs", wlbs } : { service: "none" };
  const applied = { policy, secrets: { named: { "key@1": 'a"$b' } } } as unknown as AppliedPolicy;
  return applyApplication(applied, { paths, systemctl, isJoining });
}

const shop = (environment: object): object => ({ application: { units: ["shop.service"], environment } });
const variables = (): string[] => readFileSync(paths.applicationEnvironment, "utf8").split("\n").slice(1, -1);

it("touches nothing without an application", async () => {
  await apply({ workers: [{ unit: "jobs.service" }] });
  await apply(null);
  expect([calls, readdirSync(paths.root)]).toEqual([[], []]);
});

it("gives the units and the workers a file that only root can read", async () => {
  await apply({ ...shop({ KEY: `x\${secret:key@1}` }), workers: [{ unit: "mail.timer" }] });
  expect(variables()).toEqual([String.raw`KEY="xa\"\$b"`]);
  for (const file of [paths.applicationEnvironment, paths.wantedSettings, paths.activeSettings])
    expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(readdirSync(paths.units).sort()).toEqual(["mail.service.d", "shop.service.d"]);
  expect(readFileSync(join(paths.units, "shop.service.d/90-bulkhead-application.conf"), "utf8")).toContain(
    `[Service]\nEnvironmentFile=${paths.applicationEnvironment}\n`,
  );
  expect([calls, readSettings(paths.activeSettings)?.id]).toEqual([["daemon-reload"], "pending"]);
});

it("keeps the earlier settings until the host's restart", async () => {
  await apply(shop({ A: "1" }));
  await apply(shop({ A: "2" }));
  expect([variables(), readSettings(paths.wantedSettings)?.environment]).toEqual([['A="1"'], { A: "2" }]);
  await apply({});
  expect([variables(), existsSync(paths.wantedSettings)]).toEqual([['A="1"'], false]);
  expect(calls).toEqual(["daemon-reload"]);
});

it.each([
  ["failed", true],
  ["active", false],
])("starts a joining host's application that is %s: %s", async (given, isStarted) => {
  state = given;
  await apply(shop({ A: "1" }), true);
  expect(calls.includes("restart --no-block shop.service")).toBe(isStarted);
  expect(readSettings(paths.activeSettings)?.id === readSettings(paths.wantedSettings)?.id).toBe(isStarted);
});

it("needs no restart for an application without variables", async () => {
  await apply(shop({}));
  expect(readSettings(paths.activeSettings)).toEqual(readSettings(paths.wantedSettings));
});

it("removes the secrets from a host that leaves", async () => {
  await apply(shop({ A: "1" }));
  await apply(null);
  const files = readdirSync(paths.root, { recursive: true, withFileTypes: true });
  expect(files.filter((each) => each.isFile())).toEqual([]);
});

// systemd.exec(5) defines double quotes in this file by those of a POSIX shell.
it("quotes any text", async () => {
  const unit = fc.constantFrom(..."\"'\\`$ \t\n\r#;%=n{}(ü😀");
  await fc.assert(
    fc.asyncProperty(fc.array(fc.string({ unit }), { minLength: 20, maxLength: 20 }), async (values) => {
      const text = environmentText(Object.fromEntries(values.map((value, at) => [`V${at}`, value])));
      const script = `${text}printf '%s\\0' ${values.map((_, at) => `"$V${at}"`).join(" ")}`;
      expect(execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1)).toEqual(
        values,
      );
    }),
    { numRuns: 20 },
  );
});
