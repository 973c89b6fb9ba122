# How the replica logs in to the primary.
# State files: pgpass prepared

replication_user=bulkhead_replication
slot=bulkhead
create_slot="SELECT pg_create_physical_replication_slot('$slot', true)
  WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '$slot')"
create_role="DO \$\$ BEGIN CREATE ROLE $replication_user; EXCEPTION WHEN duplicate_object THEN END \$\$"
connection=''

# Both nodes derive the same password from Corosync's key, so it is never sent or stored in the CIB.
password() {
  local digest
  digest=$(echo "bulkhead replication $instance" | cat - "$corosync_key" | sha256sum) || return
  # Without the key, anybody could derive it.
  [ "$digest" != "$(echo "bulkhead replication $instance" | sha256sum)" ] && echo "${digest%% *}"
}

write_password_file() {
  local secret
  [ ! "$state/pgpass" -nt "$corosync_key" ] || return 0
  secret=$(password) || return
  (umask 077; printf '*:*:*:%s:%s\n' "$replication_user" "$secret" >"$state/pgpass.$$") &&
    chown "$OCF_RESKEY_user" "$state/pgpass.$$" && mv "$state/pgpass.$$" "$state/pgpass" ||
    { rm -f "$state/pgpass.$$"; note_failed_write; }
}

# Sets $connection. If a heartbeat network fails, libpq tries the next one after two seconds.
name_connection() {
  local name options names addresses rest host
  write_password_file
  connection="port=$OCF_RESKEY_port dbname=postgres user=$replication_user passfile=$state/pgpass"
  connection="$connection connect_timeout=3 tcp_user_timeout=2000 keepalives_idle=1 keepalives_interval=1"
  if [ -n "$OCF_RESKEY_tls_ca_file" ]; then
    name=${OCF_RESKEY_tls_name:-$peer}
    options="gssencmode=disable sslmode=verify-full sslrootcert=$(printf %s "$OCF_RESKEY_tls_ca_file" | sed "s/[ '\\\\]/\\\\&/g")"
  elif should_verify_peer; then
    name=$pair options=$verification
  else
    connection="host=$peer_hosts $connection"
    return
  fi
  # libpq connects to hostaddr, and expects host in the certificate.
  names='' addresses='' rest=$peer_hosts,
  while [ -n "$rest" ]; do
    host=${rest%%,*} rest=${rest#*,}
    case "$host" in *:*) ;; *[!0-9.]*) host=$(getent ahosts "$host" | awk '{ print $1; exit }') ;; esac
    names=$names,$name addresses=$addresses,$host
  done
  connection="host=${names#,} hostaddr=${addresses#,} $connection $options"
}

# Creates the replication user and its entries in pg_hba.conf, again whenever one of their sources changes.
admit_replica() {
  local hba
  if recall hba prepared; then
    [ "$hba" -nt "$state/prepared" ] || [ "$corosync_key" -nt "$state/prepared" ] ||
      [ "$corosync_conf" -nt "$state/prepared" ] || return 0
  fi
  capture create_user && query 5 "SHOW hba_file" && hba=$said && write_hba "$hba" ||
    { set_need "The replication user cannot be set up on $me: $(words)"; return 1; }
  # Before version 16, pg_rewind sees a promotion only after the next checkpoint.
  [ -e "$state/prepared" ] || in_background query 3600 CHECKPOINT
  remember prepared "$hba"
  reload_server
}

forget_admission() { forget prepared; }

# The functions are those that pg_rewind needs. psql hashes the password, so the server never sees it.
create_user() {
  local secret
  secret=$(password) || return
  printf '%s\n' "$secret" "$secret" | as_user PGOPTIONS="$session_options -c synchronous_commit=local -c password_encryption=scram-sha-256" \
    timeout 10 setsid -w "$programs/psql" -XqAt -v ON_ERROR_STOP=1 -h "$(place)" -p "$OCF_RESKEY_port" -U "$OCF_RESKEY_user" -d postgres \
    -c "$create_role;
      ALTER ROLE $replication_user LOGIN REPLICATION;
      ALTER ROLE $replication_user SET statement_timeout = 0;
      GRANT pg_read_all_stats TO $replication_user;
      GRANT CONNECT ON DATABASE postgres TO $replication_user;
      GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
        pg_read_binary_file(text, bigint, bigint, boolean) TO $replication_user" \
    -c "\\password $replication_user" -c "$create_slot"
}

# write_hba FILE: the first matching entry counts, so Bulkhead's are at the top. The two rejections keep broader entries
# from applying to the replication user. $said is empty if nothing has changed.
write_hba() {
  local mark entries host
  mark='# Managed by Bulkhead'
  entries=$(
    for host in $all_hosts; do
      case "$host" in *:*) host=$host/128 ;; *[!0-9.]*) ;; *) host=$host/32 ;; esac
      echo "host${OCF_RESKEY_tls_ca_file:+ssl} replication,postgres $replication_user $host scram-sha-256 $mark"
    done
    echo "host all $replication_user all reject $mark"
    echo "host replication $replication_user all reject $mark"
    closing_entries "$mark"
    declared_clients "$mark"
  )
  capture become_user sh -ec 'file=$(readlink -f "$1")
    [ "$(head -n "$(echo "$2" | wc -l)" "$file")" != "$2" ] || [ "$(grep "$3\$" "$file")" != "$2" ] || exit 0
    cp -p "$file" "$file.new"
    { echo "$2"; sed "/$3\$/d" "$file"; } >"$file.new"
    sync "$file.new"
    mv "$file.new" "$file"
    echo changed' sh "$1" "$entries" "$mark"
}
