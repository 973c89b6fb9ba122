# Replaces this node's data with a new copy of the primary. It is a step of the rejoin job.
# State files: mappings

# The directories of the new copy, and of the data that it replaces.
fresh='' kept=''
# DEVICE:MB for each part of the copy.
reservations=''

mark_copy() {
  use_data "$1"
  make_standby && write_standing replica "$2"
}

# reserve_room DIRECTORY MB: adds to what the copy needs on the disk of that directory.
reserve_room() {
  local device reservation needed available
  device=$(stat -L -c %d "$1/") needed=$((2 * min_free_mb)) available=$(($(stat -f -c '%a * %S / 1048576' "$1/")))
  reservations="$reservations $device:$2"
  for reservation in $reservations; do
    [ "${reservation%:*}" != "$device" ] || needed=$((needed + ${reservation#*:}))
  done
  [ "$available" -ge "$needed" ] ||
    give_up "$me needs a new copy of the database, which takes $needed MB, but $1 has only $available MB free. Free up space or enlarge the disk."
}

check_copy() {
  read_tablespaces || retry_later
  discard_copy
  ask_primary "SELECT (sum(pg_tablespace_size(oid)) / 1048576)::bigint FROM pg_tablespace
    WHERE pg_tablespace_location(oid) NOT LIKE '/%'" || retry_later
  reserve_room "${data%/*}" "$said"
  each_tablespace check_tablespace
  # Only a working replica has something to lose by trying.
  [ "$standing" != replica ] || check_primary_files
}

discard_copy() {
  rm -rf "$fresh" "$fresh"-[0-9]*
  each_tablespace discard_tablespace
}

run_base_backup() {
  each_tablespace stage_tablespace >"$state/mappings" &&
    as_user xargs -d '\n' "$programs/pg_basebackup" -w -D "$fresh" -d "$primary_connection" --checkpoint=fast --slot="$slot" --no-manifest <"$state/mappings"
}

# copy_label DIRECTORY: under SELinux, files inherit the label of their directory, and PostgreSQL can read only its own.
copy_label() {
  chcon -h --reference="$data" "$1" 2>/dev/null || chcon -h -t postgresql_db_t "$1" 2>/dev/null || :
}

# Copies the primary into a new directory. The old one is renamed once the copy is complete, and never removed.
copy() {
  local descent
  fresh=$data.bulkhead-copy
  [ "$content" = empty ] && kept=$data.empty || kept=$data.old
  check_copy
  case "$standing" in none | damaged) ;; *) mark_stale || give_up "$failure on $me. Check its disk." ;; esac
  end_session || give_up "$failure on $me. Check its disk."
  note_copying
  forget_need
  stop_server
  ask_primary "SELECT pg_terminate_backend(active_pid), pg_sleep(0.2) FROM pg_replication_slots WHERE slot_name = '$slot' AND active;
    SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '$slot'; $create_slot" || retry_later
  mkdir -m 700 "$fresh" && chown -h "$OCF_RESKEY_user:" "$fresh" || give_up "Cannot create $fresh on $me."
  copy_label "$fresh"
  if ! capture run_base_backup; then
    discard_copy
    give_up "Copying the database from $peer to $me failed: $(echo "$said" | grep -m 1 'error: ' || words)"
  fi
  [ "$peer_standing" = forced ] && descent=$peer_token || descent=-
  (mark_copy "$fresh" "$descent") || give_up "Cannot write to $fresh on $me. Check its disk."
  # A server that was started in the meantime must not keep running in the renamed directory.
  stop_server
  kept=$kept-$(date -u +%Y%m%d-%H%M%S)
  if [ -e "$data" ] && ! rmdir "$data" 2>/dev/null; then
    mv -T "$data" "$kept" || give_up "Cannot rename $data on $me."
    log_event "kept the previous data directory as $kept"
  fi
  capture each_tablespace install_tablespace || give_up "Cannot move a new tablespace into place on $me: $(words)"
  mv -T "$fresh" "$data" && sync "${data%/*}/" && { [ ! -d "$data.rewinding" ] || rmdir "$data.rewinding"; } ||
    give_up "Cannot move $fresh into place on $me. Check its disk."
  forget_recopy
  forget_detachment
  log_event "copied the database from $peer"
  exit
}
