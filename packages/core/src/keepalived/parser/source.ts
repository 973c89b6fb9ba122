/** The input of an import: files, positions in them, and limits. */

export interface ConfigFile {
  path: string;
  text: string;
}

export interface Position {
  file: string;
  /** 1-based. */
  line: number;
}

/** Returns the files that an `include` names, in order. The pattern is already resolved against the including file. */
export type IncludeFiles = (pattern: string) => ConfigFile[];

export const importLimits = {
  /** Per host, with its included files. */
  characters: 1_000_000,
  hosts: 32,
  includes: 500,
  includeDepth: 16,
  /** Per host, after parameters and loops are expanded. */
  statements: 20_000,
  /** keepalived ignores a longer line. */
  lineLength: 1023,
  addresses: 1024,
} as const;

/** The input cannot be imported. The message never quotes a line, which may have a password. */
export class ImportError extends Error {
  constructor(at: Position | string | null, message: string) {
    const place = at === null ? "" : `${typeof at === "string" ? at : `${at.file}, line ${at.line}`}: `;
    super(`${place}${message}`);
  }
}
