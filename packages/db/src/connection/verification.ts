/** What a database URL makes the controller verify about the server. */
import { isRemote, readSettings } from "./settings.ts";
import { tlsOptions } from "./tls.ts";

export interface ServerVerification {
  sslmode: string;
  /** `local`: every server is on a Unix socket or on loopback. */
  verifies: "local" | "host" | "authority" | "nothing";
}

export function serverVerification(url: string): ServerVerification {
  const { servers, parameters } = readSettings(url);
  const { sslmode = "" } = parameters;
  const remote = servers.find(isRemote);
  if (remote === undefined) return { sslmode, verifies: "local" };
  if (sslmode === "verify-full") return { sslmode, verifies: "host" };
  // The other modes fall back to plain text.
  if (sslmode !== "require" && sslmode !== "verify-ca") return { sslmode, verifies: "nothing" };
  // Only a root certificate of the admin's comes with revocation lists. With the system's, the host name is checked.
  const { rejectUnauthorized, crl } = tlsOptions(parameters, remote.host);
  return { sslmode, verifies: !rejectUnauthorized ? "nothing" : crl ? "authority" : "host" };
}
