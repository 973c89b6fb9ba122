/**
 * A PostgreSQL role has one password, and the hosts of an application restart one at a time. So a user has two logins that take turns:
 * the next one gets the new password, and the previous one loses its password when no host has it any more.
 */
import { formatList } from "../../fleet/index.ts";

/** Bulkhead creates no other name with a dot. */
export const alternateSuffix = ".alt";
const nameBytesMax = 63;

/** Null if it would be too long, or if `user` is one. */
export function alternateOf(user: string): string | null {
  const login = `${user}${alternateSuffix}`;
  return user.endsWith(alternateSuffix) || new TextEncoder().encode(login).length > nameBytesMax
    ? null
    : login;
}

/** What a change of the password does. `clusters` have the user's connection string from Bulkhead. */
export function passwordEffects(user: string, clusters: readonly string[]): string[] {
  const others = "cannot log in until you give it the new connection string. Open sessions continue.";
  return clusters.length === 0
    ? [`The previous password of ${user} stops working at once. A client that has it ${others}`]
    : [
        `The application of ${formatList(clusters)} restarts with the new password, one host at a time.`,
        `Then the previous password stops working. Any other client of ${user} ${others}`,
      ];
}
