# The background job that makes a node a replica of the running primary: it follows
# the new timeline, is rewound, or is copied. The next check starts the server.
# State files: advice need since-rewind since-segment value-segment

primary_connection=''
# Why the primary refused an ordinary connection.
refusal=''
# What the primary has said about itself, and what follows for this node.
system='' checksums='' timeline='' checkpoint_timeline='' slot_status='' oldest_segment=''
history=unknown is_detached=''

# give_up MESSAGE [ADVICE]: ends the job. It is started again after a few seconds, so the message stays until its cause is gone.
give_up() {
  remember advice "${2:-none}"
  remember need "$(printf %s "$1" | tr '\n' ' ')"
  retry_later
}

# Reports the message of the last job. If there is none, it removes the one that this check has found.
recall_need() {
  local message code
  recall message need && recall code advice && advise "$code" "$message"
  set_need "$message"
}

forget_need() { forget need; }

use_primary() { primary_connection=$1; }

# Clients can have every connection, for good if their commits wait for this node. WAL senders have their own, and run
# simple queries too. Sets $refusal to the reason if it needed one.
ask_primary() {
  refusal=''
  ask_through "$primary_connection" "$1" && return
  # 2: no connection
  [ $? = 2 ] || return 1
  refusal=$(words)
  ask_through "$primary_connection replication=database" "$1"
}

ask_through() {
  capture become_user PGOPTIONS="$client_options" timeout --foreground 60 "$programs/psql" -XqAtw -F ' ' -v ON_ERROR_STOP=1 -d "$1" -c "$2"
}

rejoin() {
  observe
  [ "$job_task" != checksums ] || enable_checksums
  ! is_following || follow_source
  [ "$peer_role" = primary ] || exit
  [ "$peer_major" = "$major" ] ||
    give_up "$me cannot be a replica, because it has PostgreSQL $major and $peer has $peer_major. Install version $peer_major on $me. If it then has several, set dataDir in the fleet file."
  name_connection
  # A login takes seconds on a busy primary, or with log_hostname and a dead name server. A lost network still ends it early.
  primary_connection="$connection connect_timeout=20"
  ask_primary "SELECT system_identifier, data_page_checksum_version,
      ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int, timeline_id,
      coalesce((SELECT wal_status FROM pg_replication_slots WHERE slot_name = '$slot'), 'missing'),
      (SELECT min(substr(file, 9) COLLATE \"C\") FROM pg_ls_dir('pg_wal', true, false) AS file WHERE file ~ '^[0-9A-F]{24}\$')
    FROM pg_control_system(), pg_control_init(), pg_control_checkpoint()" ||
    give_up "$me cannot connect to the primary on $peer: $(words). Allow TCP port $OCF_RESKEY_port between the nodes' heartbeat addresses${OCF_RESKEY_tls_ca_file:+, and check the certificate of $peer}."
  read -r system checksums timeline checkpoint_timeline slot_status oldest_segment <<END
$said
END
  ! is_holder || keep_unarchived_wal
  compare_history
  carry_out_rules rejoin
  case "$outcome" in
    refused) give_up "$me cannot be a replica, because $(describe_obstacle). Nothing was changed. To keep that data in another directory and copy the primary, run: bulkhead mscs recopy $target" recopy ;;
    failed) give_up "$failure" ;;
  esac
  drop_moved_slots
  [ -n "$is_detached" ] || { forget need; exit; }
  has_been_detached 2000 || retry_later
  give_up "$me receives no WAL from $peer: $(last_error). If that cannot be fixed, copy it again with: bulkhead mscs recopy $target" recopy
}

describe_obstacle() {
  if [ -z "$own_system" ] && [ -e "$data/PG_VERSION" ]; then echo "pg_controldata cannot read $data"; else echo "$data already contains other data"; fi
}

# A former primary's own failover slot would keep it from synchronizing the one that has moved to the new primary.
drop_moved_slots() {
  [ "$major" -ge 17 ] && [ "$standing" = replica ] && is_our_server &&
    ask_primary "SELECT array(SELECT slot_name FROM pg_replication_slots WHERE failover)" || return 0
  query 5 "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
    WHERE failover AND NOT synced AND NOT active AND slot_name = ANY ('$said')"
}

# Sets $history, unless it is too early to tell.
compare_history() {
  read_control
  if [ "$system" != "$own_system" ]; then
    history=foreign
  elif [ "$standing" = shared ]; then
    compare_timelines
  elif [ "$standing" = replica ]; then
    is_detached=yes
    # That check would postpone the admin's request, and nothing starts this job again for a replica that streams.
    [ -e "$state/recopy" ] || find_missing_wal
  fi
}

