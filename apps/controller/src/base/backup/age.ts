/**
 * Encrypts a stream with a passphrase in the `age` format, so that a backup can be opened without Bulkhead: `age -d FILE | gunzip`.
 * Every chunk is authenticated, and so is the end of the stream.
 */
import { errorText } from "@bulkhead/core/fleet";
import { Decrypter, Encrypter } from "age-encryption";

/** The file is not a backup, is damaged, or has a different passphrase. */
export class UnreadableBackup extends Error {}

const signature = "age-encryption.org/v1\n";
const damaged = "It is damaged or incomplete. Use another copy.";

/** 2^18 scrypt rounds cost about a second and 256 MB per guess. */
const workFactor = 18;

export async function* encrypted(
  plain: AsyncIterable<Uint8Array>,
  passphrase: string,
  factor = workFactor,
): AsyncGenerator<Uint8Array> {
  const encrypter = new Encrypter();
  encrypter.setScryptWorkFactor(factor);
  encrypter.setPassphrase(passphrase.normalize("NFC"));
  yield* await encrypter.encrypt(ReadableStream.from(plain));
}

/** Can throw `UnreadableBackup` after yielding valid chunks, because truncation is detected only at the end. */
export async function* decrypted(
  sealed: AsyncIterable<Uint8Array>,
  passphrase: string,
): AsyncGenerator<Uint8Array> {
  const decrypter = new Decrypter();
  decrypter.addPassphrase(passphrase.normalize("NFC"));
  let start = "";
  let readError: unknown = null;
  async function* watched(): AsyncGenerator<Uint8Array> {
    try {
      for await (const chunk of sealed) {
        start += Buffer.from(chunk.subarray(0, signature.length - start.length)).toString("latin1");
        yield chunk;
      }
    } catch (error) {
      readError = error;
      throw error;
    }
  }
  const failure = (message: string, cause: unknown) =>
    new UnreadableBackup(readError === null ? message : `Reading it failed: ${errorText(readError)}.`, {
      cause,
    });
  const plain = await decrypter.decrypt(ReadableStream.from(watched())).catch((error: Error) => {
    throw failure(headerProblem(start, error), error);
  });
  try {
    yield* plain;
  } catch (error) {
    throw failure(damaged, error);
  }
}

/** `start` holds the first bytes of the file. */
function headerProblem(start: string, error: Error): string {
  if (start === "") return "It is empty, so the backup that wrote it did not finish. Use another backup.";
  if (start === signature.replace("\n", "\r"))
    return "Its line endings were converted. Copy it again in binary mode.";
  if (!signature.startsWith(start))
    return "It is not a passphrase-encrypted backup, or its beginning is damaged.";
  // A damaged key in the header looks the same as a wrong passphrase.
  return error.message.startsWith("no identity matched")
    ? "The passphrase is incorrect, or the file's header is damaged."
    : damaged;
}
