# Asks for the witness's vote in a split. corosync-qdevice looks for this file (packages/pacemaker/src/corosync/write-conf.ts).
# State files: vote vote-repeated

# It uses the facts of the last decision.
update_vote() {
  local last_vote='done'
  [ ! -e "$state/vote" ] || last_vote=eligible
  decide vote
  case "$last_vote:$decision" in
    eligible:done) forget vote ;;
    done:eligible) remember_flag vote ;;
  esac
  # corosync-qdevice normally looks only when the membership changes, which is before a replica takes over.
  case "$fact_peer" in
    absent | unknown) [ "$decision" = "$last_vote" ] || { remember_flag vote-repeated; in_background set_vote_mode on; } ;;
    *) [ ! -e "$state/vote-repeated" ] || { set_vote_mode sync && forget vote-repeated; } ;;
  esac
}

# An adopted cluster keeps its own heuristics.
set_vote_mode() {
  grep -q 'exec_data: .*bulkhead' "$corosync_conf" || return 0
  timeout 5 corosync-cmapctl -s quorum.device.heuristics.mode str "$1" || { log_event "cannot ask for the witness's vote"; return 1; }
}
