# Starts, observes, promotes and stops the local server.
# State files: launched no-archive no-target own-limits raised restore since-crash

server='' is_clean=no is_aborted=no wal_end='' children=''
# From the control file.
cluster_state='' own_system='' own_checksums='' last_checkpoint='' wal_limits=''

# A query can show more than the processes and files do.
set_server() { server=$1; }
set_wal_end() { wal_end=$1; }

is_our_server() {
  local launched
  recall launched launched && find_postmaster && [ "$postmaster" = "$launched" ]
}

# Sets $server from the processes and files alone. $wal_end: the position after a clean shutdown.
observe_server() {
  is_clean=no is_aborted=no wal_end=''
  if is_our_server; then
    is_server_ready && server='readonly' || server=recovering
    [ "$role" != primary ] || { server=writable; return; }
    # Only a promotion removes this file.
    [ ! -e "$data/standby.signal" ] || return 0
    read_control
    [ "$server:$cluster_state" = "readonly:in production" ] && server=writable || server=recovering
  elif [ -e "$state/launched" ]; then
    server=exited
    ! has_aborted || is_aborted=yes
  elif find_postmaster; then
    server=foreign
  else
    server=stopped
    [ -z "$disk_fault" ] || return 0
    read_control
    [ "$cluster_state" = "shut down" ] && [ ! -e "$data/backup_label" ] || return 0
    is_clean=yes wal_end=$(((0x${last_checkpoint%/*} << 32) + 0x${last_checkpoint#*/} + 1))
  fi
}

is_server_ready() {
  local server_status=''
  { for _ in 1 2 3 4 5 6 7 8; do read -r server_status; done; } 2>/dev/null <"$data/postmaster.pid"
  [ "$server_status" = ready ]
}

# A postmaster that was killed leaves its PID file, and one that was shut down leaves another state. With `restart: none`,
# Pacemaker blocks.
has_aborted() {
  [ "$role:$action:$disk_fault" = primary:monitor: ] && [ "${OCF_RESKEY_CRM_meta_on_fail:-}" != block ] &&
    [ ! -e "$data/postmaster.pid" ] && read_control && [ "$cluster_state" = "in production" ]
}

# $wal_limits: the last primary's values of $limit_names.
read_control() {
  local key value
  cluster_state='' own_system='' own_checksums='' wal_limits=''
  while IFS=: read -r key value; do
    value=${value#"${value%%[! ]*}"}
    case "$key" in
      'Database cluster state') cluster_state=$value ;;
      'Database system identifier') own_system=$value ;;
      'Data page checksum version') own_checksums=$value ;;
      'Latest checkpoint location') last_checkpoint=$value ;;
      max_*' setting') wal_limits="$wal_limits $value" ;;
    esac
  done <<END
$(as_user "$programs/pg_controldata" "$data" 2>/dev/null)
END
}

start_primary() {
  rm -f "$data/standby.signal" "$data/recovery.signal" || fail "Cannot write to $data" || return
  launch_server
}

# PostgreSQL's own restart_after_crash would find standby.signal, and come back read-only.
restart_primary() {
  log_event "restarting after one of its processes has crashed"
  forget since-crash
  has_lasted crash 0
  forget_stalls
  start_primary
}

has_crashed_lately() { [ -e "$state/since-crash" ] && ! has_lasted crash 90000; }

