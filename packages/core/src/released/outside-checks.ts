/** The results of observers with agents up to version 0.4. */
import type { CheckResult } from "../outside/check.ts";

export function isTimeout(result: CheckResult): boolean {
  return result.isTimeout ?? String(result.text).startsWith("no response");
}
