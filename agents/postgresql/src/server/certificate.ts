/** Saves the fleet's certificate for a database's resource agent, which decides whether the server uses it (ocf/replicated/certificate.sh). */

import { hash } from "node:crypto";
import { join } from "node:path";
import { serverCertificateFile } from "@bulkhead/core/mscs";
import type { BundleSecrets } from "@bulkhead/protocol";
import { writeIfChanged } from "@bulkhead/runtime";
import type { PairDatabase } from "./database.ts";
import { type Machine, writePrivate } from "./machine.ts";
import { literal } from "./psql.ts";

const digest = (text: string): string => hash("sha256", text).slice(0, 12);

export const caFileOf = ({ paths }: Machine, { id }: PairDatabase): string =>
  join(paths.config, id, "root.crt");

const serverFileOf = ({ paths }: Machine, { id }: PairDatabase): string =>
  join(paths.config, id, serverCertificateFile);

/** A bundle without one leaves the files in place. Returns true if the certificate has changed. */
export async function writeCertificate(
  machine: Machine,
  target: PairDatabase,
  tls: BundleSecrets["databaseTls"],
): Promise<boolean> {
  if (!tls?.server) return false;
  const { caCert, server } = tls;
  await writeIfChanged(caFileOf(machine, target), `${caCert}\n`, 0o644);
  // In one file, so that a reload cannot find the certificate with another key.
  const text = [`${digest(caCert)}:${digest(server.cert)}`, server.cert, server.key, ""].join("\n");
  return writePrivate(machine.run, serverFileOf(machine, target), text);
}

/** An SQL condition: the server uses that certificate. */
export const usesCertificateSql = (machine: Machine, target: PairDatabase): string =>
  `(current_setting('ssl')::bool AND current_setting('ssl_cert_file') = ${literal(serverFileOf(machine, target))})`;
