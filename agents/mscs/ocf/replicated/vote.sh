# Asks for the witness's vote in a split. corosync-qdevice looks for this file (packages/pacemaker/src/corosync/write-conf.ts).
# State files: vote

# It uses the facts of the last decision. The file is empty, so it can be created although /run is full.
update_vote() {
  decide vote
  if [ "$decision" != eligible ]; then
    forget vote
  elif [ ! -e "$state/vote" ]; then
    true >"$state/vote" || log_event "cannot ask for the witness's vote"
  fi
}
