# Replaces this node's data with a new copy of the primary, or of the source that it follows. It is a step of the rejoin job.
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

name_copy() {
  fresh=$data.bulkhead-copy
  [ "$content" = empty ] && kept=$data.empty || kept=$data.old
}

# fill_copy ORIGIN COMMAND...
fill_copy() {
  local copied="$1"
  shift
  mkdir -m 700 "$fresh" && chown -h "$OCF_RESKEY_user:" "$fresh" || give_up "Cannot create $fresh on $me."
  copy_label "$fresh"
  capture "$@" && return
  discard_copy
  give_up "Copying the database from $copied to $me failed: $(echo "$said" | grep -m 1 'error: ' || words)"
}

# Copies the primary into a new directory. The old one is renamed once the copy is complete, and never removed.
copy() {
  local descent
  name_copy
  check_copy
  case "$standing" in none | damaged) ;; *) mark_stale || give_up "$failure on $me. Check its disk." ;; esac
  end_session || give_up "$failure on $me. Check its disk."
  note_copying
  forget_need
  stop_server
  ask_primary "SELECT pg_terminate_backend(active_pid), pg_sleep(0.2) FROM pg_replication_slots WHERE slot_name = '$slot' AND active;
    SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name = '$slot'; $create_slot" || retry_later
  fill_copy "$peer" run_base_backup
  [ "$peer_standing" = forced ] && descent=$peer_token || descent=-
  (mark_copy "$fresh" "$descent") || give_up "Cannot write to $fresh on $me. Check its disk."
  install_copy "$peer"
}

# A previous copy keeps running meanwhile, in case the source is lost.
copy_source() {
  name_copy
  ask_primary "SELECT current_setting('server_version_num')::int / 10000, (SELECT count(*) FROM pg_tablespace WHERE spcname !~ '^pg_'),
    EXISTS (SELECT FROM pg_roles WHERE rolname = '$OCF_RESKEY_user' AND rolsuper AND rolcanlogin),
    (sum(pg_database_size(oid)) / 1048576)::bigint FROM pg_database WHERE has_database_privilege(oid, 'CONNECT')" ||
    give_up "$me cannot query the source: $(words). Its user must be able to log in to the database postgres."
  case "$said" in
    "$major 0 t "*) ;;
    "$major 0 "*) give_up "$me could not log in to a copy of the source, which has no superuser $OCF_RESKEY_user that can log in. On the source, run CREATE ROLE or ALTER ROLE $OCF_RESKEY_user SUPERUSER LOGIN." ;;
    "$major "*) give_up "The source has tablespaces, which $me cannot copy. Move their tables to the default tablespace, and drop them." ;;
    *) give_up "$me has PostgreSQL $major, but the source has ${said%% *}. Install that version on both nodes." ;;
  esac
  discard_copy
  reserve_room "${data%/*}" "${said##* }"
  note_copying
  forget_need
  in_background hold_source_wal is_copy_starting
  fill_copy "the source" as_user "$programs/pg_basebackup" -w -D "$fresh" -d "$primary_connection" --checkpoint=fast --no-manifest --no-sync
  in_background hold_source_wal is_copy_replaying
  (keep_own_settings && use_data "$fresh" && make_standby) || give_up "Cannot write to $fresh on $me. Check its disk."
  install_copy "the source"
}

# The source's settings name its own files, and its own WAL archive. The node's agent reads them for the cutover.
keep_own_settings() {
  local file previous
  as_user rm -f "$fresh"/bulkhead.* "$fresh"/postgresql*.conf.source || return
  [ ! -e "$fresh/postgresql.conf" ] || as_user cp "$fresh/postgresql.conf" "$fresh/postgresql.conf.source" || return
  [ ! -e "$fresh/postgresql.auto.conf" ] || as_user mv "$fresh/postgresql.auto.conf" "$fresh/postgresql.auto.conf.source" || return
  as_user touch "$fresh/postgresql.auto.conf" || return
  for previous in "$data".old-* "$data"; do
    for file in postgresql.conf pg_hba.conf pg_ident.conf; do
      [ ! -f "$previous/$file" ] || as_user cp "$previous/$file" "$fresh/" || return
    done
  done
  sync -f "$fresh"
}

is_copy_starting() { [ -d "$fresh" ] && [ ! -e "$fresh/backup_label" ]; }

# install_copy ORIGIN
install_copy() {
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
  log_event "copied the database from $1"
  exit
}
