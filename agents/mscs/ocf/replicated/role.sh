# The role that Pacemaker has given this node: stopped, standby or primary.
# State files: role since-role

role=stopped

recall_role() {
  recall role role || role=stopped
}

set_role() {
  remember role "$1" || return
  role=$1
  set_ready no
  show_symptom impairment ''
  forget_primary_state
  forget_standby_state
  note_continuity
  forget_choice
  forget_admission
  forget_need
  note_answer
  forget_detachment
  forget_answer
  expect_first_check
  forget since-role
}

# After a promotion or a demotion, Pacemaker still has the rest of the group to start.
has_role_settled() {
  if [ -e "$state/since-role" ]; then has_lasted role 150 || return; fi
  forget since-role
  return 0
}

become_primary() {
  local address
  reindex_before_promotion
  for address in $own_addresses; do release "$address"; done
  [ "$arbiter" != witness ] || remove_lease
  end_restore || return
  # With this file, whoever starts the server next gets a read-only one.
  create_file standby.signal || return
  forget_last_record
  set_role primary || return
  has_lasted role 0
  log_event "promoted"
}

# The next check starts the server again, so that the peer's promotion does not wait for it.
become_standby() {
  set_role standby || return
  has_lasted role 0
}

become_stopped() {
  set_role stopped || return
  release_directory
  [ "$standing" != shared ] || read_records
}
