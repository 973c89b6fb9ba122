/** The version that the bundle was built with, or `checkout` when running from source. */
declare const bulkheadAgentVersion: string | undefined;

export const agentVersion: string =
  typeof bulkheadAgentVersion === "string" ? bulkheadAgentVersion : "checkout";

/** The name of the release directory that contains a program; null if it was not installed from a release. */
export function releaseOf(program: string): string | null {
  return /\/opt\/bulkhead\/releases\/([^/]+)\/[^/]+$/.exec(program)?.[1] ?? null;
}