# The command line overrides every settings file.
start_standby() {
  local limit kind restore
  create_file standby.signal && write_settings || return
  read_control
  case "$cluster_state" in 'in production' | 'shut down') [ -e "$data/backup_label" ] || end_restore || return ;; esac
  remember own-limits "$(for limit in $limit_names; do setting "$limit"; done | paste -sd ' ')" || return
  find_raised_limits
  remember raised "$raised" || return
  for limit in $raised; do set -- "$@" "--$limit"; done
  if is_restoring; then
    set -- "$@" --recovery_target_action=pause
  else
    # A promotion discards the WAL after a recovery target.
    for kind in '' _time _xid _name _lsn; do set -- "$@" "--recovery_target$kind="; done
    set -- "$@" --recovery_target_timeline=latest
    # A former primary has all the WAL, like a replica with a grant. It must not wait for an archive, or follow a
    # newer timeline from there before it is rewound.
    ! is_holder || { ignore_archive || return; set -- "$@" --recovery_min_apply_delay=0; }
    restore=$(setting restore_command)
    (umask 077; restore_script "$restore" >"$state/restore" && chown "$OCF_RESKEY_user" "$state/restore") || note_failed_write || return
    [ -z "$restore" ] || set -- "$@" "--restore_command=test ! -e $state/no-archive && sh $state/restore %f %p %r"
  fi
  launch_server "$@"
}

ignore_archive() { remember_flag no-archive; }
use_archive() { forget no-archive; }

# Notes the limits of a server that version 0.3.0 has started without a recovery target.
adopt_old_server() {
  query 2 "SELECT string_agg(current_setting(name), ' ') FROM regexp_split_to_table('$limit_names', ' ') AS name" || return 0
  remember own-limits "$said"
  remember no-target "$postmaster"
}

# restore_script COMMAND: the archive can have the timeline of a restored copy, so only a forced promotion looks for timelines there.
restore_script() {
  echo "case \$1 in *.history) [ -e $state/chosen ] || exit 1 ;; esac"
  printf '%s\n' "$1" | expand_placeholders
}

# Starts the server with these options. It may still be recovering afterward.
launch_server() {
  local child patience=2
  remove_overrides || return
  [ "$action" != start ] || patience=10
  forget_handover
  forget_sort_order
  forget_written_settings
  note_answer
  forget_detachment
  forget_restart
  recheck_settings
  ensure_certificate
  write_settings || return
  prepare_start
  [ ! -e "$data/postmaster.pid" ] || rm -f "$data/postmaster.pid"
  [ "$major" -lt 14 ] || set -- "$@" --recovery_init_sync_method=syncfs
  [ "$OCF_RESKEY_strict" != yes ] || [ "$(setting synchronous_commit)" = remote_apply ] || set -- "$@" --synchronous_commit=on
  as_server setsid sh -c 'umask 077; exec "$@" >>"$0" 2>&1' "$log" "$programs/postgres" -D "$data" \
    "--config_file=$state/postgresql.conf" "--data_directory=$data" -p "$OCF_RESKEY_port" -k "$OCF_RESKEY_socket_directory" \
    --hot_standby=on --wal_log_hints=on --restart_after_crash=off --update_process_title=on "$@" </dev/null >/dev/null 2>&1 &
  child=$!
  remember launched "$child" && remember no-target "$child" && save_layout || return
  start_timer
  while [ -e "/proc/$child/cwd" ]; do
    observe_server
    read_timer
    case "$role:$server" in
      primary:writable) ! is_server_ready && [ "$elapsed" -lt "$patience" ] || break ;;
      *:readonly | *:writable) break ;;
      *:recovering) [ "$elapsed" -lt "$patience" ] || break ;;
    esac
    sleep 0.02
  done
  inspect_standby
  # The output of that query says nothing about the start.
  if [ "$server" = exited ]; then
    capture true
    # The rules then start it again.
    ! { [ "$role" = standby ] && retreat_from_declared "$(why_not_started)"; } || { rm -f "$starting"; stop_server; return; }
    fail "PostgreSQL does not start: $(why_not_started)"
    save_failed_start
    return 1
  fi
  confirm_declared
  rm -f "$starting"
}

