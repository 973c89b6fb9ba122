/** The risks of the controller itself: alerts, backups, its database connection and its standby. */

import { fixTo, fixWith } from "../fixes/fix.ts";
import { defineMessages } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { Place } from "../problems/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

export interface ControllerReadiness {
  place: Place;
  /** `untested`: no test notification was sent since its settings last changed. */
  contacts: readonly { name: string; state: "works" | "fails" | "untested" }[];
  /** Another service alerts when the controller's requests stop. */
  hasDeadMansSwitch: boolean;
  lastBackupAt: number | null;
  /** The last backup that the package has written to the controller's own disk. It doesn't count as `lastBackupAt`. */
  lastNightlyBackupAt?: number | null;
  /** What TLS verifies about the database server. `local`: the connection never leaves the machine. */
  database: { sslmode: string; verifies: "local" | "host" | "authority" | "nothing" };
  /** The other controllers. `obstacle` says why one could not take over. */
  standbys: readonly { url: string; obstacle: string | null }[];
}

/** Where the package's timer writes its backups. */
export const nightlyBackupDirectory = "/var/backups/bulkhead";

const backupAgeMaxMs = 7 * 86_400_000;

type Contacts = ControllerReadiness["contacts"];

const contactText = ({ name, state }: Contacts[number]): string =>
  state === "fails"
    ? `The last delivery or test failed for ${name}.`
    : `${name} has not been tested with its current settings.`;

const backupFix = "Run bulkhead server backup FILE every night, and copy the file to another machine.";
const withoutStandby = "If the controller fails, nodes still fail over, but nobody is notified.";

const say = defineMessages({
  "no-contact": () => ({
    message: "Nobody is notified of a failure.",
    evidence: ["There is no contact point."],
    fix: "Add a contact point in Settings or with bulkhead alerts, and send it a test.",
    repair: { advice: null, actions: [{ kind: "show", what: "contacts", name: "" } as const] },
  }),
  "contact-untested": (contact: string, all: Contacts) => ({
    message: "Alerts may reach nobody: no contact point has passed a test.",
    evidence: all.map(contactText),
    ...fixTo("send a test", { kind: "testContact", contact }),
  }),
  "contacts-failing": (contact: string, all: Contacts) => ({
    message: "Nobody is notified of a failure.",
    evidence: all.map(contactText),
    ...fixWith`Correct the contact point or repair its receiver, then ${{ kind: "testContact", contact }}.`,
  }),
  "no-backup": () => ({
    message: "The controller has no backup. If its disk is lost, every node must be enrolled again.",
    evidence: ["No backup is recorded."],
    fix: backupFix,
  }),
  "backup-old": (at: number, now: number) => ({
    message: `The controller's last backup is ${duration(now - at)} old.`,
    evidence: [`It was made at ${new Date(at).toISOString()}.`],
    fix: backupFix,
  }),
  "backup-on-controller": (at: number) => ({
    message:
      "The controller's backups are on its own machine. If that disk is lost, every node must be enrolled again.",
    evidence: [`The last nightly backup was made at ${new Date(at).toISOString()}.`],
    fix: `Copy ${nightlyBackupDirectory} to another machine regularly, and keep the passphrase there too. Then accept this risk.`,
  }),
  "database-unverified": ({ sslmode, verifies }: ControllerReadiness["database"]) => ({
    message: "Another machine could pose as the controller's database.",
    evidence: [
      `With sslmode=${sslmode}, the controller ${verifies === "nothing" ? "requires no valid certificate" : "does not check the certificate's host name"}.`,
    ],
    fix: "Add sslmode=verify-full and sslrootcert=FILE to the database URL.",
  }),
  "no-standby": () => ({
    message: withoutStandby,
    evidence: ["There is no standby controller, and no working dead man's switch."],
    fix: "Add a dead man's switch as a contact point, or add a standby controller.",
    repair: { advice: null, actions: [{ kind: "show", what: "contacts", name: "" } as const] },
  }),
  "standbys-unready": (standbys: ControllerReadiness["standbys"]) => ({
    message: withoutStandby,
    evidence: standbys.map(({ url, obstacle }) => `${url}: ${obstacle}`),
    fix: "Repair the standby controller. See bulkhead controllers.",
  }),
});

export function controllerRisks(facts: ControllerReadiness, now: number): Risk[] {
  const risks = [contactRisk(facts), backupRisk(facts, now), databaseRisk(facts), standbyRisk(facts)];
  return risks.filter((risk) => risk !== null);
}

function contactRisk({ place, contacts }: ControllerReadiness): Risk | null {
  const [first] = contacts;
  if (first === undefined) return createRisk("no-alert-contact", { place }, say("no-contact"));
  if (contacts.some(({ state }) => state === "works")) return null;
  const untested = contacts.find(({ state }) => state === "untested")?.name;
  return untested === undefined
    ? createRisk("no-alert-contact", { place }, say("contacts-failing", first.name, contacts))
    : createRisk(
        "no-alert-contact",
        { place, severity: "warn" },
        say("contact-untested", untested, contacts),
      );
}

function backupRisk(
  { place, lastBackupAt, lastNightlyBackupAt }: ControllerReadiness,
  now: number,
): Risk | null {
  if (lastBackupAt !== null && now - lastBackupAt <= backupAgeMaxMs) return null;
  const at = Math.max(lastBackupAt ?? 0, lastNightlyBackupAt ?? 0);
  if (at === 0) return createRisk("no-recent-backup", { place }, say("no-backup"));
  if (now - at <= backupAgeMaxMs)
    return createRisk("backup-on-controller", { place }, say("backup-on-controller", at));
  return createRisk("no-recent-backup", { place, severity: "warn" }, say("backup-old", at, now));
}

function databaseRisk({ place, database }: ControllerReadiness): Risk | null {
  if (database.verifies === "local" || database.verifies === "host") return null;
  const severity = database.verifies === "nothing" ? "error" : "warn";
  return createRisk("database-unverified", { place, severity }, say("database-unverified", database));
}

function standbyRisk({ place, standbys, hasDeadMansSwitch }: ControllerReadiness): Risk | null {
  if (standbys.length === 0)
    return hasDeadMansSwitch ? null : createRisk("single-controller", { place }, say("no-standby"));
  if (standbys.some(({ obstacle }) => obstacle === null)) return null;
  return createRisk("single-controller", { place, severity: "warn" }, say("standbys-unready", standbys));
}
