/** Where the pages and sections of earlier releases are now. Names are those of the URLs below `/manual`. */

/** Pages that were renamed or merged into others. A page that only moved to a folder needs no entry. */
export const mergedPages: Record<string, string> = {
  site: "guides/proxies",
  "pair-engine": "internals/pair-internals",
  "decisions/0001-typescript-runs-as-it-is": "internals/decisions/0001-typescript-without-a-build",
  "decisions/0004-one-table-per-cluster": "internals/decisions/0008-tables-per-rule",
  "decisions/0005-heartbeats-by-priority": "internals/decisions/0007-heartbeat-thread",
  "decisions/0007-the-driver-has-a-thread": "internals/decisions/0007-heartbeat-thread",
  "decisions/0010-half-a-token-for-two": "internals/decisions/0010-consensus-timeout",
  "decisions/0011-a-packet-renews-the-lease": "internals/decisions/0011-lease-renewal-by-packet",
  "decisions/0012-copies-come-in-past-the-firewall":
    "internals/decisions/0012-heartbeat-copies-bypass-the-firewall",
  "decisions/0013-rare-texts-by-blocks": "internals/decisions/0013-audit-search-scans",
  "decisions/0015-a-sieve-at-tc": "internals/decisions/0015-no-ebpf-filter",
};

/** Sections that were renamed or moved: for each released page, the old anchor and its new place. */
export const movedSections: Record<string, Record<string, string>> = {
  cli: {
    work: "reference/cli#silence",
    "work-begin": "reference/cli#silence",
    "work-end": "reference/cli#silence-end",
  },
  changelog: { "030-unreleased": "changelog#030-commit-12d7d249" },
};
