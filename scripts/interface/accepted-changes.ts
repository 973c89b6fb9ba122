/** Differences from the latest release that the comparison reports, and why each one is acceptable. No tool writes this list. */

interface AcceptedChange {
  reason: string;
  /** Each is a reported line, or the end of several. */
  changes: string[];
}

export const acceptedChanges: readonly AcceptedChange[] = [];
