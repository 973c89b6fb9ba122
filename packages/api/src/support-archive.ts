/** Packs a support bundle as a .tar.gz file, for the command line and the console. */
import type { SupportBundle } from "./context-support.ts";

/** The archive's name without its extension, and that of the directory in it. */
export function archiveName(at: number): string {
  return `bulkhead-support-${new Date(at).toISOString().replace(/[-:]|\.\d+/g, "")}`;
}

export async function packBundle(name: string, { files, createdAt }: SupportBundle): Promise<ArrayBuffer> {
  const { packTar } = await import("modern-tar");
  const tar = await packTar(
    files.map(({ path, text }) => {
      const body = new TextEncoder().encode(text);
      const inside = [name, ...path.split("/").filter((part) => part !== "..")].join("/");
      return { header: { name: inside, size: body.length, mode: 0o600, mtime: new Date(createdAt) }, body };
    }),
  );
  return await new Response(
    new Blob([tar]).stream().pipeThrough(new CompressionStream("gzip")),
  ).arrayBuffer();
}
