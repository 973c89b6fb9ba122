/** The risks of the controller itself: alerts, backups, its database connection and its standby. */

import { fixTo, fixWith } from "../fixes/fix.ts";
import { duration } from "../format/format.ts";
import type { Place } from "../problems/index.ts";
import { createRisk } from "./create.ts";
import type { Risk } from "./risk.ts";

export interface ControllerReadiness {
  place: Place;
  /** `untested`: no test notification was sent since its settings last changed. */
  contacts: readonly { name: string; state: "works" | "fails" | "untested" }[];
  lastBackupAt: number | null;
  /** What TLS verifies about the database server. `local`: the connection never leaves the machine. */
  database: { sslmode: string; verifies: "local" | "host" | "authority" | "nothing" };
  /** The other controllers. `obstacle` says why one could not take over. */
  standbys: readonly { url: string; obstacle: string | null }[];
}

const backupAgeMaxMs = 7 * 86_400_000;

export function controllerRisks(facts: ControllerReadiness, now: number): Risk[] {
  return [contactRisk(facts), backupRisk(facts, now), databaseRisk(facts), standbyRisk(facts)].filter(
    (risk) => risk !== null,
  );
}

function contactRisk({ place, contacts }: ControllerReadiness): Risk | null {
  if (contacts.some(({ state }) => state === "works")) return null;
  const untested = contacts.find(({ state }) => state === "untested");
  const evidence = contacts.map(({ name, state }) =>
    state === "fails"
      ? `The last delivery or test failed for ${name}.`
      : `${name} has not been tested with its current settings.`,
  );
  if (untested)
    return createRisk("no-alert-contact", place, {
      severity: "warning",
      message: "Alerts may reach nobody: no contact point has passed a test.",
      evidence,
      ...fixTo("send a test", { kind: "testContact", contact: untested.name }),
    });
  const [failing] = contacts;
  return createRisk("no-alert-contact", place, {
    message: "Nobody is notified of a failure.",
    evidence: failing ? evidence : ["There is no contact point."],
    ...(failing
      ? fixWith`Correct the contact point or repair its receiver, then ${{ kind: "testContact", contact: failing.name }}.`
      : { fix: "Add a contact point in Settings or with bulkhead alerts, and send it a test." }),
  });
}

function backupRisk({ place, lastBackupAt }: ControllerReadiness, now: number): Risk | null {
  if (lastBackupAt !== null && now - lastBackupAt <= backupAgeMaxMs) return null;
  const fix = "Run bulkhead server backup FILE every night, and copy the file to another machine.";
  return createRisk(
    "no-recent-backup",
    place,
    lastBackupAt === null
      ? {
          message: "The controller has no backup. If its disk is lost, every node must be enrolled again.",
          evidence: ["No backup is recorded."],
          fix,
        }
      : {
          severity: "warning",
          message: `The controller's last backup is ${duration(now - lastBackupAt)} old.`,
          evidence: [`It was made at ${new Date(lastBackupAt).toISOString()}.`],
          fix,
        },
  );
}

function databaseRisk({ place, database: { sslmode, verifies } }: ControllerReadiness): Risk | null {
  if (verifies === "local" || verifies === "host") return null;
  return createRisk("database-unverified", place, {
    severity: verifies === "nothing" ? "serious" : "warning",
    message: "Another machine could pose as the controller's database.",
    evidence: [
      `With sslmode=${sslmode}, the controller ${verifies === "nothing" ? "requires no valid certificate" : "does not check the certificate's host name"}.`,
    ],
    fix: "Add sslmode=verify-full and sslrootcert=FILE to the database URL.",
  });
}

function standbyRisk({ place, standbys }: ControllerReadiness): Risk | null {
  if (standbys.some(({ obstacle }) => obstacle === null)) return null;
  const message = "If the controller fails, nodes still fail over, but nobody is notified.";
  return createRisk(
    "single-controller",
    place,
    standbys.length === 0
      ? {
          message,
          evidence: ["There is no standby controller."],
          fix: "Add a standby controller, or monitor /readyz from another machine.",
        }
      : {
          severity: "warning",
          message,
          evidence: standbys.map(({ url, obstacle }) => `${url}: ${obstacle}`),
          fix: "Repair the standby. See bulkhead controllers.",
        },
  );
}
