# Carries out the steps that the rules choose.

outcome=''

# carry_out_rules TABLE: observes, decides and acts until there is an $outcome.
carry_out_rules() {
  local began
  read_clock
  began=$now
  while :; do
    derive_facts "$1" "$began"
    decide "$1"
    case "$decision" in done | eligible | failed | refused) outcome=$decision; break ;; esac
    "$decision" || { outcome=failed; break; }
  done
  [ "$outcome:$is_memory_full:$failure" != failed:yes: ] || fail "Cannot write to $state"
  update_vote
  update_guard
  return 0
}

wait_a_moment() {
  sleep 0.05
  read_records
  [ "$fact_witness" != silent ] || forget_claim
  [ "$action" != promote ] || inspect_standby
  # A recovery that cannot reach its target would never end.
  [ -z "$missed_target" ] || fail "$missed_target"
}

in_background() {
  "$@" </dev/null >/dev/null 2>&1 &
}
