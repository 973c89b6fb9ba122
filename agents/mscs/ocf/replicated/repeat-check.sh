# A replica's rejoin takes several checks on each node. They follow each other at once for a few seconds, instead of once a second.
# State files: first-check since-repeating

# Pacemaker's transition waits for the first check of a role, and may still have to start the rest of the group.
expect_first_check() {
  forget since-repeating
  # A full file system must not fail a promotion. It has no room for the timer either, so no check repeats.
  remember_flag first-check || :
}

# repeat_if_rejoining RESULT: returns the result of this check, unless another check replaces it.
repeat_if_rejoining() {
  [ ! -e "$state/first-check" ] || { forget first-check; return "$1"; }
  case "$1" in "$success" | "$promoted") ;; *) return "$1" ;; esac
  is_rejoin_underway || { forget since-repeating; return "$1"; }
  [ "${OCF_RESKEY_CRM_meta_interval:-0}" != 0 ] && is_called_by_pacemaker && ! has_lasted repeating 500 || return "$1"
  # Without its timer, this would never end.
  [ -z "$is_memory_full" ] || return "$1"
  note_finished_check
  sleep 0.05
  exec "$0" monitor
}

is_rejoin_underway() {
  case "$role:$peer_role:$peer_standing:$standing" in
    primary:standby:shared:* | primary:standby:replica:*) [ "$peer_ready:${witness:-ready}" != yes:ready ] ;;
    standby:primary:*:shared | standby:primary:*:replica) [ "$eligible:${witness:-ready}" != yes:ready ] ;;
    *) return 1 ;;
  esac
}
