# Closes the gap in the WAL archive that a former primary leaves if its archiving was behind.
# State files: archive.lock since-archive

# A standby would recycle these segments, and the new primary counts them as archived.
keep_unarchived_wal() {
  local mark segment archive_mode='' movable_before=''
  for mark in "$data"/pg_wal/archive_status/*.ready; do
    segment=${mark##*/}
    segment=$data/pg_wal/${segment%.ready}
    [ -e "$segment" ] || continue
    [ "${archive_mode:=$(setting archive_mode)}" = on ] || return 0
    set -- cp --reflink=auto
    ! is_segment_before "${segment##*/}" "${movable_before:=$(first_wal_to_copy)}" || set -- mv
    install -d -m 700 -o "$OCF_RESKEY_user" "$data.unarchived" && as_user mkdir -p "$data.unarchived/archive_status" &&
      as_user "$@" "$segment" "$data.unarchived/" && sync -f "$data.unarchived" &&
      as_user cp "$mark" "$data.unarchived/archive_status/" && mv "$mark" "${mark%.ready}.done" ||
      give_up "$me has WAL that was never archived, and cannot save it in $data.unarchived. Free up space or enlarge the disk."
  done
}

# The waiting WAL can take more than the free space. Then what precedes the last checkpoint is moved, although a rewind might need it.
first_wal_to_copy() {
  local count free
  set -- "$data"/pg_wal/archive_status/*.ready
  count=$# free=$(($(stat -f -c '%a * %S' "$data")))
  as_user "$programs/pg_controldata" "$data" | awk -F ': +' -v count="$count" -v free="$free" '
    /^Bytes per WAL segment/ { size = $2 } /REDO WAL file/ { redo = $2 } END { print (free < 2 * count * size ? redo : "none") }'
}

# is_segment_before NAME NAME
is_segment_before() {
  [ "${#1}:${#2}" = 24:24 ] && [ "$((0x${1#????????}))" -lt "$((0x${2#????????}))" ]
}

retry_archiving() {
  [ -d "$data.unarchived" ] && ! is_job_running && is_due archive 500 || return 0
  in_background archive_kept_wal 8>"$state/archive.lock"
}

archive_kept_wal() {
  local archiver mark segment
  flock -n 8 && cd "$data" || return
  archiver=$(setting archive_command)
  case "$archiver" in '' | '(disabled)') return ;; esac
  archiver=$(printf '%s\n' "$archiver" | expand_placeholders)
  for mark in "$data.unarchived"/archive_status/*.ready; do
    [ -e "$mark" ] || continue
    segment=${mark##*/}
    segment=${segment%.ready}
    (as_server timeout 600 sh -c "$archiver" sh "$segment" "$data.unarchived/$segment") 8>&- || return
    as_user rm -f "$mark" "$data.unarchived/$segment"
    log_event "archived $segment"
  done
  rmdir "$data.unarchived/archive_status" "$data.unarchived"
}

# Turns archive_command or restore_command into a script whose arguments are %f, %p and %r.
expand_placeholders() {
  printf 'eval "%s"\n' "$(sed 's/[\\"$`]/\\&/g; s/%%/\x01/g; s/%f/${1}/g; s/%p/${2}/g; s/%r/${3}/g; s/\x01/%/g')"
}
