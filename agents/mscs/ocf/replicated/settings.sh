# The settings that Bulkhead puts around the admin's postgresql.conf.
# State files: postgresql.conf postgresql.new written

# A standby needs at least the primary's values. They are in the order of pg_controldata.
limit_names='max_connections max_worker_processes max_wal_senders max_prepared_transactions max_locks_per_transaction'
min_kept_mb=128
awaited_name='' raised='' kept_mb=$min_kept_mb

# setting NAME [FILE]: prints the value that a start would use. It needs no running server.
setting() {
  as_user "$programs/postgres" -C "$1" -D "$data" "--data_directory=$data" "--config_file=${2:-$state/postgresql.conf}"
}

quoted() {
  printf "'%s'" "$(printf %s "$1" | sed "s/['\\\\]/&&/g")"
}

# Sets $awaited_name. No replica has the name that strict mode waits for while the primary is alone.
name_awaited() {
  local sync
  recall sync sync
  awaited_name=${sync:+bulkhead_$sync}
  [ "$OCF_RESKEY_strict" != yes ] || : "${awaited_name:=bulkhead_none}"
}

# choose_kept_wal SLOT-LIMIT: if the peer may have been promoted, a rewind needs this node's WAL back to the last checkpoint
# that both have. Any later checkpoint would recycle it.
choose_kept_wal() {
  case "$standing:$role:$action:${offer#*:}" in
    # Its WAL no longer grows, so it can keep all of it.
    shared:standby:* | shared:*:demote:* | shared:*:stop:*) kept_mb=1048576 ;;
    shared:primary:*:revoked) kept_mb=$(($1 > min_kept_mb ? $1 : min_kept_mb)) ;;
    *) kept_mb=$min_kept_mb ;;
  esac
}

# Reloads the server if the settings have changed. They are in memory, so they can be changed on a full disk.
write_settings() {
  local slot_limit included upstream digests written text
  name_awaited
  recall slot_limit slot-limit
  choose_kept_wal "${slot_limit:-0}"
  included=$settings_file
  [ ! -e "$state/fallback" ] || included=$state/last-good.conf
  upstream=
  if [ -n "$session" ] && [ -n "$peer" ]; then
    name_connection
    upstream="$connection application_name=bulkhead_$session options=--wal_sender_timeout=5s"
  elif is_following; then
    name_source
    upstream=$source_connection
  fi
  recall digests certificate
  recall written written
  [ "$written" != "$awaited_name|$slot_limit|$included|$upstream|$kept_mb|$digests" ] || return 0
  text=$(settings_text "$included" "$upstream" "$slot_limit" "$state/declared.conf")
  printf '%s\n' "$text" >"$state/postgresql.new" && chmod 644 "$state/postgresql.new" &&
    mv "$state/postgresql.new" "$state/postgresql.conf" || fail "Cannot write to $state" || return
  remember written "$awaited_name|$slot_limit|$included|$upstream|$kept_mb|$digests"
  reload_server
}

forget_written_settings() { forget written; }

settings_text() {
  local included="$1" upstream="$2" slot_limit="$3" declared='' own_slot="primary_slot_name = '$slot'" sync list others
  recall sync sync
  [ ! -e "$4" ] || declared="
include $(quoted "$4")"
  # A slot that outlived the connection could fill the source's disk.
  ! is_following || own_slot="primary_slot_name = ''
wal_receiver_create_temp_slot = on"
  echo "# Written by Bulkhead. Make your changes in $settings_file, which can override the settings before the include."
  for list in hba ident; do
    [ ! -f "${settings_file%/*}/pg_$list.conf" ] || printf '%s\n' "${list}_file = $(quoted "${settings_file%/*}/pg_$list.conf")"
  done
  # Subscribers of failover slots must not get ahead of a replica that can be promoted, or wait for one that cannot.
  [ "$major" -lt 17 ] || echo "synchronized_standby_slots = '${sync:+$slot}'"
  # The last three are for a server that version 0.3.0 has started.
  cat <<END
wal_keep_size = ${kept_mb}MB
max_slot_wal_keep_size = ${slot_limit:-1024}MB
wal_retrieve_retry_interval = 500ms
include $(quoted "$included")
$(certificate_settings)$declared
listen_addresses = '*'
unix_socket_directories = '$OCF_RESKEY_socket_directory'
synchronous_standby_names = '$awaited_name'
$own_slot
primary_conninfo = $(quoted "$upstream")
hot_standby = on
wal_log_hints = on
restart_after_crash = off
END
  [ "$major" -ge 17 ] && [ -z "$sync" ] || return 0
  others=$(setting synchronized_standby_slots "$included" | tr -d ' "' | tr , '\n' | grep -vxF "$slot" | paste -sd ,)
  echo "synchronized_standby_slots = '$others'"
}

reload_server() {
  ! is_our_server || kill -HUP "$postmaster"
}

# ALTER SYSTEM and backup tools write to a file that overrides all others.
remove_overrides() {
  local overrides
  overrides="primary_conninfo|primary_slot_name|synchronous_standby_names"
  is_restoring || [ "$standing" = none ] || overrides="$overrides|recovery_target[a-z_]*"
  overrides="^[[:space:]]*(($overrides)[[:space:]=]|synchronized_standby_slots = '$slot')"
  grep -qsiE "$overrides" "$data/postgresql.auto.conf" || return 0
  edit_overrides "/$overrides/Id" || return
  log_event "removed replication settings from $data/postgresql.auto.conf"
  reload_server
}

edit_overrides() {
  as_user sed -i -E "$1" "$data/postgresql.auto.conf" && as_user sync "$data/postgresql.auto.conf" ||
    fail "Cannot write $data/postgresql.auto.conf"
}

# The server always reads this file, and ignores every reload while it has an error.
disable_broken_override() {
  local line
  line=$(printf %s "$start_error" | sed -n 's/.*postgresql\.auto\.conf" line \([0-9][0-9]*\).*/\1/p')
  [ -n "$line" ] || return 0
  edit_overrides "${line}s/^/# Disabled by Bulkhead: /" || return
  log_event "disabled line $line of $data/postgresql.auto.conf, which kept commits waiting"
  recheck_settings
}

# Sets $raised to the limits that the WAL needs to be higher than this node's own, as NAME=VALUE.
find_raised_limits() {
  local own_limits needed_limits limit own needed
  recall own_limits own-limits
  raised='' needed_limits=${wal_limits# }
  for limit in $limit_names; do
    own=${own_limits%% *} needed=${needed_limits%% *}
    [ "${needed:-0}" -le "${own:-0}" ] || raised="${raised:+$raised }$limit=$needed"
    own_limits=${own_limits#* } needed_limits=${needed_limits#* }
  done
}

have_limits_changed() {
  local launched_with
  read_control
  find_raised_limits
  recall launched_with raised
  [ -n "$wal_limits" ] && [ "$raised" != "$launched_with" ]
}
