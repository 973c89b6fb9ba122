/** Finds the user ID of the server behind a Unix socket. */
import { readdirSync, readFileSync, readlinkSync, realpathSync, statSync } from "node:fs";

/** That is the socket's owner, unless systemd has created the socket for the server. */
export function serverUserOf(path: string): number {
  const { uid } = statSync(path);
  if (uid !== 0) return uid;
  const real = realpathSync(path);
  const links = readFileSync("/proc/net/unix", "utf8")
    .split("\n")
    .flatMap((line) => {
      const [, inode, name = ""] = / (\d+) (\/.*)$/.exec(line) ?? [];
      return inode !== undefined && orNull(() => realpathSync(name)) === real ? `socket:[${inode}]` : [];
    });
  for (const pid of readdirSync("/proc").filter((name) => /^\d+$/.test(name))) {
    const user = Number(
      /^Uid:\s+(\d+)/m.exec(orNull(() => readFileSync(`/proc/${pid}/status`, "utf8")) ?? "")?.[1] ?? 0,
    );
    const files = user === 0 ? [] : (orNull(() => readdirSync(`/proc/${pid}/fd`)) ?? []);
    if (files.some((file) => links.includes(orNull(() => readlinkSync(`/proc/${pid}/fd/${file}`)) ?? "")))
      return user;
  }
  return 0;
}

/** Processes and their files come and go. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch {
    return null;
  }
}
