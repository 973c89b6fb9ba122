/** Backup encryption: files from the `age` program can be opened, and modified files cannot. */
import { expect, it } from "vitest";
import { decrypted, encrypted, UnreadableBackup } from "./age.ts";

const passphrase = "correct horse battery";

async function* inPieces(bytes: Buffer, size = 50_000): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

async function whole(source: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks = [];
  for await (const chunk of source) chunks.push(chunk);
  return Buffer.concat(chunks);
}

const open = (bytes: Buffer, word = passphrase) => whole(decrypted(inPieces(bytes), word));

it("opens a file of another implementation", async () => {
  const made =
    "YWdlLWVuY3J5cHRpb24ub3JnL3YxCi0+IHNjcnlwdCBWemNJKy8rQk1WNVZYN0hOVWN4cmVRIDQKSFFRYlVFRFgwVUhSWXpjN0RodVBMTFdzZjZRTHY4VmZVUXNMSEpPTms4YwotLS0gemlKejRMbFZmN3VDa2Rub3lDb09uTkl6clV6WTFiR2F1QXlZTlN4bW1CNApriWtc8ba6MIQ2J0ksPARSxAck2C6RQLg8tJO1IEURYg+p0aHdkqO+d2/X1vJJ";
  expect(String(await open(Buffer.from(made, "base64")))).toBe("made elsewhere");
});

it("gives back what it got, and refuses another passphrase and every change", async () => {
  const plain = Buffer.alloc(150_000, "keys");
  const sealed = await whole(encrypted(inPieces(plain), passphrase, 4));
  expect((await open(sealed)).equals(plain)).toBe(true);
  await expect(open(sealed, "correct horse")).rejects.toThrow("The passphrase is incorrect");
  const changed = Buffer.from(sealed);
  changed[100_000] = (changed[100_000] ?? 0) ^ 1;
  const [cutInside, cutBetween] = [sealed.subarray(0, 100_000), sealed.subarray(0, -(150_000 % 65_536) - 16)];
  for (const bytes of [changed, cutInside, cutBetween]) await expect(open(bytes)).rejects.toThrow("damaged");
  await expect(open(plain)).rejects.toBeInstanceOf(UnreadableBackup);
  await expect(open(Buffer.alloc(0))).rejects.toBeInstanceOf(UnreadableBackup);
});
