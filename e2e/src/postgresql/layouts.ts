/** PostgreSQL as the packages of Debian and Red Hat set it up. */

export interface Layout {
  family: "Debian" | "Red Hat";
  version: number;
  /** The parent of `bin`. */
  prefix: string;
  dataDir: string;
  configDir: string;
  /** A script that creates an empty cluster. */
  create: string;
  /** A script that starts it as a systemd unit. */
  start: string;
}

/** Up to version 14, pg_createcluster puts stats_temp_directory in /run, where only pg_ctlcluster creates it. */
export function debian(version: number): Layout {
  return {
    family: "Debian",
    version,
    prefix: `/usr/lib/postgresql/${version}`,
    dataDir: `/var/lib/postgresql/${version}/main`,
    configDir: `/etc/postgresql/${version}/main`,
    create: `install -d -g postgres -m 1775 /var/log/postgresql
      pg_createcluster --locale C.UTF-8 --port 5432 ${version} main -- --no-sync`,
    start: `systemctl start postgresql@${version}-main`,
  };
}

const redHatSettings = `logging_collector = on
log_filename = 'postgresql-%a.log'
log_truncate_on_rotation = on
unix_socket_directories = '/run/postgresql, /tmp'`;

export function redHat(version: number, dataDir = `/var/lib/pgsql/${version}/data`): Layout {
  const prefix = `/usr/pgsql-${version}`;
  const server = `${prefix}/bin/${version <= 15 ? "postmaster" : "postgres"}`;
  return {
    family: "Red Hat",
    version,
    prefix,
    dataDir,
    configDir: dataDir,
    // The bind mount puts the data on the disk that loses unwritten data in a power loss.
    create: `install -d -o postgres -g postgres -m 700 /var/lib/postgresql/pgsql /var/lib/pgsql
      echo '/var/lib/postgresql/pgsql /var/lib/pgsql none bind' >/etc/fstab; mount /var/lib/pgsql
      runuser -u postgres -- ${prefix}/bin/initdb --locale C.UTF-8 --no-sync ${dataDir}
      echo "${redHatSettings}" >>${dataDir}/postgresql.conf`,
    start: `systemd-run --collect --unit postgresql-${version} --uid postgres -p KillMode=mixed -p KillSignal=SIGINT ${server} -D ${dataDir}`,
  };
}

/** A script that removes the clusters of both layouts. */
export const removeClusters = `systemctl stop 'postgresql*'
  ! mountpoint -q /var/lib/pgsql || umount /var/lib/pgsql
  : >/etc/fstab
  rm -rf /var/lib/pgsql /var/lib/postgresql/* /etc/postgresql/* /var/log/postgresql /run/postgresql/*`;
