/** Finds the units to which this machine's web server passes requests: those that listen where its configuration points. */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import type { ListeningServer } from "@bulkhead/core/doctor";
import { isWorkerUnit } from "@bulkhead/core/fleet";
import { type RunCommand, unitOfProcess } from "@bulkhead/runtime";
import { filesIn, orNull, textOf } from "../base/system-files.ts";
import { foreignUnits } from "./servers.ts";

const configDirectories = [
  ...["", "/conf.d", "/default.d", "/sites-enabled"].map((each) => `nginx${each}`),
  ...["conf-enabled", "sites-enabled", "vhosts.d"].map((each) => `apache2/${each}`),
  "httpd/conf.d",
  "haproxy",
  "caddy",
];
const directive =
  /(?:^|[;{])\s*(?:(?:proxy|fastcgi|uwsgi|scgi|grpc)_pass|server(?!\s*\{)|ProxyPass(?:Match)?|SetHandler|BalancerMember|reverse_proxy|php_fastcgi)\s([^;\n]*)/gim;

/** The local ports and socket paths that a configuration passes requests to. */
export function upstreamsIn(config: string): { ports: number[]; paths: string[] } {
  const targets = [...config.replace(/#.*/g, "").matchAll(directive)].map(([, rest]) => rest).join("\n");
  const found = (pattern: RegExp): string[] =>
    [...targets.matchAll(pattern)].map(([, target = ""]) => target);
  return {
    ports: found(/(?<![\w.-])(?:127\.0\.0\.1|localhost|\[::1\]):(\d+)/g).map(Number),
    paths: found(/\bunix[:@/](\/[^\s:|"]+)/g),
  };
}

export async function upstreamUnits(
  root: string,
  servers: readonly ListeningServer[],
  run: RunCommand,
): Promise<string[]> {
  const files = configDirectories
    .map((directory) => join(root, "etc", directory))
    .flatMap((directory) => filesIn(directory).map((name) => join(directory, name)));
  const { ports, paths } = upstreamsIn(files.map(textOf).join("\n"));
  const byPort = servers.filter(({ port, state }) => ports.includes(port) && state !== "unknown");
  const units = [...byPort.map(({ unit }) => unit), ...(await socketUnits(paths, run))];
  return [...new Set(units)].filter((unit) => unit.endsWith(".service") && isWorkerUnit(unit)).sort();
}

/** Debian's path of PHP-FPM is a link. systemd only holds a socket for another process. */
async function socketUnits(paths: readonly string[], run: RunCommand): Promise<string[]> {
  if (paths.length === 0) return [];
  const real = (path: string): string => orNull(() => realpathSync(path)) ?? path;
  const wanted = new Set(paths.map(real));
  return (await run("ss", ["-Hlxp"])).stdout.split("\n").flatMap((line) => {
    const path = line.split(/\s+/).find((word) => word.startsWith("/"));
    const pid = [...line.matchAll(/pid=(\d+)/g)].find(([, id]) => id !== "1")?.[1];
    const unit = path && pid && wanted.has(real(path)) ? unitOfProcess(pid) : null;
    return unit === null || foreignUnits.test(unit) ? [] : unit;
  });
}
