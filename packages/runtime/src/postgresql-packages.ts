/** Debian's packages of PostgreSQL create a database cluster while they are installed. This controls how. */
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

const file = "/etc/postgresql-common/createcluster.d/bulkhead.conf";

/** `setting` is a line of createcluster.conf. It applies only during `install`, because it would also affect a later `pg_upgradecluster`. */
export async function withClusterSetting(
  setting: string,
  install: () => Promise<void> | void,
): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${setting}\n`);
  try {
    await install();
  } finally {
    await rm(file, { force: true });
  }
}
