/**
 * Saves the installing user's proxy settings for the service, which does not inherit a shell environment.
 * `/etc/bulkhead/agent.env` belongs to the admin: we touch only the proxy variables, and only if a proxy is set.
 */
import { chmodSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { type Environment, proxyVariables } from "@bulkhead/net";
import { orNull } from "../base/system-files.ts";

/** Returns true if the file changed. */
export function saveProxySettings(file: string, environment: Environment): boolean {
  const lines = proxyVariables.flatMap((name) => {
    const value = environment[name]?.trim() || environment[name.toUpperCase()]?.trim();
    return value ? [`${name}=${value}`] : [];
  });
  if (lines.every((line) => line.startsWith("no_proxy="))) return false;
  const present = orNull(() => readFileSync(file, "utf8").trimEnd().split("\n")) ?? [];
  const isOurs = new RegExp(`^\\s*(${proxyVariables.join("|")})\\s*=`, "i");
  const wanted = [...present.filter((line) => !isOurs.test(line)), ...lines];
  if (wanted.join("\n") === present.join("\n")) return false;
  mkdirSync(dirname(file), { recursive: true });
  // A proxy URL may contain a password.
  writeFileSync(`${file}.new`, `${wanted.join("\n")}\n`, { mode: 0o600 });
  chmodSync(`${file}.new`, 0o600);
  renameSync(`${file}.new`, file);
  return true;
}
