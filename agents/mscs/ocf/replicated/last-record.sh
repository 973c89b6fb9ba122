# Finds the last record in this node's WAL. A snapshot or a lying disk sets the standing back together with the data, so only
# the peer or the witness can show that commits are missing (docs/internals/decisions/0021).
# State files: last-record

# TIMELINE:POSITION, `unknown` if the WAL cannot be read, or empty if the node has not looked.
last_record=''
# That record ends at or before this position.
last_record_end=''

recall_last_record() {
  last_record='' last_record_end=''
  [ ! -s "$state/last-record" ] || read -r last_record last_record_end <"$state/last-record"
}

forget_last_record() { forget last-record; }

note_last_record() {
  local found
  [ -z "$unusable$disk_fault" ] && { is_holder || [ "$standing" = replica ]; } || { forget_last_record; return 0; }
  found=$(find_last_record 2>/dev/null)
  [ -n "$found" ] || log_event "cannot compare the WAL with that of $peer: $programs/pg_waldump is missing, or finds no record"
  remember last-record "${found:-unknown}"
}

# A node that has been running all along looks only if its peer has, so that failovers and moves take no longer. Beside
# a primary, its position would be outdated at once.
answer_last_record() {
  case "$peer_role:$peer_last_record" in
    primary:*) forget_last_record ;;
    *:*:*) [ -s "$state/last-record" ] || note_last_record ;;
  esac
}

find_last_record() {
  local segments segment prefix position length
  [ -x "$programs/pg_waldump" ] && cd "$data/pg_wal" || return
  segments=$(printf '%s\n' * | grep -xE '[0-9A-F]{24}')
  for segment in $(newest_first "$segments"); do
    prefix=${segment%????????????????}
    # The last record can end in the next segment.
    # shellcheck disable=SC2046
    position=$(dump_wal $(echo "$segments" | grep -A 1 -x "$segment" | grep "^$prefix") | grep -aE '^(rmgr: |interrupted$)' | tail -n 1)
    case "$position" in '') continue ;; interrupted) return 1 ;; esac
    length=${position%%, tx:*}
    length=$((${length##*/}))
    position=${position#* lsn: }
    position=${position%%,*}
    position=$(((0x${position%/*} << 32) + 0x${position#*/}))
    # Records are padded to 8 bytes, and each further page has a header of at most 40.
    echo "$((0x$prefix)):$position $((position + length + 7 + 40 * ((position % 8192 + length) / 8152)))"
    return
  done
}

# pg_waldump exits with 1 at the end of the WAL. After any other failure, its last record proves nothing.
dump_wal() {
  as_user timeout 10 "$programs/pg_waldump" "$@" || [ $? = 1 ] || printf '\ninterrupted\n'
}

# newest_first SEGMENTS: a recycled segment has a name in the future, but its first page still has its old address.
newest_first() {
  local segment address
  echo "$1" | xargs head -q -c 16 | od -A n -v -t x8 -w16 | for segment in $1; do
    read -r _ address
    printf '%.8s%s %s\n' "$segment" "$address" "$segment"
  done | LC_ALL=C sort -r | cut -d ' ' -f 2
}
