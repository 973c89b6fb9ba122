/** The validation report (Test-Cluster) as data. */

export type ValidationCategory = "inventory" | "network" | "storage" | "configuration";
export type ValidationResult = "pass" | "warning" | "fail" | "skipped";

export interface ValidationTest {
  /** Stable, for example `network.two-links`. */
  id: string;
  category: ValidationCategory;
  title: string;
  result: ValidationResult;
  /** The test's findings, in a sentence or a few lines. */
  found: string;
  /** The values that tell these findings from others of the same test, regardless of their wording. */
  about?: string[];
  /** The fix, or null if the test passed. */
  cure: string | null;
  /** The node that was tested, or null for a test of the whole pair. */
  node: string | null;
}

export interface ValidationReport {
  id: string;
  pair: string;
  nodes: string[];
  /** Epoch milliseconds. */
  at: number;
  by: string;
  /** The worst result of any test. */
  result: Exclude<ValidationResult, "skipped">;
  tests: ValidationTest[];
  /** Hash of the plan that was validated, or null if the running pair was validated. */
  planHash: string | null;
}
