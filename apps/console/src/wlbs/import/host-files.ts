/** Each host's pasted or uploaded files, and their conversion to the import's input. */
import { decodeText } from "@bulkhead/core/fleet";
import { type ConfigFile, type HostFile, importLimits, includeFrom } from "@bulkhead/core/keepalived";

export interface HostInput extends ConfigFile {
  key: number;
  /** Empty if the import should find the machine. */
  machine: string;
  included: ConfigFile[];
}

export const emptyHost = (key: number): HostInput => ({
  key,
  machine: "",
  path: "keepalived.conf",
  text: "",
  included: [],
});

/** Throws if the files are beyond the limits, or not text. */
export async function readUploads(files: readonly File[]): Promise<ConfigFile[]> {
  if (files.length > importLimits.includes) throw new Error(`Choose at most ${importLimits.includes} files.`);
  if (files.reduce((sum, { size }) => sum + size, 0) > importLimits.characters)
    throw new Error("The files of one host can have at most 1 MB together.");
  return Promise.all(
    files.map(async (file) => ({
      path: file.name,
      text: decodeText(new Uint8Array(await file.arrayBuffer()), file.name),
    })),
  );
}

export const hasFile = ({ text }: HostInput): boolean => text.trim() !== "";

/** With several hosts, paths start with the host's number, since their files usually have the same names. */
export function toHostFiles(hosts: readonly HostInput[]): { files: HostFile[]; uploads: string[] } {
  const isAlone = hosts.filter(hasFile).length === 1;
  const parts = hosts.flatMap((host, at) => {
    if (!hasFile(host)) return [];
    const placed = ({ path, text }: ConfigFile) => ({ path: isAlone ? path : `#${at + 1}/${path}`, text });
    const include = includeFrom(host.included, host);
    return {
      file: {
        ...placed(host),
        host: host.machine || null,
        include: (pattern: string) => include(pattern).map(placed),
      },
      uploads: host.included.map((file) => placed(file).path),
    };
  });
  return { files: parts.map(({ file }) => file), uploads: parts.flatMap(({ uploads }) => uploads) };
}
