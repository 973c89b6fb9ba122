# The node's standing, in bulkhead.state in its data directory.

standing_name=bulkhead.state
standing='' token='' content=''
# `rebooted`: the node has taken over with a term from before its reboot.
origin=-

# Sets $standing and $token: the session of `shared`, the one that `sole` has won the term against, or the forced
# promotion that the data descends from.
read_standing() {
  local owner=''
  origin=''
  [ ! -s "$data/$standing_name" ] || read -r owner standing token origin _ <"$data/$standing_name" || [ -n "$owner" ] ||
    set_unusable "$data/$standing_name on $me cannot be read. Check its disk."
  [ "$origin" = rebooted ] || origin=-
  # A backup or a copy from the other node has that node's file.
  [ "$owner" = "$me" ] || standing=none token=-
  # The file in a restored backup describes data that is gone.
  if [ -e "$data/backup_label" ] && [ "$role" != primary ] && ! is_restoring; then
    if is_holder || [ -e "$data/recovery.signal" ]; then standing=none token=-; fi
  fi
  [ ! -d "$data.rewinding" ] || standing=damaged
  content=-
  [ "$standing" != none ] || read_content
  recall_session
}

# write_standing STANDING [TOKEN] [ORIGIN]: overwrites one block in place, which works on a full disk.
write_standing() {
  local is_new
  [ -e "$data/$standing_name" ] && is_new= || is_new=yes
  forget_offer
  printf '%-511s\n' "$me $1 ${2:--} ${3:-}" | as_user dd of="$data/$standing_name" bs=512 iflag=fullblock conv=notrunc,fdatasync status=none ||
    fail "Cannot write $data/$standing_name" || return
  [ -z "$is_new" ] || sync "$data" || fail "Cannot write to $data" || return
  forget_term
  [ "$standing" = "$1" ] || log_event "standing: $1"
  standing=$1 token=${2:--} origin=${3:--} content=-
}

# True if this node was the last primary that it knows of.
is_holder() {
  case "$standing" in sole | forced | shared) ;; *) return 1 ;; esac
}

# Sets $content for a directory that the pair has not used yet. initdb creates three databases, and
# only OIDs below 16384.
read_content() {
  if [ -n "$unusable" ]; then
    content=unknown
  elif [ ! -e "$data/PG_VERSION" ]; then
    [ ! -e "$data" ] || [ -z "$(ls -A "$data" 2>&1)" ] && content=missing || content=unknown
  elif [ -e "$data/standby.signal" ]; then
    content=standby
  elif { find "$data/base" "$data/pg_tblspc" -mindepth 1 -maxdepth 2 -printf '%y %f\n' || echo unreadable; } 2>/dev/null |
    awk '/unreadable$/ || $2 + 0 >= 16384 || ($1 == "d" && $2 + 0 > 0 && ++databases > 3) { exit 1 }'; then
    content=empty
  else
    content=data
  fi
}

mark_sole() { mark_alone sole; }
mark_winner() { mark_alone sole "$token"; }
mark_survivor() { mark_alone sole - rebooted; }
mark_shared() { write_standing shared "$peer_session"; }
mark_replica() { write_standing replica; }
mark_stale() { write_standing stale && observe_server; }

mark_forced() {
  mark_alone forced "$(new_token)" && claim_choice
}

mark_alone() {
  [ "$role" = primary ] || [ ! -e "$data/backup_label" ] || create_file bulkhead.restoring || return
  write_standing "$@" && end_lease
}

# A backup that the pair has taken over is replayed to its recovery target, until its first promotion.
is_restoring() {
  [ -e "$data/bulkhead.restoring" ] && is_holder
}

create_file() {
  [ -e "$data/$1" ] || as_user dd if=/dev/null of="$data/$1" conv=fsync status=none || fail "Cannot create $data/$1"
}
