/** Packs a support bundle as a .tar.gz file, for the command line and the console. A browser has gzip, but no tar. */
import type { SupportBundle } from "./context-support.ts";

const blockBytes = 512;
const encode = (text: string): Uint8Array<ArrayBuffer> => new TextEncoder().encode(text);

/** The archive's name without its extension, and that of the directory in it. */
export function archiveName(at: number): string {
  return `bulkhead-support-${new Date(at).toISOString().replace(/[-:]|\.\d+/g, "")}`;
}

export function packBundle(name: string, { files, createdAt }: SupportBundle): Promise<ArrayBuffer> {
  const entries = files.flatMap(({ path, text }) => {
    const inside = [name, ...path.split("/").filter((part) => part !== "..")].join("/");
    // The header has room for only 100 bytes of a path. An entry of type L before it has all of it.
    return [
      ...entry("././@LongLink", "L", { text: `${inside}\0`, createdAt }),
      ...entry(inside, "0", { text, createdAt }),
    ];
  });
  const tar = new Blob([...entries, new Uint8Array(2 * blockBytes)]);
  return new Response(tar.stream().pipeThrough(new CompressionStream("gzip"))).arrayBuffer();
}

/** A header in GNU tar's format, the content, and its padding. */
function entry(
  path: string,
  type: "0" | "L",
  { text, createdAt }: { text: string; createdAt: number },
): Uint8Array<ArrayBuffer>[] {
  const [header, content] = [new Uint8Array(blockBytes), encode(text)];
  const octal = (value: number, digits: number): string => `${value.toString(8).padStart(digits, "0")}\0`;
  const owner = octal(0o600, 7) + octal(0, 7) + octal(0, 7);
  const sizeAndTime = octal(content.length, 11) + octal(Math.floor(createdAt / 1_000), 11);
  header.set(encode(path).subarray(0, 100));
  // The checksum counts its own field as spaces.
  header.set(encode(`${owner}${sizeAndTime}${" ".repeat(8)}${type}`), 100);
  header.set(encode("ustar  "), 257);
  header.set(
    encode(
      octal(
        header.reduce((sum, byte) => sum + byte, 0),
        6,
      ),
    ),
    148,
  );
  return [header, content, new Uint8Array((blockBytes - (content.length % blockBytes)) % blockBytes)];
}
