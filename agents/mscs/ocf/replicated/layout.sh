# Finds the data, the programs and the peer.
# State files: claim members

corosync_conf=/etc/corosync/corosync.conf
corosync_key=/etc/corosync/authkey
# With less than two WAL segments of free space, a server cannot be relied on to start or be promoted.
min_free_mb=32
# What the admin must fix before the server can run here.
unusable=''
free_mb=0 is_full=''
pair='' peer='' peer_hosts='' all_hosts='' target=''

data_directory_in() {
  sed -n "s/^[[:space:]]*data_directory[[:space:]=]*'\([^']*\)'.*/\1/p" "$1" 2>/dev/null | tail -n 1
}

# Finds Debian's cluster: the one in data_directory, the one that the pair already uses, or the only one.
find_cluster() {
  local clusters file candidate
  clusters=0
  for file in /etc/postgresql/*/*/postgresql.conf; do
    [ -f "$file" ] || continue
    candidate=$(data_directory_in "$file")
    [ -z "$data" ] || [ "$(readlink -m "$candidate")" = "$(readlink -m "$data")" ] || continue
    use_server "$data" "$file" "$programs"
    clusters=$((clusters + 1))
    [ ! -e "$candidate/$standing_name" ] || return 0
  done
  [ "$clusters" -le 1 ]
}

# find_programs MAJOR: the version is empty if there is no data yet.
find_programs() {
  local wanted directory
  wanted=$1
  [ -n "$wanted" ] || case "$config" in /etc/postgresql/*) wanted=${config#/etc/postgresql/}; wanted=${wanted%%/*} ;; esac
  [ -n "$wanted" ] || case "$data" in /var/lib/pgsql/[0-9]*/data) wanted=${data%/data}; wanted=${wanted##*/} ;; esac
  for directory in /usr/lib/postgresql/${wanted:-*}/bin /usr/pgsql-${wanted:-*}/bin /usr/bin; do
    [ ! -x "$directory/pg_ctl" ] || break
  done
  use_server "$data" "$config" "$directory"
}

# The first resource that starts in a directory keeps it until it stops.
claim_directory() {
  local claim claimed
  for claim in "${state%/*}"/bulkhead-*.d/claim "${state%/*}"/bulkhead-*.d/layout; do
    [ "${claim%/*}" != "$state" ] && [ -s "$claim" ] || continue
    read -r claimed <"$claim"
    [ "$claimed" != "$data" ] || return 1
  done
  [ "$role" = stopped ] || remember claim "$data"
  return 0
}

release_directory() { forget claim; }

use_data() { use_server "$1" "$config" "$programs"; }
set_unusable() { unusable=$1; }

# no_data REASON: keeps every step away from a directory that may not be ours.
no_data() {
  unusable=$1
  use_data /nonexistent
}

