/** Keeps the controller's backups, so that it can be rebuilt after its machine is lost. This machine cannot decrypt them. */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { appendFile, constants, mkdir, open, readdir, rename, rm, statfs, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type CommandResult, type CopyRequest, parseCopyRequest } from "@bulkhead/protocol";

const copiesMax = 5;

/** A copy may take this share of the free space, so that all of them together leave most of it to the services. */
const freeShareMax = 1 / 20;

const partialName = "incoming.partial";

const nameOf = (takenAt: number): string =>
  `controller-${new Date(takenAt * 1000).toISOString().replaceAll(/[-:]|\.000/g, "")}.backup`;

/** Oldest first. Other files are ignored. */
async function copiesIn(directory: string): Promise<number[]> {
  const names = await readdir(directory).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  const pattern = /^controller-(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\d)Z\.backup$/;
  return names
    .filter((name) => pattern.test(name))
    .map((name) => Date.parse(name.replace(pattern, "$1-$2-$3:$4:$5Z")) / 1000)
    .filter((takenAt) => takenAt >= 0)
    .sort((a, b) => a - b);
}

/** Rejects if the request fails. The stored copies are then unchanged. */
export async function keepControllerBackup(directory: string, text: string): Promise<CommandResult> {
  const request = parseCopyRequest(text);
  if (!request.ok) return { code: "bad-params", message: request.problem };
  const { value } = request;
  const partial = join(directory, partialName);
  try {
    if (value.step === "begin") await begin(directory, value.bytes);
    // Without O_CREAT, so that only `begin` starts a file.
    if (value.step === "append")
      await appendFile(partial, value.data, {
        encoding: "base64",
        flag: constants.O_WRONLY | constants.O_APPEND,
      });
    if (value.step === "finish") await finish(directory, value);
  } catch (error) {
    await rm(partial, { force: true });
    throw error;
  }
  return { code: "ok", message: "", data: await copiesIn(directory) };
}

async function begin(directory: string, bytes: number): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  await writeFile(join(directory, partialName), "", { mode: 0o600 });
  const { bavail, bsize } = await statfs(directory);
  if (bytes > bavail * bsize * freeShareMax)
    throw new Error(
      `The disk of ${directory} needs ${Math.ceil(bytes / freeShareMax / 1e6)} MB of free space.`,
    );
}

async function finish(
  directory: string,
  { takenAt, sha256, replaces }: Extract<CopyRequest, { step: "finish" }>,
): Promise<void> {
  const partial = join(directory, partialName);
  await sync(partial);
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(partial)) hash.update(chunk as Buffer);
  if (hash.digest("hex") !== sha256) throw new Error("The backup arrived incomplete or damaged.");
  await rename(partial, join(directory, nameOf(takenAt)));
  await sync(directory);
  // The new copy stays even if a wrong clock has dated the others later.
  const others = (await copiesIn(directory)).filter((other) => other !== takenAt);
  const kept = others.filter((other) => other !== replaces).slice(1 - copiesMax);
  for (const other of others)
    if (!kept.includes(other)) await rm(join(directory, nameOf(other)), { force: true });
}

async function sync(path: string): Promise<void> {
  const handle = await open(path, "r");
  await handle.sync().finally(() => handle.close());
}
