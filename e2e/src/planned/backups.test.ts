/** Breaks the backups of docs/guides/pgbackrest.md in each way that Bulkhead must name. Needs `--pairs replicated`. */
import { expect, it } from "vitest";
import { cli } from "../cli.ts";
import { deploy } from "../fleet.ts";
import { backupGuide, repository, setUpBackups } from "../postgresql/guides.ts";
import { onBoth, packagedVersion } from "../postgresql/programs.ts";
import { problems, protectedPair, sh } from "../replicated/pair.ts";
import { query } from "../system.ts";

async function doctor(): Promise<string> {
  const { risks } = await query<{ risks: Record<"id" | "severity" | "message", string>[] }>("doctor.report", {
    name: "data",
    fresh: true,
  });
  const found = risks
    .filter(({ id }) => id.includes("backup"))
    .map(({ severity, message }) => `${severity}: ${message}`)
    .join("\n");
  console.log(found);
  return found;
}

const setBackup = (settings: string) =>
  deploy((yaml) =>
    yaml
      .replace(/^( +)backup:.*\n(?:\1 .*\n)*/m, "")
      .replace(/^( +)sql:\n/m, `$&$1  backup: { ${settings} }\n`),
  );

it("names no backup, a gap in the WAL, an unreachable repository, another database's stanza and an old backup", async () => {
  await protectedPair();
  expect(await doctor()).toMatch(/^serious: data\/sql has no known backup/);
  await setUpBackups(backupGuide(packagedVersion));
  // The WAL since the backup now spans two timelines.
  await cli(0, "move", "sql");
  const { primary } = await protectedPair();
  await sh(primary, "for n in 1 2 3; do runuser -u postgres -- pgbackrest --stanza=sql check; done");
  expect(await doctor()).toBe("");
  expect(await cli(0, "status", "data/sql")).toContain("The last backup of data/sql finished at");

  const segment = await sh(
    repository,
    "file=$(ls /var/lib/pgbackrest/archive/sql/*/*/*.gz | tail -2 | head -1); rm $file; basename $file | cut -c-24",
  );
  expect(await doctor()).toMatch(new RegExp(`^serious: .*has a gap \\(${segment} is missing`));
  expect(await problems()).toContain(segment);

  await sh(repository, "systemctl stop pgbackrest");
  expect(await doctor()).toMatch(/^serious: The backup repository of data\/sql is unreachable.*refused/);

  await sh(
    repository,
    `sed -i 's/=sql$/=sql,other/' /etc/pgbackrest.conf; systemctl start pgbackrest
    runuser -u postgres -- /usr/lib/postgresql/${packagedVersion}/bin/initdb -N /tmp/other
    runuser -u postgres -- pgbackrest --stanza=other --pg1-path=/tmp/other --no-online stanza-create`,
  );
  await setBackup("stanza: other");
  expect(await doctor()).toMatch(/^serious: .*belongs to another database/);

  await onBoth("date -Is -d '3 hours ago' >/srv/last-backup; chmod 644 /srv/last-backup");
  await setBackup("command: /bin/cat, args: [/srv/last-backup], maxAgeHours: 2");
  expect(await doctor()).toMatch(/^serious: .*more than 2 h ago/);
  await onBoth("date +%s >/srv/last-backup");
  expect(await doctor()).toBe("");
});
