/** The refusals of a new password, and the progress of its job. */
import { defineMessages, formatList, withPeriod } from "@bulkhead/core/fleet";
import { shortHash } from "@bulkhead/core/format";

const unchanged = (name: string): string => `The password of ${name} was not changed`;

export const say = defineMessages({
  "fleet-secret": (name: string) => ({
    message: unchanged(name),
    reason: "An application gets its connection string from a secret of the whole fleet.",
    fix: "Ask an admin of the whole fleet to change it.",
  }),
  busy: (name: string, job: string) => ({
    message: unchanged(name),
    reason: `Job ${shortHash(job)} is changing the database or its application.`,
    fix: "Wait for it to finish, and try again.",
  }),
  "other-string": (name: string, secret: string) => ({
    message: unchanged(name),
    reason: `The deployed secret ${secret} doesn't connect straight to the database as ${name}. A pooler such as PgBouncer would not know a second login.`,
    fix: "Change the password in psql and in the pooler, and store the secret again.",
  }),
  "long-name": (name: string) => ({
    message: unchanged(name),
    reason: "The hosts need a second login while they restart, whose name would be too long for PostgreSQL.",
    fix: "Change the password in psql, and store the secret again.",
  }),
  "two-logins": (name: string, clusters: string[]) => ({
    message: unchanged(name),
    reason: `${formatList(clusters)} have different versions of its connection string, so both of its logins are in use.`,
    fix: "Apply the fleet file again, and then change the password.",
  }),
  "hosts-behind": (name: string, hosts: string[]) => ({
    message: unchanged(name),
    reason: `The application on ${formatList(hosts)} has earlier settings, so both of its logins may be in use.`,
    fix: "Run bulkhead problems for the fix, and then change the password.",
  }),
  "not-set": (name: string, why: string) => ({
    message: `${name} has no new password`,
    reason: withPeriod(why),
    fix: "Fix the cause, and try again.",
  }),
  deploying: (deployment: string) =>
    `Deployment ${shortHash(deployment)} gives the hosts the new connection string.`,
  "not-deployed": (deployment: string, why: string | null) =>
    `Deployment ${shortHash(deployment)} did not succeed.${why ? ` ${withPeriod(why)}` : ""}`,
  replaced: (secret: string) => `Another value of the secret ${secret} was deployed meanwhile.`,
  awaiting: (hosts: string[]) => `Waiting until the application on ${formatList(hosts)} has restarted.`,
  "no-primary": (id: string) => `Waiting until ${id} has a primary.`,
  changed: (name: string, login: string) =>
    `The application logs in as ${login} with the new password. The previous password of ${name} no longer works.`,
  "still-valid": (name: string) =>
    `The previous password of ${name} may still work. To replace it, change the password again.`,
});
