/** Pacemaker logs every change of its state or of a node attribute, so an unchanged log makes a query unnecessary. */
import { statSync } from "node:fs";
import { uptime } from "node:os";

export const pacemakerLog = "/var/log/pacemaker/pacemaker.log";

/** Even with an unchanged stamp, ask again after this long. */
export const maxStampAgeMs = 60_000;

/** Changes with every line. Null if the log has none from this boot, because it is then not in use. */
export function logStamp(file: string = pacemakerLog): string | null {
  try {
    const { mtimeMs, size } = statSync(file);
    return size > 0 && mtimeMs > Date.now() - uptime() * 1_000 ? `${mtimeMs} ${size}` : null;
  } catch {
    return null;
  }
}
