/** Takes a backup, and sends it to a node over the agent's link. */
import { createHash } from "node:crypto";
import { type FileHandle, open, rm } from "node:fs/promises";
import { join } from "node:path";
import { type CopyRequest, copyPartBytes, parseCopyList } from "@bulkhead/protocol";
import { writeBackup } from "../../base/backup/write-backup.ts";
import type { Base } from "../../base/feature.ts";
import type { AgentHub } from "../nodes/links/hub.ts";

export type Sources = Base & { hub: AgentHub; databaseUrl: string };

/** The passphrase is random, so it needs none of the work that slows guesses down. That work would block the controller. */
const workFactor = 10;

/** The last request waits for the node's disk. */
const timeoutMs = 60_000;

/** Resolves with the times of the node's copies. Rejects with the reason if the request fails. */
export async function ask({ hub }: Sources, node: string, request: CopyRequest): Promise<number[]> {
  const args = { request: JSON.stringify(request) };
  const { code, message, data } = await hub.command({ node, verb: "node.controllerBackup", args, timeoutMs });
  if (code !== "ok") throw new Error(message);
  const copies = parseCopyList(data);
  if (!copies.ok) throw new Error(copies.problem);
  return copies.value.map((seconds) => seconds * 1000);
}

/** The file has no name, so that it disappears when it is closed, even in a crash. */
export async function takeBackup(
  sources: Sources,
  { passphrase, at, signal }: { passphrase: string; at: number; signal: AbortSignal },
): Promise<FileHandle> {
  const path = join(sources.dataDir, "outgoing.backup");
  const file = await open(path, "w+", 0o600);
  try {
    await rm(path);
    await writeBackup({ ...sources, nowMs: at }, { descriptor: file.fd, passphrase, workFactor, signal });
    return file;
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** Sends one part at a time, so that the link stays free for other commands. */
export async function sendBackup(
  sources: Sources,
  node: string,
  { file, at, replaces }: { file: FileHandle; at: number; replaces: number | null },
): Promise<number[]> {
  const { size } = await file.stat();
  await ask(sources, node, { step: "begin", bytes: size });
  const hash = createHash("sha256");
  for (let position = 0; position < size; position += copyPartBytes) {
    const { buffer } = await file.read(Buffer.alloc(Math.min(copyPartBytes, size - position)), { position });
    hash.update(buffer);
    await ask(sources, node, { step: "append", data: buffer.toString("base64") });
  }
  const times = { takenAt: at / 1000, replaces: replaces && replaces / 1000 };
  return await ask(sources, node, { step: "finish", sha256: hash.digest("hex"), ...times });
}
