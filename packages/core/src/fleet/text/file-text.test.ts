/** Files in the encodings that editors, Windows and shells produce. */
import { expect, it } from "vitest";
import { decodeFleetFile, decodeText, fleetFileBytesMax } from "../index.ts";

const text = "version: 1\n# läuft 🙂 \ufffd\n";
const little = Buffer.from(`\ufeff${text}`, "utf16le");

it.each([
  ["UTF-8", Buffer.from(text)],
  ["UTF-8 with a byte order mark", Buffer.from(`\ufeff${text}`)],
  ["UTF-16 as PowerShell writes it", little],
  ["big-endian UTF-16", Buffer.from(little).swap16()],
])("decodes %s", (_, bytes) => {
  expect(decodeText(bytes, "fleet.yaml")).toBe(text);
});

it.each([
  ["Latin-1", Buffer.from("a: läuft\n", "latin1")],
  ["Latin-1 in a comment", Buffer.from("a: 1 # größer\n", "latin1")],
  ["UTF-16 without a mark", Buffer.from("version: 1\n", "utf16le")],
  ["truncated UTF-16", Buffer.concat([little, Buffer.of(0x41)])],
  ["half a surrogate pair", Buffer.from("\ufeffa\ud800b", "utf16le")],
  ["UTF-32", Buffer.from([0xff, 0xfe, 0, 0, 0x41, 0, 0, 0])],
  ["gzip", Buffer.from([0x1f, 0x8b, 8, 0])],
])("refuses %s", (_, bytes) => {
  expect(() => decodeText(bytes, "fleet.yaml")).toThrow(/^Cannot read fleet.yaml: .* Save it as UTF-8\.$/);
});

it("refuses a fleet file that a reader has cut off at the limit", () => {
  expect(() => decodeFleetFile(Buffer.alloc(fleetFileBytesMax + 1, "#"), "a")).toThrow("larger than 1 MB");
});