compare_timelines() {
  is_our_server && read_standby_status && [ "$is_settled" = t ] || return
  query 5 "SELECT greatest(timeline_id, min_recovery_end_timeline) FROM pg_control_checkpoint(), pg_control_recovery()" || return
  # Under version 0.3.0, it can have followed the new timeline through a WAL archive.
  [ "$said" != "$timeline" ] || { history=follows; return; }
  ask_primary "SELECT split_part(line, E'\t', 2)::pg_lsn - '0/0'
    FROM regexp_split_to_table(encode(pg_read_binary_file('pg_wal/$(printf %08X "$timeline").history'), 'escape'), E'\n') AS line
    WHERE split_part(line, E'\t', 1) = '$said'" || retry_later
  if [ -z "$said" ]; then
    history=broken
  elif [ "$replayed" -le "$said" ]; then
    history=follows
  elif [ "$checksums" != "$own_checksums" ]; then
    # pg_rewind would take the primary's control file, and so declare checksums for pages that have none.
    history=broken
  elif [ -z "$refusal" ]; then
    [ "$checkpoint_timeline" != "$timeline" ] || history=diverged
  elif [ "$OCF_RESKEY_strict" = yes ]; then
    # pg_rewind needs an ordinary connection, and none becomes free before this node is a replica.
    history=broken
  else
    give_up "$me cannot be rewound until the primary on $peer has a free connection: $refusal"
  fi
}

# A replica that does not reconnect is copied again only if the WAL that it needs is gone.
find_missing_wal() {
  local needed is_stuck=''
  [ "$slot_status" != missing ] || ask_primary "$create_slot"
  [ "$slot_status" != lost ] || history=broken
  [ "$history" != broken ] && is_our_server || return
  read_standby_status
  needed=$(titles 'startup .*[0-9A-F]{24}' | grep -oE '[0-9A-F]{24}' | cut -c 9-)
  # It asks the primary only after it has replayed its own WAL, which can be older than the primary's. Until it is consistent, it cannot say so.
  ! lasts segment 2000 "$postmaster:$needed" || is_stuck=yes
  [ "$is_settled" = t ] || [ -n "$is_stuck" ] || retry_later
  [ "$is_settled" != f ] || return
  [ -z "$needed" ] || [ $((0x$needed)) -ge $((0x$oldest_segment)) ] || history=broken
}

# One unreadable file, such as root's backup of postgresql.conf, fails a rewind or a copy halfway.
check_primary_files() {
  ask_primary "SELECT count(CASE WHEN isdir THEN (SELECT count(*) FROM pg_ls_dir(file, true, false))
      WHEN size > 0 THEN length(pg_read_binary_file(file, 0, 1, true)) END)
    FROM pg_ls_dir('.', true, false) AS file, pg_stat_file(file, true)" ||
    give_up "$me cannot read the data directory of $peer: $(words). Make everything in it readable by $OCF_RESKEY_user."
}

# pg_rewind has no timeout. It is killed if it has not run at all for three times the timeout of a check.
run_rewind() {
  local rewinder last_activity processes process activity
  as_user "$programs/pg_rewind" --no-ensure-shutdown -D "$data" --source-server="$primary_connection" &
  rewinder=$! last_activity=''
  while [ -e "/proc/$rewinder/cwd" ]; do
    sleep 0.1
    is_due rewind $((seconds * 300)) || continue
    processes="$rewinder $(descendants_of "$rewinder")"
    activity=$(for process in $processes; do grep -s ctxt_switches "/proc/$process/status"; done)
    # shellcheck disable=SC2086
    [ "$activity" != "$last_activity" ] || { kill -KILL $processes; echo "$peer stopped responding"; return 1; }
    last_activity=$activity
  done
  wait "$rewinder"
}

rewind() {
  check_primary_files
  stop_server
  # pg_rewind fails at a read-only file, such as a TLS key.
  as_user find "$data" -maxdepth 1 -type f ! -perm -u+w -exec chmod u+w {} +
  mkdir "$data.rewinding" && sync "${data%/*}/" || give_up "Cannot create $data.rewinding on $me. Check its disk."
  if ! capture run_rewind; then
    log_event "pg_rewind failed: $(words)"
    exit
  fi
  make_standby && write_standing replica && rmdir "$data.rewinding" && sync "${data%/*}/" ||
    give_up "Cannot finish the rewind of $data on $me. Check its disk."
  log_event "rewound to the timeline of $peer"
}

# Version 0.3.0 left recovery.signal on a restored primary, which would make this copy look like a backup.
make_standby() {
  rm -f "$data/recovery.signal" && create_file standby.signal
}
