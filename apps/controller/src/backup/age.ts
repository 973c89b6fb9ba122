/**
 * Encrypts a stream with a passphrase in the format of the program `age`, so that a backup also opens without Bulkhead:
 * `age -d FILE | gunzip`. Every piece is authenticated, and so is the end.
 */
import { Decrypter, Encrypter } from "age-encryption";

/** The file was not made by this program, was damaged, or the passphrase is another one. */
export class CannotOpen extends Error {}

/** 2^18 rounds take about a second and 256 MB, for us and for whoever guesses. */
const workFactor = 18;

/** `factor`: less only for tests. */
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

/** Throws `CannotOpen`, also after good pieces: only the end says that all was there. */
export async function* decrypted(
  sealed: AsyncIterable<Uint8Array>,
  passphrase: string,
): AsyncGenerator<Uint8Array> {
  const decrypter = new Decrypter();
  decrypter.addPassphrase(passphrase.normalize("NFC"));
  const plain = await decrypter.decrypt(ReadableStream.from(sealed)).catch((error: Error) => {
    throw new CannotOpen(
      error.message.startsWith("no identity matched")
        ? "The passphrase is not the one that it was made with."
        : "It is not a backup that was encrypted with a passphrase.",
    );
  });
  try {
    yield* plain;
  } catch (error) {
    throw new CannotOpen("It is damaged or not complete. Take another copy of it.", { cause: error });
  }
}
