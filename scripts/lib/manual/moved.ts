/** Where the pages and sections of earlier releases are now. Names are those of the URLs below `/manual`. */

/** Pages that were renamed or merged into others. A page that only moved to a folder needs no entry. */
export const mergedPages: Record<string, string> = {
  console: "guides/deployments",
  history: "reference/services",
  migrating: "guides/keepalived-switch",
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
  "getting-started/production": { "set-up-alerts-and-backups": "getting-started/production#set-up-alerts" },
  "guides/pgbouncer": { "set-it-up": "guides/pgbouncer#set-up-pauses" },
  "guides/routine-work": {
    "renew-certificates-on-a-front-cluster": "guides/move-an-application-in#6-renew-the-certificates",
  },
  "getting-started/install": {
    "install-the-nodes-packages": "guides/manual-setup#install-the-nodes-packages",
    "enroll-with-ansible": "guides/manual-setup#enroll-with-ansible",
    "open-the-ports": "guides/manual-setup#open-the-ports",
  },
  "getting-started/first-site": {
    "prepare-the-servers": "guides/manual-setup#prepare-postgresql",
    "describe-the-fleet": "guides/manual-setup#describe-the-fleet",
  },
  "internals/pair-internals": {
    "interrupted-commands-and-failover-records": "internals/pair-internals#failover-history",
  },
  index: {
    "how-to-guides": "index#guides",
    troubleshooting: "guides/troubleshooting",
    "for-developers": "index#internals",
  },
  agent: {
    ports: "guides/manual-setup#open-the-ports",
  },
  alerts: {
    "reboot-a-node": "guides/alerts#silence-alerts",
    "schedule-a-maintenance-window": "guides/alerts#silence-alerts",
  },
  api: {
    "page-through-lists": "reference/api#requests",
    "follow-live-state": "reference/api#requests",
  },
  audit: {
    "what-is-recorded": "reference/audit-format#actions",
    "repeated-refusals": "reference/audit-format#actions",
  },
  cli: {
    work: "reference/cli#silence",
    "work-begin": "reference/cli#silence",
    "work-end": "reference/cli#silence-end",
  },
  console: {
    "set-up-your-first-services": "getting-started/first-site#deploy-it",
    "find-a-form": "guides/deployments#use-the-consoles-forms",
    "your-draft": "guides/deployments#use-the-consoles-forms",
    "if-another-user-deploys-first": "guides/deployments#merge-with-other-peoples-changes",
  },
  controller: {
    "install-on-debian-12-or-newer": "getting-started/install#install-the-controller",
  },
  deployments: {
    "list-and-cancel-deployments": "guides/jobs",
    "renamed-split-and-merged-rules": "internals/job-internals#watching-a-deployment",
    "change-a-cluster-that-is-converging": "guides/deployments#retry-a-stopped-deployment",
  },
  fencing: {
    "turn-it-on-or-off": "guides/fencing#watchdog-fencing",
    timers: "internals/pair-internals#watchdog-timers",
  },
  "fleet-file": {
    "network-interfaces": "reference/fleet-file#addresses",
    conflicts: "reference/fleet-file#addresses",
  },
  history: {
    metrics: "reference/services#availability",
    "retention-and-storage": "guides/database#retention",
    "when-the-controller-or-its-database-fails": "internals/service-state#history",
    api: "reference/services#availability",
  },
  jobs: {
    "concurrent-jobs": "internals/job-internals#locks",
  },
  "keepalived-switch": {
    "what-the-switch-does": "guides/keepalived-switch#switch",
  },
  migrating: {
    "from-keepalived": "guides/keepalived-switch",
    "which-setting-goes-where": "guides/keepalived-switch#import-the-configuration",
    "from-pacemaker": "guides/adoption",
    "from-windows-nlb": "guides/windows#from-windows-nlb",
    "from-a-windows-failover-cluster": "guides/windows#from-a-windows-failover-cluster",
    "when-to-stay": "introduction#when-to-choose-something-else",
    clouds: "getting-started/plan#clouds",
  },
  mscs: {
    "logs-of-a-failed-start": "reference/mscs#retries-after-a-failed-start",
    replicatedpostgresql: "guides/replicated-postgresql",
    "witness-and-fencing": "guides/fencing",
  },
  nodes: {
    "read-a-nodes-logs": "guides/nodes#inspect-a-node",
  },
  patching: {
    "what-happens-to-each-machine": "guides/patching#patch-the-fleet",
    "schedule-pause-and-cancel": "guides/patching#patch-the-fleet",
    reboots: "guides/patching#old-code",
    measured: "internals/job-internals#patch-runs",
    limits: "guides/patching#patch-the-fleet",
  },
  "run-a-cluster": {
    "remove-a-host": "guides/nodes#remove-a-node",
    commands: "guides/run-a-cluster#result-codes",
  },
  "run-a-pair": {
    readiness: "internals/service-state#protection",
    "group-states": "internals/service-state#groups",
    "add-a-group": "guides/deployments#use-the-consoles-forms",
    "take-a-node-down-for-maintenance": "guides/patching#maintain-one-machine",
  },
  secrets: {
    "choose-who-can-use-it": "guides/secrets#add-a-secret",
  },
  services: {
    "a-changed-probe-is-on-trial": "internals/service-state#a-changed-probe-is-on-trial",
    times: "internals/service-state#times",
  },
  wlbs: {
    "several-probes": "reference/wlbs#health-probes",
    "the-first-probe": "reference/wlbs#health-probes",
    "networks-without-multicast": "reference/wlbs#heartbeats",
    "nlb-parameters-without-a-direct-equivalent": "guides/windows#from-windows-nlb",
  },
  introduction: {
    "failover-times-and-limits": "getting-started/plan#choose-the-timers",
    "enroll-a-real-machine": "getting-started/install",
  },
  changelog: {
    "060": "changelog#060-commit-887dac92",
    "050": "changelog#050-commit-a47b2e47",
    "050-commit-27fe8840": "changelog#050-commit-a47b2e47",
    "030-unreleased": "changelog#030-commit-12d7d249",
  },
};
