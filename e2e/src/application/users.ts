/** The wiki's users, and what they have seen. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { sharedFile } from "../machines/installed.ts";
import { asRoot, password, rowsOf, siteName, write } from "./machines.ts";

export interface Request {
  id: string;
  operation: "logIn" | "read" | "edit" | "upload" | "fetch";
  at: number;
  doneAt: number;
  host?: string;
  version?: string;
  error?: string;
  /** An edit's summary, or an upload's SHA-1 and path. */
  saved?: string;
}

export function requestsSince(time: number): Request[] {
  const lines = readFileSync(sharedFile("client", "users.log"), "utf8").split("\n").slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Request).filter(({ doneAt }) => doneAt >= time);
}

export const failedSince = (time: number): Request[] => requestsSince(time).filter(({ error }) => error);

export const userOf = ({ id }: Request): string => id.split("-")[0] ?? "";

/** Waits until all ten users have completed this operation, beginning from now. */
export async function everyUserDoes(operation: Request["operation"]): Promise<Request[]> {
  const since = Date.now();
  const done = () =>
    requestsSince(since).filter((each) => each.operation === operation && each.at >= since && !each.error);
  const state = () => ({ users: new Set(done().map(userOf)).size, failed: failedSince(since).slice(-3) });
  await expect.poll(state, { timeout: 120_000, interval: 500 }).toMatchObject({ users: 10 });
  return done();
}

export async function withoutErrors(work: () => Promise<unknown>): Promise<void> {
  const since = Date.now();
  await work();
  await everyUserDoes("read");
  expect(failedSince(since)).toEqual([]);
  console.log(`0 of ${requestsSince(since).length} requests failed.`);
}

export async function startUsers(): Promise<void> {
  const program = readFileSync(join(import.meta.dirname, "../client/wiki-users.mjs"), "utf8");
  await write("client", "/root/users.mjs", program);
  await asRoot(
    "client",
    `touch /run/lab/users.log
    systemd-run -G -u users -E NODE_EXTRA_CA_CERTS=/etc/acme/root.crt /run/lab/node /root/users.mjs https://${siteName} ${password} /run/lab/users.log`,
  );
  await everyUserDoes("edit");
}

export const stopUsers = (): Promise<string> => asRoot("client", "systemctl stop users");

/** Every edit and upload that was ever acknowledged must be there, with its content. */
export async function expectNothingLost(): Promise<void> {
  const saved = (operation: string) =>
    requestsSince(0).flatMap((each) => (each.operation === operation ? (each.saved ?? []) : []));
  const [edits, uploads] = [saved("edit"), saved("upload")];
  const summaries = `SELECT comment_text FROM mediawiki.revision JOIN mediawiki.comment ON comment_id = rev_comment_id`;
  const stored = new Set(await rowsOf(summaries));
  expect(edits.filter((edit) => !stored.has(edit))).toEqual([]);
  await write("client", "/root/uploads", `${uploads.join("\n")}\n`);
  const lost = await asRoot(
    "client",
    `rm -rf fetched; awk '{ print "url = https://${siteName}" $2 "\\noutput = fetched" $2 }' uploads | curl -fsS --create-dirs -K - || :
    sed 's, /,  fetched/,' uploads | sha1sum --check --quiet 2>&1 || :`,
  );
  expect(lost).toBe("");
  expect(Math.min(edits.length, uploads.length)).toBeGreaterThan(0);
  console.log(`All ${edits.length} edits and ${uploads.length} uploads are there.`);
}
