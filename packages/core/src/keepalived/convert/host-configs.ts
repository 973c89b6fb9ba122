/** Parses each file as the hosts that use it read it. A file with `@host` lines describes several hosts. */
import { ImportError, importLimits } from "../parser/source.ts";
import { type Config, findAll, findLast, parseConfig, type Statement } from "../parser/statements.ts";
import type { HostFile } from "./types.ts";

export interface HostConfig extends Config {
  file: HostFile;
  /** The host's name, if the user or an `@host` line gives it. */
  name: string | null;
  root: { children: Statement[] };
  /** The statements of all `global_defs` blocks. */
  globals: { children: Statement[] };
}

export function readHostConfigs(files: readonly HostFile[]): HostConfig[] {
  const tooMany = new ImportError(
    null,
    `A cluster has at most ${importLimits.hosts} hosts. Give one file per host.`,
  );
  if (files.length > importLimits.hosts) throw tooMany;
  const parsed = files.map((file) => configFor(file, file.host));
  const included = new Set(parsed.flatMap((config) => config.files.slice(1)));
  // Each host may have a copy of one file with @host lines.
  const isCopy = ({ file, hostIds }: HostConfig, at: number) =>
    hostIds.size > 0 && file.host === null && files.slice(0, at).some(({ text }) => text === file.text);
  const mains = parsed.filter((config, at) => !included.has(config.file.path) && !isCopy(config, at));
  const configs = new Map<string, HostConfig>();
  for (const config of mains.length > 0 ? mains : parsed.slice(0, 1)) {
    const { file, hostIds, hasNegation } = config;
    if (hostIds.size > importLimits.hosts) throw tooMany;
    if (file.host !== null && configs.has(file.host.toLowerCase()))
      throw new ImportError(
        null,
        `${file.host} has two files. Give its main file, and include the other from there.`,
      );
    // With one file per host, a named file stands for that host alone.
    const others =
      file.host !== null && files.length > 1 ? [] : [...hostIds].filter((id) => !isSameHost(id, file.host));
    const isItself = file.host !== null || hostIds.size === 0 || (hasNegation && hostIds.size === 1);
    const ownId = [...hostIds].find((id) => isSameHost(id, file.host));
    if (file.host !== null && hostIds.size > 1 && ownId === undefined && !hasNegation)
      throw new ImportError(
        file.path,
        `its @host lines are for ${[...hostIds].join(", ")}, not for ${file.host}. Import it without a host name.`,
      );
    const own = ownId === undefined ? config : { ...configFor(file, ownId), name: file.host };
    for (const each of [...(isItself ? [own] : []), ...others.map((id) => configFor(file, id))]) {
      const key = each.name?.toLowerCase() ?? `/${file.path}`;
      const earlier = configs.get(key)?.file.path;
      if (earlier !== undefined && earlier !== file.path)
        throw new ImportError(
          null,
          `${earlier} and ${file.path} both describe ${each.name}. Name the host of each file.`,
        );
      configs.set(key, each);
    }
    if (configs.size > importLimits.hosts) throw tooMany;
  }
  for (const { file, statements, directives } of configs.values())
    if (!statements.some(({ kind }) => kind === "known") && directives.length === 0)
      throw new ImportError(
        file.path,
        statements.length === 0 ? "the file is empty." : "this is not a keepalived configuration.",
      );
  return [...configs.values()];
}

const shortName = (name: string): string => name.replace(/\..*/s, "");

export const isSameHost = (a: string, b: string | null): boolean =>
  b !== null && shortName(a).toLowerCase() === shortName(b).toLowerCase();

function configFor(file: HostFile, name: string | null): HostConfig {
  const config = parseConfig(file, { hostId: name, include: file.include });
  const root = { children: config.statements };
  if (findAll(root, "virtual_server").length > importLimits.addresses)
    throw new ImportError(file.path, `it has more than ${importLimits.addresses} virtual servers.`);
  const globals = { children: findAll(root, "global_defs").flatMap(({ children }) => children) };
  return { ...config, file, name, root, globals };
}

/** The user and group of a script: its own, or else those of `script_user`. */
export const accountOf = (config: HostConfig, own: readonly string[] = []): readonly string[] =>
  own.length > 0 ? own : (findLast(config.globals, "script_user")?.values ?? []);
