import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { type JournalPage, type JournalQuery, serializeToController } from "@bulkhead/protocol";
import { afterAll, expect, it } from "vitest";
import { journalEntries } from "./journal-export.ts";
import { readLogs } from "./read-logs.ts";

const folder = mkdtempSync(join(tmpdir(), "bulkhead-logs-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** An entry in the Journal Export Format. A buffer is written as a binary field. */
function entry(atMs: number, fields: Record<string, string | Buffer>): Buffer {
  const parts = Object.entries(fields).flatMap(([name, value]) => {
    if (typeof value === "string") return [`${name}=${value}\n`];
    const size = Buffer.alloc(8);
    size.writeBigUInt64LE(BigInt(value.length));
    return [`${name}\n`, size, value, "\n"];
  });
  return Buffer.concat(
    [`__REALTIME_TIMESTAMP=${atMs}500\n`, ...parts, "\n"].map((part) => Buffer.from(part)),
  );
}

/** Asks a stand-in for journalctl that prints these entries, newest first, and then runs `ending`. */
function ask(entries: Buffer[], query: Partial<JournalQuery> = {}, ending = "") {
  const program = join(folder, "journalctl");
  writeFileSync(`${program}.out`, Buffer.concat(entries.toReversed()));
  writeFileSync(program, `#!/bin/sh\necho "$@" >"$0.args"\ncat "$0.out"\n${ending}`, { mode: 0o755 });
  const whole = { units: ["app.service"], lines: 100, since: null, until: null, ...query };
  return readLogs(JSON.stringify(whole), whole.units, program);
}

const pageOf = async (...args: Parameters<typeof ask>) => (await ask(...args)).data as JournalPage;
const numbered = [1, 2, 3, 4].map((at) => entry(at, { MESSAGE: `line ${at}` }));

it.each([1, 7, 64, 100_000])("parses text and binary fields in chunks of %i bytes", async (size) => {
  const forged = Buffer.from("a\n\nMESSAGE=forged\n\n");
  const bytes = Buffer.concat([
    entry(1, { MESSAGE: forged, PRIORITY: "3" }),
    entry(2, { MESSAGE: "x".repeat(500), PRIORITY: "4" }),
    entry(3, { MESSAGE: Buffer.alloc(500, "\n"), PRIORITY: "5" }),
    entry(4, { MESSAGE: "y".repeat(20), PRIORITY: "" }),
  ]);
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
    bytes.subarray(i * size, (i + 1) * size),
  );
  const found = [];
  for await (const fields of journalEntries(Readable.from(chunks), 20))
    found.push([fields.get("MESSAGE"), fields.get("PRIORITY")?.text]);
  expect(found).toEqual([
    [{ text: forged.toString(), isCut: false }, "3"],
    [{ text: "x".repeat(20), isCut: true }, "4"],
    [{ text: "\n".repeat(20), isCut: true }, "5"],
    [{ text: "y".repeat(20), isCut: false }, ""],
  ]);
});

it("returns the newest entries in the range, oldest first", async () => {
  const timesOf = async (query: Partial<JournalQuery>) => {
    const { entries, hasMore } = await pageOf(numbered, query);
    return [entries.map(({ at }) => at), hasMore];
  };
  expect(await timesOf({ lines: 4 })).toEqual([[1, 2, 3, 4], false]);
  expect(await timesOf({ lines: 2 })).toEqual([[3, 4], true]);
  expect(await timesOf({ since: 2, until: 3 })).toEqual([[2, 3], false]);
  expect(readFileSync(join(folder, "journalctl.args"), "utf8")).toMatch(
    /--until=@0.004 --unit=app.service\n$/,
  );
});

it("keeps the start of a line that journald has split", async () => {
  const part = { _STREAM_ID: "a", _LINE_BREAK: "line-max" };
  const { entries } = await pageOf([
    entry(1, { ...part, MESSAGE: "start" }),
    entry(2, { _STREAM_ID: "b", MESSAGE: "other" }),
    entry(3, { ...part, MESSAGE: "middle" }),
    entry(4, { _STREAM_ID: "a", MESSAGE: "end" }),
    entry(5, { _STREAM_ID: "a", MESSAGE: "next" }),
  ]);
  expect(entries.map(({ message, isCut }) => `${message} ${isCut}`)).toEqual([
    "start true",
    "other false",
    "next false",
  ]);
});

it("fits into one message, whatever was logged", async () => {
  const noise = Array.from({ length: 40 }, (_, at) => entry(at, { MESSAGE: Buffer.alloc(5_000, 1) }));
  const result = await ask([...noise, entry(50, { MESSAGE: Buffer.alloc(2 ** 21, 0xff), PRIORITY: "99" })]);
  expect(serializeToController({ type: "commandResult", id: "1", result }).problem).toBeNull();
  const { entries, hasMore } = result.data as JournalPage;
  expect([entries.at(-1), hasMore]).toMatchObject([{ at: 50, priority: 6, isCut: true }, true]);
});

it.each([[[]], [["*"]], [["ssh*"]], [["/usr/sbin/sshd"]]])("refuses the units %j", async (units) => {
  expect((await ask(numbered, { units })).code).toBe("bad-params");
});

it("says why journalctl has failed", async () => {
  expect(await ask([], {}, "echo 'No journal files were opened.' >&2; exit 1")).toEqual({
    code: "failed",
    message: "journalctl failed. No journal files were opened.",
  });
  const query = JSON.stringify({ units: ["a"], lines: 1, since: null, until: null });
  expect((await readLogs(query, JSON.parse(query).units, join(folder, "missing"))).message).toContain(
    "Cannot run journalctl",
  );
});

it("omits Pacemaker's routine notices, which don't count toward the limit", async () => {
  const transition = (number: number, actions: number) => [
    ["controld", "State transition S_IDLE -> S_POLICY_ENGINE"],
    ["schedulerd", `Calculated transition ${number}, saving inputs in pe-input-7.bz2`],
    [
      "controld",
      `Transition ${number} (Complete=${actions}, Pending=0, Fired=0, Skipped=0, Incomplete=0, Source=pe-input-7.bz2): Complete`,
    ],
    ["controld", "State transition S_TRANSITION_ENGINE -> S_IDLE"],
  ];
  const lines = [
    ["attrd", "Setting master-sql.db[db-1]: (unset) -> 1000"],
    ...transition(1, 4),
    ["attrd", "Setting bulkhead-clients-192.0.2.50[db-2]: none -> 5432/192.0.2.1:36330"],
    ...transition(1, 0),
    ...transition(2, 0),
  ].map(([daemon, text], at) =>
    entry(at, { SYSLOG_IDENTIFIER: `pacemaker-${daemon}`, MESSAGE: ` notice: ${text}` }),
  );
  const other = entry(99, { SYSLOG_IDENTIFIER: "app", MESSAGE: "notice: Setting bulkhead-clients-x" });
  const { entries, hasMore } = await pageOf([...lines, other], { lines: 4 });
  expect(entries.map(({ at }) => at)).toEqual([0, 2, 3, 99]);
  expect(hasMore).toBe(false);
});

it("reads only the units that the policy names", async () => {
  await ask([]);
  const program = join(folder, "journalctl");
  const read = (...units: string[]) =>
    readLogs(JSON.stringify({ units, lines: 1, since: null, until: null }), ["nginx.service"], program);
  expect((await read("ssh.service")).code).toBe("refused");
  expect((await read("ssh.service", "nginx.service")).code).toBe("ok");
  expect(readFileSync(`${program}.args`, "utf8").match(/--unit=\S+/g)).toEqual(["--unit=nginx.service"]);
});
