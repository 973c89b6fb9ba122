/** Typed access to caught errors. */

export const errorMessage = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);

/** The code of a system error, such as ENOENT; empty for any other error. */
export const errorCode = (error: unknown): string => (error as NodeJS.ErrnoException | null)?.code ?? "";
