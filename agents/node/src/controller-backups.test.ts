import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { CopyRequest } from "@bulkhead/protocol";
import { beforeEach, expect, it } from "vitest";
import { keepControllerBackup } from "./controller-backups.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "bulkhead-copies-"));
  return () => rmSync(directory, { recursive: true });
});

const ask = (request: CopyRequest) => keepControllerBackup(directory, JSON.stringify(request));

/** `sent` are the parts that arrive. */
async function send(
  takenAt: number,
  parts: string[],
  { replaces = null as number | null, sent = parts } = {},
) {
  await ask({ step: "begin", bytes: parts.join("").length });
  for (const part of sent) await ask({ step: "append", data: btoa(part) });
  const sha256 = createHash("sha256").update(parts.join("")).digest("hex");
  return (await ask({ step: "finish", takenAt, sha256, replaces })).data;
}

it("keeps five copies, among them the last one even if its date is the oldest", async () => {
  for (const takenAt of [10, 20, 30, 40, 50]) await send(takenAt, ["a"]);
  expect(await send(60, ["a"])).toEqual([20, 30, 40, 50, 60]);
  expect(await send(70, ["a"], { replaces: 60 })).toEqual([20, 30, 40, 50, 70]);
  expect(await send(5, ["a"])).toEqual([5, 30, 40, 50, 70]);
  expect(readdirSync(directory)).toContain("controller-19700101T000005Z.backup");
});

it("refuses a copy that would crowd the disk, and a request that it cannot read", async () => {
  await expect(ask({ step: "begin", bytes: 2 ** 50 })).rejects.toThrow("of free space");
  await expect(ask({ step: "append", data: btoa("a") })).rejects.toThrow("ENOENT");
  expect(await keepControllerBackup(directory, '{"step":"finish","takenAt":"../x"}')).toMatchObject({
    code: "bad-params",
  });
  expect(readdirSync(directory)).toEqual([]);
});

it.each([1, 2])("has only whole copies after random broken transfers, with seed %i", async (seed) => {
  const dice = createHash("shake256", { outputLength: 30 }).update(`${seed}`).digest();
  let last: number | null = null;
  for (const [takenAt, die] of dice.entries()) {
    const parts = ["copy ", "of ", `${takenAt}`];
    const before = (await ask({ step: "list" })).data;
    const broken = [parts.slice(0, 2), parts.toReversed(), [...parts, "more"]][die % 8];
    if (broken)
      await expect(send(takenAt, parts, { replaces: last, sent: broken })).rejects.toThrow(
        "incomplete or damaged",
      );
    else if (die % 8 === 3)
      await ask({ step: "begin", bytes: 1 }).then(() => ask({ step: "append", data: btoa("cut") }));
    else {
      expect(await send(takenAt, parts, { replaces: die < 128 ? last : null })).toContain(takenAt);
      last = takenAt;
    }
    if (last !== takenAt) expect((await ask({ step: "list" })).data).toEqual(before);
    const copies = readdirSync(directory).filter((name) => name.endsWith(".backup"));
    expect(copies.length).toBeLessThanOrEqual(5);
    for (const name of copies)
      expect(readFileSync(join(directory, name), "utf8")).toBe(`copy of ${Number(name.slice(-10, -8))}`);
  }
});
