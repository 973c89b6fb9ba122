/** When each slice must run: for every release, or when its code has changed. */
import type { Part } from "./part.ts";

/** Data, upgrades and the application. Keep the set under three hours: `npm test -- --list` adds it up. */
const releaseSet = [
  /^backup-/,
  /^database-(backup|move-in|upgrade|interrupted-)/,
  /^replica-(faults|unfenced)/,
  /^postgresql-/,
  /^pair-commands$/,
  /^upgrade-/,
  /^package-trixie$/,
  /^application/,
];

export const isForRelease = (name: string): boolean => releaseSet.some((names) => names.test(name));

const core = (...folders: string[]): string[] => folders.map((name) => `packages/core/src/${name}`);
const features = (...folders: string[]): string[] =>
  folders.map((name) => `apps/controller/src/features/${name}`);

/** A slice has the code of every row that matches its name. Shared code is in no row, because CI covers it. */
export const codeOfSlices: readonly [names: RegExp, paths: readonly string[]][] = [
  [
    /front|^(import|keepalived|long-packets|coverage-port-rule|vms-uploads)$/,
    ["agents/wlbs", "packages/nft", ...core("wlbs")],
  ],
  [
    /^(import|keepalived)$/,
    ["agents/node/src/keepalived", ...core("keepalived"), ...features("keepalived-switch")],
  ],
  [
    /^(pair|replica|planned|coverage-(?!port)|vms-(?!.*front)|fencing|adoption|postgresql|long-resource)/,
    ["agents/mscs", "packages/pacemaker", ...core("mscs")],
  ],
  [/^(database|backup|postgresql)-/, ["agents/postgresql", ...core("mscs/backups", "mscs/databases")]],
  [/^database-/, features("postgresql", "jobs")],
  [/^planned-/, ["agents/node/src/pools", ...core("pools"), ...features("pools")]],
  [
    /^(patch|random-jobs|application)|drill$/,
    ["agents/node/src/patch", ...core("patching"), ...features("patching", "jobs")],
  ],
  [/^(application|releases)/, ["agents/wlbs/src/workers", ...core("releases"), ...features("releases")]],
  [
    /^application-settings$/,
    [
      "agents/node/src/systemd",
      "docs/guides/application-settings.md",
      ...features("deployments", "restarts"),
    ],
  ],
  [/drill$/, [...core("drills"), ...features("drills")]],
  [/^(rollback|crash|random-jobs)$/, [...core("deployments", "doctor"), ...features("deployments")]],
  [/^(truth|coverage-)/, [...core("services", "outside"), ...features("services")]],
  [/^console|^database-page$/, ["apps/console", "packages/ui"]],
  [
    /^(machines|production|first-site|second-day|safe-defaults|manual)/,
    ["agents/node/src/enrollment", "apps/cli", "docs/getting-started"],
  ],
  [
    /^safe-defaults$/,
    ["agents/postgresql", "docs/guides/controller-backups.md", ...features("backup-copies")],
  ],
  [/^manual-guides$/, ["docs/guides"]],
  [/package|^upgrade-/, ["scripts/lib/package", "agents/node/src/update", "packages/protocol", "prisma"]],
  [/^long-(unit|simulation|exploration|safeguards)$/, ["packages/core", "packages/testkit"]],
  [/^long-integration$/, ["apps/controller", "apps/lab"]],
];

/** The paths whose change outdates the slice's result, including its end-to-end tests. */
export const codeOf = ({ name, covers = [] }: Part): string[] => [
  ...codeOfSlices.filter(([names]) => names.test(name)).flatMap(([, paths]) => paths),
  ...covers.map((place) => `e2e/${place}`),
];
