/** The risks of the controller itself: alerts, backups, its database connection and its standby. */

import { fixTo, fixWith } from "../fixes/fix.ts";
import { defineMessages } from "../fleet/index.ts";
import { duration } from "../format/format.ts";
import type { Place } from "../problems/index.ts";
import { copyAgeMaxMs } from "./backup-copies.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

export interface ControllerReadiness {
  place: Place;
  /** `untested`: no test notification was sent since its settings last changed. */
  contacts: readonly { name: string; state: "ready" | "failing" | "untested" }[];
  /** Another service alerts when the controller's requests stop. */
  hasDeadMansSwitch: boolean;
  lastBackupAt: number | null;
  /** The last backup that the package has written to the controller's own disk. It doesn't count as `lastBackupAt`. */
  lastNightlyBackupAt?: number | null;
  /** The newest backup that a node on another machine keeps. */
  lastCopyAt: number | null;
  /** An admin has shown that they have the passphrase of those backups. */
  isPassphraseSaved: boolean;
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
  state === "failing"
    ? `The last delivery or test failed for ${name}.`
    : `${name} has not been tested with its current settings.`;

const backupFix =
  "Connect another machine that has a current agent. The controller then keeps its backups there.";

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
    fix: backupFix,
  }),
  "passphrase-not-saved": () => ({
    message: "If the controller's machine dies, its backups on the other machines cannot be opened.",
    evidence: ["No admin has confirmed that they have saved the passphrase."],
    fix: "Save the passphrase outside the fleet. On the controller's machine, run: bulkhead server passphrase",
  }),
  "database-unverified": ({ sslmode, verifies }: ControllerReadiness["database"]) => ({
    message: "Another machine could pose as the controller's database.",
    evidence: [
      `With sslmode=${sslmode}, the controller ${verifies === "nothing" ? "requires no valid certificate" : "does not check the certificate's host name"}.`,
    ],
    fix: "Add sslmode=verify-full and sslrootcert=FILE to the database URL.",
  }),
  "no-dead-mans-switch": () => ({
    message: "If the controller's machine dies, nobody is notified, of that or of any later failure.",
    evidence: ["There is no working dead man's switch."],
    fix: "At a service such as Healthchecks, create a check that expects a request every minute. Save its URL in a file, and run: bulkhead alerts add deadman NAME --to-file FILE",
    repair: {
      advice:
        "At a service such as Healthchecks, create a check that expects a request every minute. Add its URL as a dead man's switch.",
      actions: [{ kind: "show", what: "contacts", name: "" } as const],
    },
  }),
  "standbys-unready": (standbys: ControllerReadiness["standbys"]) => ({
    message: "No standby controller could take over. If the controller fails, nodes still fail over.",
    evidence: standbys.map(({ url, obstacle }) => `${url}: ${obstacle}`),
    fix: "Repair the standby controller. See bulkhead controllers.",
  }),
});

export function controllerRisks(facts: ControllerReadiness, now: number): Risk[] {
  const risks = [
    contactRisk(facts),
    watchRisk(facts),
    backupRisk(facts, now),
    passphraseRisk(facts),
    databaseRisk(facts),
    standbyRisk(facts),
  ];
  return risks.filter((risk) => risk !== null);
}

function contactRisk({ place, contacts }: ControllerReadiness): Risk | null {
  const [first] = contacts;
  if (first === undefined) return createRisk("no-alert-contact", { place }, say("no-contact"));
  if (contacts.some(({ state }) => state === "ready")) return null;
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
  { place, lastBackupAt, lastNightlyBackupAt, lastCopyAt }: ControllerReadiness,
  now: number,
): Risk | null {
  if (lastCopyAt !== null && now - lastCopyAt <= copyAgeMaxMs) return null;
  if (lastBackupAt !== null && now - lastBackupAt <= backupAgeMaxMs) return null;
  if (lastNightlyBackupAt && now - lastNightlyBackupAt <= backupAgeMaxMs)
    return createRisk("backup-on-controller", { place }, say("backup-on-controller", lastNightlyBackupAt));
  const at = Math.max(lastBackupAt ?? 0, lastNightlyBackupAt ?? 0, lastCopyAt ?? 0);
  if (at === 0) return createRisk("no-recent-backup", { place }, say("no-backup"));
  return createRisk("no-recent-backup", { place, severity: "warn" }, say("backup-old", at, now));
}

function databaseRisk({ place, database }: ControllerReadiness): Risk | null {
  if (database.verifies === "local" || database.verifies === "host") return null;
  const severity = database.verifies === "nothing" ? "error" : "warn";
  return createRisk("database-unverified", { place, severity }, say("database-unverified", database));
}

/** A standby is no substitute, because it can lose its database or its network together with the active controller. */
function watchRisk({ place, hasDeadMansSwitch }: ControllerReadiness): Risk | null {
  return hasDeadMansSwitch ? null : createRisk("no-dead-mans-switch", { place }, say("no-dead-mans-switch"));
}

function passphraseRisk({ place, lastCopyAt, isPassphraseSaved }: ControllerReadiness): Risk | null {
  if (lastCopyAt === null || isPassphraseSaved) return null;
  return createRisk("passphrase-not-saved", { place }, say("passphrase-not-saved"));
}

function standbyRisk({ place, standbys }: ControllerReadiness): Risk | null {
  if (standbys.length === 0 || standbys.some(({ obstacle }) => obstacle === null)) return null;
  return createRisk("single-controller", { place }, say("standbys-unready", standbys));
}