# Sets $data, $config, $programs and $major, or $unusable to what the admin must fix. They don't change while
# the server runs.
locate() {
  local data_major=''
  unusable=
  [ ! -s "$state/layout" ] || { recall_layout; return; }
  use_server "$OCF_RESKEY_data_directory" "$OCF_RESKEY_config_file" "$OCF_RESKEY_program_directory"
  set_major ''
  if [ -z "$config" ] && ! find_cluster; then
    no_data "$me has several PostgreSQL clusters in /etc/postgresql. Set dataDir in the fleet file."
    return
  fi
  [ -n "$data" ] || use_data "$(data_directory_in "$config")"
  [ -n "$data" ] || [ ! -d /var/lib/pgsql/data ] || use_data /var/lib/pgsql/data
  set -- /var/lib/pgsql/[0-9]*/data
  [ -n "$data" ] || [ $# != 1 ] || [ ! -d "$1" ] || use_data "$1"
  if [ -z "$data" ]; then
    no_data "No PostgreSQL cluster was found on $me. Install PostgreSQL there, or set dataDir in the fleet file."
    return
  fi
  use_data "$(readlink -m "$data")"
  if ! claim_directory; then
    no_data "The data directory $data on $me is used by another resource. Set dataDir and port in the fleet file."
    return
  fi
  [ ! -r "$data/PG_VERSION" ] || read -r data_major <"$data/PG_VERSION"
  [ -n "$programs" ] || find_programs "$data_major"
  set_major "$("$programs/postgres" -V 2>/dev/null | sed -n 's/^[^0-9]*\([0-9][0-9]*\).*/\1/p')"
  if [ -z "$major" ]; then
    unusable="PostgreSQL${data_major:+ $data_major} is not installed on $me. Install it, or set binDir in the fleet file."
  elif [ "${data_major:-$major}" != "$major" ]; then
    unusable="$data on $me was created by PostgreSQL $data_major, but $programs has version $major. Install version $data_major, or correct binDir in the fleet file."
  elif [ "$major" -lt 13 ]; then
    unusable="$me has PostgreSQL $major, but replication needs version 13 or newer. Upgrade it on both nodes."
  elif [ -n "$config" ] && [ ! -f "$config" ]; then
    unusable="$config does not exist on $me. Copy it from the other node."
  elif [ ! -d "${data%/*}/" ]; then
    unusable="${data%/*} does not exist on $me. Mount its disk, or create the directory."
  elif mountpoint -q "$data"; then
    unusable="$data on $me is a mount point, so a new copy could not be made beside it. Use a subdirectory as the data directory."
  elif [ ! -s "$corosync_key" ]; then
    unusable="$me has no $corosync_key, from which the replication password is derived. Create one with corosync-keygen, and copy it to the other node."
  fi
}

# For the node's agent, which asks before the server runs, or before the pair exists.
print_layout() {
  locate
  [ -n "$major" ] && [ "$data" != /nonexistent ] || { echo "$unusable" >&2; return 1; }
  printf '%s\n' "$data" "$config" "$programs" "$major"
}

# Sets $pair, $peer, and the heartbeat addresses: $peer_hosts for libpq, and $all_hosts of both nodes. The
# second network comes first, because it is usually the one without clients.
read_members() {
  local members
  if [ "$state/members" -nt "$corosync_conf" ]; then
    split_members <"$state/members"
  else
    members=$(awk -v me="$me" '
      { sub(/#.*/, ""); sub(/:/, " ") }
      $1 == "cluster_name" { pair = $2 }
      $1 == "node" { count++ }
      $1 == "name" && count { name[count] = $2 }
      $1 ~ /^ring[0-9]_addr$/ { all = all " " $2; hosts[count] = "," $2 hosts[count]; if (!(count in name)) name[count] = $2 }
      END {
        for (i = 1; i <= count; i++) if (name[i] != me) other = i
        print pair; print name[other]; print substr(hosts[other], 2); print all
      }' "$corosync_conf") || return
    echo "$members" >"$state/members.$$" && mv "$state/members.$$" "$state/members" || rm -f "$state/members.$$"
    split_members <<END
$members
END
  fi
}

split_members() {
  { read -r pair; read -r peer; read -r peer_hosts; read -r all_hosts; }
  target="$pair:${OCF_RESKEY_CRM_meta_bulkhead_group:-${instance%%.*}}/${instance#*.}"
}

# Sets $free_mb for the data and the WAL, and $is_full if that is too little.
check_space() {
  local space
  [ -d "$data/pg_wal" ] && set -- "$data" "$data/pg_wal/" || set -- "${data%/*}/"
  # shellcheck disable=SC2046
  set -- $(stat -f -c '%a:%S' "$@" 2>/dev/null)
  free_mb=
  for space; do
    space=$((${space%:*} * ${space#*:} / 1048576))
    [ "${free_mb:-$space}" -lt "$space" ] || free_mb=$space
  done
  [ -n "$free_mb$unusable" ] || unusable="The free space of $data on $me cannot be read. Check its disk."
  [ "${free_mb:=0}" -ge "$min_free_mb" ] || is_full=yes
}

full_disk() {
  [ -z "$unusable" ] || { echo "$unusable"; return; }
  echo "The disk of $data on $me is full ($free_mb MB free). Free up space or enlarge it."
}
