# The background job of a follower: it copies the source, or finds out why no WAL arrives.

follow_source() {
  local source_system source_timeline
  name_source
  use_primary "$source_connection connect_timeout=20"
  ask_through "$primary_connection replication=true" IDENTIFY_SYSTEM ||
    give_up "$me cannot connect to a primary of the source: $(connection_errors). Check that it runs, and that its pg_hba.conf admits $me for replication."
  read -r source_system source_timeline _ <<END
$said
END
  [ "$content" = standby ] && [ ! -e "$state/recopy" ] || copy_source
  read_control
  [ "$source_system" = "$own_system" ] ||
    give_up "The source has another database than the one that $me has copied. To copy that one instead, run: bulkhead database follow $(service_name)"
  if is_ahead_of_source "$source_timeline"; then
    log_event "the source has failed over to a server that lacks some of this node's WAL"
    copy_source
  fi
  has_been_detached 1000 || retry_later
  give_up "$me receives no WAL from the source: $(last_error). If that cannot be fixed, copy it again with: bulkhead database follow $(service_name)"
}

# hold_source_wal CONDITION: pg_basebackup's slot begins after its checkpoint, and ends long before the copy has replayed its own WAL. A
# checkpoint in either gap, such as that of the peer's copy, would remove WAL that this node needs.
hold_source_wal() {
  # It outlives the job, so it gives up the job's lock.
  exec 9>&-
  {
    echo "CREATE_REPLICATION_SLOT bulkhead_$(new_token) TEMPORARY PHYSICAL RESERVE_WAL;"
    while sleep 2 && "$1"; do :; done
  } | as_user "$programs/psql" -Xqw -d "$primary_connection replication=true"
}

is_copy_replaying() {
  local shown
  recall shown following && [ "$shown" = copying ]
}

# libpq has tried every host.
connection_errors() {
  printf '%s\n' "$said" | sed 's/^.* failed: *//; /^[[:space:]]/d; /^password retrieved/d' | tr -s ' ' | sort -u | paste -sd ';' | sed 's/;/; /g'
}

service_name() { echo "${target%/*}" | tr : /; }

# is_ahead_of_source TIMELINE
is_ahead_of_source() {
  local own_timeline fork
  is_our_server && read_standby_status &&
    query 5 "SELECT greatest(timeline_id, min_recovery_end_timeline) FROM pg_control_checkpoint(), pg_control_recovery()" || return 1
  own_timeline=$said
  [ "$own_timeline" -lt "$1" ] && ask_through "$primary_connection replication=true" "TIMELINE_HISTORY $1" || return 1
  # The control file can lag behind a timeline that the server has already followed.
  [ ! -e "$data/pg_wal/$(printf %08X "$1").history" ] || ! has_segment_of "$1" || return 1
  fork=$(printf '%s\n' "${said#*.history }" | awk -v own="$own_timeline" '$1 == own && $2 ~ /^[0-9A-F]+\/[0-9A-F]+$/ { print $2 }')
  [ -n "$fork" ] && [ "$replayed" -gt $(((0x${fork%/*} << 32) + 0x${fork#*/})) ]
}

has_segment_of() {
  set -- "$data/pg_wal/$(printf %08X "$1")"????????????????
  [ -e "$1" ]
}
