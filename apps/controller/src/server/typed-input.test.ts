/** The command line with words and files as people really give them. */
import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { commandLine } from "../testing/command-line.ts";
import { startStory } from "../testing/story.ts";

const story = startStory();
const bulkhead = commandLine(story);
const credentials = async () => (await bulkhead(["credentials", "--json"])).out;

beforeAll(() => story.deployAll(), 60_000);

it.each([
  ["--role front=2, postgresql=2, witness", "without a space"],
  ["--role front=2,witness,", "A comma must be followed by a role"],
  ["--role front witness", "with commas, not spaces"],
  ["--role front=2 postgresql=2", "with commas, not spaces"],
  ["--role front=2=3", "Expected a number of machines"],
  ["--role front=2,witness=5000", "1 to 1000 machines"],
  ["list", "bulkhead credentials"],
  ["web-9 --ttl-minutes --json", "needs a value before '--json'"],
])("nodes token %s is refused, and leaves no token", async (words, message) => {
  const before = await credentials();
  expect(await bulkhead(["nodes", "token", ...words.split(" ")])).toMatchObject({
    code: 2,
    err: expect.stringContaining(message),
  });
  expect(await credentials()).toBe(before);
});

it.each([
  "secrets set name",
  "init",
  "plan -f -",
  "status --token-file /dev/zero",
  "alerts add slack ops --to-file /dev/zero",
  "audit send-to tls://127.0.0.1:9 --ca /dev/zero",
  "server --config /dev/zero",
])("%s stops reading endless input", async (words) => {
  const main = resolve(import.meta.dirname, "../../../cli/bin/bulkhead.mjs");
  const options = { env: { ...process.env, BULKHEAD_DATA: story.rig.dataDir }, timeout: 30_000 };
  const ended = await new Promise((done) =>
    execFile(
      "sh",
      ["-c", `exec "$0" "$1" ${words} </dev/zero`, process.execPath, main],
      options,
      (error, out, err) => done([error?.code, out + err]),
    ),
  );
  expect(ended).toEqual([expect.toBeOneOf([1, 2]), expect.stringContaining("larger than 1 MB")]);
});

it("knows the words machines, whoami, version and add", async () => {
  expect((await bulkhead(["machines"])).out).toContain("web-1");
  expect((await bulkhead(["whoami"])).out).toMatch(/^Token: local CLI\nRole: admin\nController: http/);
  expect((await bulkhead(["version"])).out).toBe((await bulkhead(["--version"])).out);
  expect((await bulkhead(["add", "web-3"])).err).toContain("nodes add");
});