# It needs no connection. Without a recovery target, PostgreSQL first replays all its WAL, even if replay is paused or
# delayed. This step is repeated until the server is writable.
promote_server() {
  local deadline
  read_children
  # shellcheck disable=SC2086
  kill -CONT "$postmaster" $children 2>/dev/null
  # The slot keeps the WAL that the former primary needs to rejoin.
  query 2 "$create_slot" "SELECT pg_promote(false)" || as_user "$programs/pg_ctl" -s -W -D "$data" promote
  read_clock
  deadline=$((now + 30))
  while [ "$now" -lt "$deadline" ]; do
    sleep 0.005
    observe_server
    [ "$server" != writable ] || break
    read_clock
  done
  if [ "$server" != writable ]; then
    [ "$server" != readonly ] || end_read_only_sessions
    inspect_standby
  fi
  # The rules then start it as the primary.
  [ "$server" != writable ] || ! should_lower_limits || stop_server
}

# Their queries can hold up replay for as long as max_standby_streaming_delay allows.
end_read_only_sessions() {
  titles '(\[local\]|\([0-9]+\)) ' | end_processes
}

stop_server() {
  local address service=''
  if [ "$role" = primary ]; then
    # If this fails, the node may need a new copy, but it must stop all the same.
    [ "$standing:$server" != shared:writable ] || [ -n "$disk_fault" ] || write_settings
    [ "$server" != writable ] || [ -e "$state/since-silent" ] || [ -n "$disk_fault" ] || checkpoint 2>/dev/null
    [ "$server" != writable ] || [ -n "$disk_fault" ] || await_pause
    for address in $own_addresses; do hold_if_closed "$address"; done
  fi
  forget launched raised
  forget_layout
  if [ -e "$state/handover" ] || [ "${disk_fault:+$role}" = standby ]; then
    kill_server
    forget_handover
  elif find_postmaster; then
    read_children
    # A stopped process handles no signals until it is continued.
    # shellcheck disable=SC2086
    kill -CONT "$postmaster" $children 2>/dev/null
    [ "$server" != foreign ] || service=$(grep -so -m 1 'postgresql[^/]*\.service$' "/proc/$postmaster/cgroup")
    shut_down end_other_streams
    # systemd now runs the unit's stop command, which must not hit the next server.
    [ -z "$service" ] || timeout 20 systemctl stop "$service"
  fi
  # The postmaster removes this file only after its last child has exited.
  [ ! -e "$data/postmaster.pid" ] && [ "$server" != exited ] || end_orphans
  forget_recovery
  observe_server
}

# A subscriber that never confirms its position would prevent the shutdown checkpoint.
end_other_streams() {
  titles ': walsender [^ ]+' | grep -v " $replication_user\$" | end_processes
}

# Reads the output of `titles`.
end_processes() {
  local backend
  while IFS=/ read -r _ _ backend _; do kill -TERM "$backend" 2>/dev/null; done
}

end_restore() {
  [ -e "$data/bulkhead.restoring" ] || return 0
  rm -f "$data/bulkhead.restoring" "$data/recovery.signal" && sync "$data" || fail "Cannot write to $data" || return
  remove_overrides
}

read_children() {
  children=
  { read -r children <"/proc/$postmaster/task/$postmaster/children"; } 2>/dev/null
  [ -n "$children" ] || children=$(descendants_of "$postmaster")
}

# titles PATTERN: prints "/proc/PID/cmdline:MATCH" for each of the server's processes whose title matches.
titles() {
  local process
  read_children
  for process in $children; do set -- "$@" "/proc/$process/cmdline"; done
  grep -saoHE "$@" /dev/null
}

last_error() {
  log_file
  last_words "$(($(stat -c %s "$log" 2>/dev/null || echo 0) > 8192 ? $(stat -c %s "$log") - 8192 : 0))"
}

# Pacemaker shows this part of the log with the failure.
report_exit() {
  log_file
  tail -n 20 "$log" 2>/dev/null | save_log
  if find_postmaster; then
    reason "PostgreSQL was restarted outside the pair"
  else
    reason "PostgreSQL has exited$(tail -n 20 "$log" 2>/dev/null | sed -n 's/.*PANIC: */: /p' | tail -n 1)"
  fi
}
