/** Segments that are written here. A test of the agent compares the parser with pg_waldump, on real ones. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseSegment, stampAcross } from "./wal-segment.ts";

const [bytes, pageBytes, year2000] = [2 ** 20, 8_192, 946_684_800_000];

/** Every odd record is a commit whose time is its index, in milliseconds. */
function write(lengths: number[]): { files: Uint8Array[]; commits: { position: number; at: number }[] } {
  const wal = new Uint8Array(2 * bytes);
  const view = new DataView(wal.buffer);
  const commits = [];
  let at = 0;
  function beginPage(remaining: number): void {
    if (at % pageBytes !== 0) return;
    view.setUint16(at + 2, remaining > 0 ? 1 : 0, true);
    view.setBigUint64(at + 8, BigInt(at), true);
    view.setUint32(at + 16, remaining, true);
    if (at % bytes === 0)
      for (const [index, size] of [bytes, pageBytes].entries())
        view.setUint32(at + 32 + 4 * index, size, true);
    at += at % bytes === 0 ? 40 : 24;
  }
  for (const [index, length] of lengths.entries()) {
    const record = new DataView(new ArrayBuffer(length));
    record.setUint32(0, length, true);
    record.setUint8(17, index % 2 ? 1 : 10);
    record.setUint8(24, 255);
    record.setBigInt64(26, BigInt(index * 1_000), true);
    beginPage(0);
    if (index % 2) commits.push({ position: at, at: year2000 + index });
    for (let done = 0; done < length;) {
      beginPage(length - done);
      const size = Math.min(length - done, pageBytes - (at % pageBytes));
      wal.set(new Uint8Array(record.buffer, done, size), at);
      [at, done] = [at + size, done + size];
    }
    at = Math.ceil(at / 8) * 8;
  }
  return { files: [wal.subarray(0, bytes), wal.subarray(bytes)], commits };
}

it("finds every commit, wherever pages and segments cut it", async () => {
  const payload = bytes - 128 * 24 - 16;
  const rest = fc.array(fc.oneof(fc.integer({ min: 34, max: 80 }), fc.integer({ min: 34, max: 20_000 })), {
    minLength: 12,
    maxLength: 30,
  });
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 100 }), rest, (before, lengths) => {
      const { files, commits } = write([payload - before, ...lengths]);
      const [first, second] = files.map(parseSegment);
      const found = [...first!.stamps, stampAcross(first!, second!) ?? [], ...second!.stamps].flat();
      expect(found).toMatchObject(commits);
    }),
  );
});

it("ends on any content, with records from within the segment or its own error", async () => {
  const [intact] = write(Array.from({ length: 400 }, (_, index) => 34 + index * 15)).files;
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.oneof(fc.nat(200), fc.nat(bytes - 1)), fc.nat(255))), (changes) => {
      const file = intact!.slice();
      for (const [index, value] of changes) file[index] = value;
      const result = (() => {
        try {
          return parseSegment(file).stamps.length <= bytes / 24;
        } catch (error) {
          return (error as Error).message;
        }
      })();
      expect([true, "It is not a WAL segment."]).toContain(result);
    }),
  );
});
