/** Describes a process that may be a server. */

export interface ServerProcess {
  program: string;
  /** Its systemd unit. */
  unit: string | null;
  /** The CIB ID of the resource that started it. */
  resource: string | null;
  /** The ports on which it listens. */
  ports: number[];
}

/** `file` is a program or library that it runs, and that has been replaced on disk. */
export type OutdatedServer = ServerProcess & { file: string };

export function isInUnit({ unit }: ServerProcess, name: string): boolean {
  return unit === name || unit === `${name}.service`;
}
