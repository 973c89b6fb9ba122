# The tablespaces of a new copy. Like the data directory, each replaces the previous one only once the copy is complete.

tablespaces=''
# The one that each_tablespace is at.
oid='' size_mb='' subdirectory='' location='' resolved='' inner='' staging='' link=''

read_tablespaces() {
  ask_primary "SELECT oid, pg_tablespace_size(oid) / 1048576, 'PG_${major}_' || catalog_version_no, path
    FROM pg_tablespace, pg_tablespace_location(oid) AS path, pg_control_system() WHERE path LIKE '/%'" && tablespaces=$said
}

# each_tablespace FUNCTION: a tablespace's files are in $location/$subdirectory, and are first copied to $staging.
# $inner is its path within the data directory, if it is there.
each_tablespace() {
  while read -r oid size_mb subdirectory location; do
    [ -n "$oid" ] || continue
    resolved=$(readlink -m "$location")
    case "$resolved/" in
      "$data"/*) inner=${resolved#"$data"}/ staging=$fresh-$oid ;;
      *) inner='' staging=$resolved/bulkhead-copy-$subdirectory ;;
    esac
    "$1" || return
  done <<END
$tablespaces
END
}

# find_link DIRECTORY: sets $link to that data directory's link to this tablespace, which can have another OID there.
find_link() {
  for link in "$1"/pg_tblspc/*; do
    [ "$(readlink -m "$link")" != "$resolved" ] || return 0
  done
  return 1
}

check_tablespace() {
  local obstacle
  [ -z "$inner" ] || { reserve_room "${data%/*}" "$size_mb"; return; }
  obstacle="$me needs a new copy of the database, but its tablespace directory $location"
  as_user mkdir -p -m 700 "$location" && as_user test -w "$location" ||
    give_up "$obstacle is missing or read-only. Mount its disk, or create it for the user $OCF_RESKEY_user."
  if [ -e "$location/$subdirectory" ]; then
    find_link "$data" || give_up "$obstacle has other data. If no server uses $subdirectory in it, move that to another directory."
    ! mountpoint -q "$resolved" ||
      give_up "$obstacle is a mount point, so its data cannot be kept beside it. Drain $me, and move both $data and $location/$subdirectory away."
  fi
  reserve_room "$location" "$size_mb"
}

discard_tablespace() {
  as_user rm -rf "$staging" || :
}

# Prints the option for pg_basebackup.
stage_tablespace() {
  [ -z "$inner" ] || { mkdir -m 700 "$staging" && chown -h "$OCF_RESKEY_user:" "$staging" && copy_label "$staging"; } || return
  printf '%s\n' --tablespace-mapping "$location" "$staging" | sed 's/=/\\=/g' | paste -sd =
}

# The previous files must leave the tablespace's directory, where pg_rewind would remove them.
install_tablespace() {
  local previous destination
  if [ -n "$inner" ]; then
    previous=$kept$inner destination=$fresh$inner
    as_user rm -rf "$destination$subdirectory" && as_user mkdir -p "$destination" || return
  else
    previous=$resolved${kept#"$data"} destination=$resolved
    [ ! -e "$resolved/$subdirectory" ] ||
      { mkdir -m 700 "$previous" && chown -h "$OCF_RESKEY_user:" "$previous" && as_user mv "$resolved/$subdirectory" "$previous/"; } || return
  fi
  ! find_link "$kept" || as_user ln -sfn "$previous" "$link" || return
  as_user mv "$staging/$subdirectory" "$destination" && rmdir "$staging" &&
    as_user ln -sfn "$location" "$fresh/pg_tblspc/$oid" && sync "$destination" "$fresh/pg_tblspc"
}
