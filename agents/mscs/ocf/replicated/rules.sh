# Generated from packages/core/src/mscs/replication. Don't edit it: see docs/contributing.md.

decision='' fact_peer_grant='' fact_right='' fact_advice=''

# decide CALL: sets $decision to the next step or to an outcome.
decide() {
  rules_peer_grant
  fact_peer_grant=$decision
  rules_right
  fact_right=$decision
  rules_advice
  fact_advice=$decision
  "rules_$1"
}

rules_peer_grant() {
  case "$fact_peer:$fact_peer_session" in replica:none | replica:new | stale:none | stale:new | damaged:none | damaged:new) decision='released'; return ;; esac
  case "$fact_peer:$fact_peer_node:$fact_membership:$fact_term" in absent:off:continuous:none) decision='lapsed'; return ;; esac
  case "$fact_peer:$fact_membership:$fact_term" in none:continuous:none) decision='lapsed'; return ;; esac
  decision='possible'
}

rules_right() {
  case "$fact_peer_role" in primary) decision='not_now'; return ;; esac
  case "$fact_peer" in unknown) decision='not_now'; return ;; esac
  case "$fact_request" in promote | restore | claimed) decision='yes'; return ;; esac
  case "$fact_standing:$fact_peer" in sole:sole | sole:forced | forced:sole | forced:forced) decision='diverged'; return ;; esac
  case "$fact_standing:$fact_lineage:$fact_peer:$fact_peer_wal" in sole:same:replica:longer | forced:same:replica:longer | shared:same:replica:longer) decision='set_back'; return ;; esac
  case "$fact_standing:$fact_lineage:$fact_peer:$fact_peer_wal" in sole:same:replica:later_timeline | sole:same:shared:later_timeline | forced:same:replica:later_timeline | forced:same:shared:later_timeline | shared:same:replica:later_timeline | shared:same:shared:later_timeline) decision='set_back'; return ;; esac
  case "$fact_witness_wal" in later) decision='set_back'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_peer_node" in sole:absent:online | forced:absent:online) decision='not_now'; return ;; esac
  case "$fact_term:$fact_peer:$fact_peer_node" in stored:absent:online) decision='not_now'; return ;; esac
  case "$fact_standing" in sole | forced) decision='yes'; return ;; esac
  case "$fact_peer:$fact_standing:$fact_term:$fact_witness_wal:$fact_witness" in absent:shared:stored:covered:won | absent:replica:stored:covered:won | none:shared:stored:covered:won | none:replica:stored:covered:won) decision='yes'; return ;; esac
  case "$fact_peer:$fact_standing:$fact_term:$fact_witness_wal:$fact_witness" in absent:shared:stored:covered:unknown | absent:shared:stored:covered:open | absent:replica:stored:covered:unknown | absent:replica:stored:covered:open | none:shared:stored:covered:unknown | none:shared:stored:covered:open | none:replica:stored:covered:unknown | none:replica:stored:covered:open) decision='after_claiming'; return ;; esac
  case "$fact_standing:$fact_peer_grant" in shared:released) decision='yes'; return ;; esac
  case "$fact_standing:$fact_term:$fact_witness" in shared:agreed:won) decision='yes'; return ;; esac
  case "$fact_standing:$fact_peer" in shared:replica) decision='after_revoking'; return ;; esac
  case "$fact_peer:$fact_standing:$fact_term:$fact_witness" in absent:shared:agreed:unknown | absent:shared:agreed:open | none:shared:agreed:unknown | none:shared:agreed:open) decision='after_claiming'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_peer:$fact_peer_term" in replica:valid:shared:none) decision='yes'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_term:$fact_arbiter" in replica:valid:none:fencing) decision='yes'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_term:$fact_peer_node" in replica:valid:none:off) decision='yes'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_term:$fact_witness" in replica:valid:agreed:won) decision='yes'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_term:$fact_witness" in replica:valid:agreed:unknown | replica:valid:agreed:open) decision='after_claiming'; return ;; esac
  case "$fact_content:$fact_peer_content" in data:empty | data:missing | data:standby) decision='yes'; return ;; esac
  case "$fact_content:$fact_peer_content" in empty:empty | empty:missing) decision='yes'; return ;; esac
  decision='no'
}

rules_advice() {
  case "$fact_role:$fact_offer:$fact_term" in primary:revoked:agreed) decision='reach_witness'; return ;; esac
  case "$fact_role:$fact_offer" in primary:revoked) decision='start_or_confirm'; return ;; esac
  case "$fact_role" in primary) decision='none'; return ;; esac
  case "$fact_right:$fact_peer_wal" in set_back:unknown | set_back:same | set_back:shorter | set_back:earlier_timeline) decision='start_newer_peer'; return ;; esac
  case "$fact_right" in set_back) decision='await_newer_peer'; return ;; esac
  case "$fact_right:$fact_standing:$fact_peer:$fact_peer_wal" in no:replica:replica:later_timeline | no:replica:replica:longer) decision='await_newer_peer'; return ;; esac
  case "$fact_right:$fact_standing:$fact_peer:$fact_peer_wal" in no:replica:replica:earlier_timeline | no:replica:replica:shorter) decision='promote_newer'; return ;; esac
  case "$fact_right:$fact_standing:$fact_peer:$fact_peer_wal" in no:shared:sole:earlier_timeline | no:shared:shared:earlier_timeline) decision='promote_newer'; return ;; esac
  case "$fact_right" in diverged) decision='choose_diverged'; return ;; esac
  case "$fact_right" in yes | after_revoking | after_claiming | not_now) decision='none'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_content:$fact_peer_content" in none:none:data:data) decision='choose_first'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_content:$fact_peer_content" in none:none:standby:standby | none:none:standby:empty | none:none:standby:missing) decision='promote_backup'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_content:$fact_peer_content" in none:none:missing:missing) decision='create_database'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_content" in none:none:unknown) decision='clear_directory'; return ;; esac
  case "$fact_standing:$fact_peer" in none:none) decision='none'; return ;; esac
  case "$fact_peer" in sole | forced) decision='none'; return ;; esac
  case "$fact_peer:$fact_standing" in shared:replica | shared:stale | shared:damaged) decision='none'; return ;; esac
  case "$fact_standing:$fact_peer" in shared:replica | shared:stale | shared:damaged) decision='none'; return ;; esac
  case "$fact_peer:$fact_standing" in absent:none) decision='start_first_peer'; return ;; esac
  case "$fact_peer:$fact_standing" in absent:damaged) decision='start_only_copy'; return ;; esac
  case "$fact_peer:$fact_term:$fact_witness" in absent:agreed:silent | absent:stored:silent) decision='start_witness'; return ;; esac
  case "$fact_peer" in absent) decision='start_peer'; return ;; esac
  case "$fact_standing" in damaged) decision='mount_own_disk'; return ;; esac
  case "$fact_standing:$fact_content" in none:missing | none:empty | none:unknown) decision='mount_own_disk'; return ;; esac
  case "$fact_standing" in none) decision='promote_replaced'; return ;; esac
  decision='mount_peer_disk'
}

rules_answer() {
  case "$fact_record:$fact_session:$fact_term" in missing:yes:none | missing:yes:proposed) decision='end_session'; return ;; esac
  case "$fact_record:$fact_role:$fact_membership" in missing:primary:continuous) decision='note_interruption'; return ;; esac
  case "$fact_term:$fact_peer" in stored:sole | stored:forced | stored:shared | stored:replica | stored:stale | stored:damaged) decision='end_session'; return ;; esac
  case "$fact_peer_offer" in revoked) decision='end_session'; return ;; esac
  case "$fact_session:$fact_standing" in yes:none | yes:sole | yes:forced | yes:shared | yes:stale | yes:damaged) decision='end_session'; return ;; esac
  case "$fact_standing:$fact_session:$fact_record" in replica:no:current | replica:no:outdated) decision='begin_session'; return ;; esac
  case "$fact_record" in outdated | missing) decision='publish'; return ;; esac
  decision='done'
}

rules_primary() {
  case "$fact_aborted:$fact_standing:$fact_startable:$fact_waited" in yes:sole:yes:briefly | yes:forced:yes:briefly | yes:shared:yes:briefly) decision='restart_primary'; return ;; esac
  case "$fact_server" in stopped | exited | foreign | hung | readonly) decision='failed'; return ;; esac
  case "$fact_standing" in none | replica | stale | damaged) decision='failed'; return ;; esac
  case "$fact_standing:$fact_peer" in shared:sole | shared:forced) decision='refused'; return ;; esac
  case "$fact_record:$fact_session:$fact_term" in missing:yes:none | missing:yes:proposed) decision='end_session'; return ;; esac
  case "$fact_record:$fact_role:$fact_membership" in missing:primary:continuous) decision='note_interruption'; return ;; esac
  case "$fact_record" in outdated | missing) decision='publish'; return ;; esac
  case "$fact_peer" in unknown) decision='eligible'; return ;; esac
  case "$fact_membership:$fact_standing" in interrupted:sole | interrupted:forced) decision='note_continuity'; return ;; esac
  case "$fact_offer:$fact_awaited:$fact_peer_grant" in revoked:peer:released | revoked:peer:lapsed | revoked:gone:released | revoked:gone:lapsed) decision='release_commits'; return ;; esac
  case "$fact_offer:$fact_peer_grant" in revoked:released | revoked:lapsed) decision='mark_sole'; return ;; esac
  case "$fact_offer:$fact_term:$fact_witness" in revoked:agreed:won) decision='mark_winner'; return ;; esac
  case "$fact_offer:$fact_term:$fact_witness:$fact_quorum" in revoked:agreed:unknown:own | revoked:agreed:open:own) decision='claim_term'; return ;; esac
  case "$fact_offer:$fact_term:$fact_witness:$fact_peer" in revoked:agreed:closed:absent) decision='refused'; return ;; esac
  case "$fact_offer:$fact_waited" in revoked:briefly) decision='wait_a_moment'; return ;; esac
  case "$fact_offer" in revoked) decision='eligible'; return ;; esac
  case "$fact_standing:$fact_awaited" in shared:nobody) decision='revoke_offer'; return ;; esac
  case "$fact_standing:$fact_membership" in shared:interrupted) decision='revoke_offer'; return ;; esac
  case "$fact_awaited:$fact_standing" in gone:shared) decision='revoke_offer'; return ;; esac
  case "$fact_awaited:$fact_standing" in gone:sole | gone:forced) decision='release_commits'; return ;; esac
  case "$fact_awaited:$fact_stream:$fact_standing" in peer:stalled:shared) decision='revoke_offer'; return ;; esac
  case "$fact_awaited:$fact_stream:$fact_standing" in peer:stalled:sole | peer:stalled:forced) decision='release_commits'; return ;; esac
  case "$fact_awaited:$fact_steering:$fact_standing" in peer:ignored:shared) decision='revoke_offer'; return ;; esac
  case "$fact_awaited:$fact_steering:$fact_standing" in peer:ignored:sole | peer:ignored:forced) decision='release_commits'; return ;; esac
  case "$fact_awaited:$fact_barrier:$fact_standing" in peer:failed:shared) decision='revoke_offer'; return ;; esac
  case "$fact_awaited:$fact_barrier:$fact_standing" in peer:failed:sole | peer:failed:forced) decision='release_commits'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_peer_session:$fact_lineage:$fact_mode:$fact_awaited:$fact_stream:$fact_steering" in sole:replica:new:same:synchronous:nobody:current:confirmed | forced:replica:new:same:synchronous:nobody:current:confirmed) decision='hold_commits'; return ;; esac
  case "$fact_barrier:$fact_awaited:$fact_steering" in none:peer:confirmed) decision='find_barrier'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_peer_session:$fact_lineage:$fact_peer_claims" in sole:replica:new:same:soon | forced:replica:new:same:soon) decision='eligible'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_peer_session:$fact_lineage:$fact_barrier" in sole:replica:new:same:found | forced:replica:new:same:found) decision='mark_shared'; return ;; esac
  case "$fact_peer_session:$fact_peer_term:$fact_arbiter" in shared:other:witness) decision='accept_term'; return ;; esac
  case "$fact_standing:$fact_offer:$fact_barrier" in shared:none:found) decision='offer_barrier'; return ;; esac
  decision='eligible'
}

rules_standby() {
  case "$fact_server:$fact_standing" in writable:replica) decision='mark_stale'; return ;; esac
  case "$fact_server" in writable | exited | hung) decision='failed'; return ;; esac
  case "$fact_record:$fact_session:$fact_term" in missing:yes:none | missing:yes:proposed) decision='end_session'; return ;; esac
  case "$fact_record:$fact_role:$fact_membership" in missing:primary:continuous) decision='note_interruption'; return ;; esac
  case "$fact_term:$fact_peer" in stored:sole | stored:forced | stored:shared | stored:replica | stored:stale | stored:damaged) decision='end_session'; return ;; esac
  case "$fact_peer_offer" in revoked) decision='end_session'; return ;; esac
  case "$fact_session:$fact_standing" in yes:none | yes:sole | yes:forced | yes:shared | yes:stale | yes:damaged) decision='end_session'; return ;; esac
  case "$fact_standing:$fact_session:$fact_record" in replica:no:current | replica:no:outdated) decision='begin_session'; return ;; esac
  case "$fact_record" in outdated | missing) decision='publish'; return ;; esac
  case "$fact_standing:$fact_peer_grant" in shared:released) decision='mark_sole'; return ;; esac
  case "$fact_standing:$fact_term:$fact_peer:$fact_peer_claims" in shared:agreed:replica:soon | shared:agreed:replica:not_now) decision='give_up_term'; return ;; esac
  case "$fact_standing:$fact_term:$fact_peer:$fact_witness" in shared:agreed:replica:silent | shared:agreed:replica:closed) decision='give_up_term'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_peer_offer" in replica:none:replayed) decision='take_grant'; return ;; esac
  case "$fact_grant:$fact_peer_offer" in valid:ahead) decision='take_grant'; return ;; esac
  case "$fact_session:$fact_peer_role:$fact_arbiter:$fact_witness" in yes:primary:witness:won | yes:primary:witness:closed) decision='propose_term'; return ;; esac
  case "$fact_term:$fact_grant:$fact_peer_term" in proposed:valid:same) decision='confirm_term'; return ;; esac
  case "$fact_term:$fact_peer_role:$fact_arbiter" in proposed:primary:fencing | agreed:primary:fencing) decision='end_session'; return ;; esac
  case "$fact_request:$fact_right:$fact_startable" in restore:yes:yes) decision='mark_forced'; return ;; esac
  case "$fact_launch:$fact_startable" in outdated:yes) decision='stop_server'; return ;; esac
  case "$fact_server:$fact_standing" in foreign:sole | foreign:forced | foreign:shared | foreign:replica | foreign:stale) decision='stop_server'; return ;; esac
  case "$fact_server:$fact_startable:$fact_standing" in stopped:yes:replica) decision='start_standby'; return ;; esac
  case "$fact_server:$fact_startable:$fact_standing:$fact_peer_role" in stopped:yes:stale:stopped | stopped:yes:stale:standby) decision='start_standby'; return ;; esac
  case "$fact_server:$fact_startable:$fact_standing:$fact_clean" in stopped:yes:sole:no | stopped:yes:forced:no | stopped:yes:shared:no) decision='start_standby'; return ;; esac
  case "$fact_server:$fact_startable:$fact_standing:$fact_peer_role" in stopped:yes:sole:primary | stopped:yes:forced:primary | stopped:yes:shared:primary) decision='start_standby'; return ;; esac
  case "$fact_waited:$fact_wal_end:$fact_standing:$fact_peer:$fact_peer_session:$fact_lineage" in long:known:sole:replica:new:same | long:known:forced:replica:new:same | very_long:known:sole:replica:new:same | very_long:known:forced:replica:new:same) decision='mark_shared'; return ;; esac
  case "$fact_waited:$fact_wal_end:$fact_peer_session:$fact_offer" in long:known:shared:none | very_long:known:shared:none) decision='offer_wal_end'; return ;; esac
  case "$fact_server:$fact_startable:$fact_waited:$fact_peer_session:$fact_peer_ready" in stopped:yes:very_long:shared:no) decision='start_standby'; return ;; esac
  case "$fact_startable" in no) decision='done'; return ;; esac
  case "$fact_standing:$fact_server" in sole:recovering | forced:recovering | shared:recovering) decision='done'; return ;; esac
  case "$fact_right" in yes | after_revoking) decision='eligible'; return ;; esac
  case "$fact_right:$fact_witness" in after_claiming:open) decision='eligible'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_peer_role" in replica:valid:primary) decision='eligible'; return ;; esac
  decision='done'
}

rules_promote() {
  case "$fact_record:$fact_session:$fact_term" in missing:yes:none | missing:yes:proposed) decision='end_session'; return ;; esac
  case "$fact_record:$fact_role:$fact_membership" in missing:primary:continuous) decision='note_interruption'; return ;; esac
  case "$fact_term:$fact_peer" in stored:sole | stored:forced | stored:shared | stored:replica | stored:stale | stored:damaged) decision='end_session'; return ;; esac
  case "$fact_peer_offer" in revoked) decision='end_session'; return ;; esac
  case "$fact_session:$fact_standing" in yes:none | yes:sole | yes:forced | yes:shared | yes:stale | yes:damaged) decision='end_session'; return ;; esac
  case "$fact_role:$fact_record" in primary:outdated | primary:missing) decision='publish'; return ;; esac
  case "$fact_role" in primary) decision='done'; return ;; esac
  case "$fact_server:$fact_standing" in writable:sole | writable:forced) decision='become_primary'; return ;; esac
  case "$fact_server" in writable | exited) decision='failed'; return ;; esac
  case "$fact_startable" in no) decision='refused'; return ;; esac
  case "$fact_standing:$fact_grant:$fact_peer_offer" in replica:none:replayed) decision='take_grant'; return ;; esac
  case "$fact_grant:$fact_peer_offer" in valid:ahead) decision='take_grant'; return ;; esac
  case "$fact_right:$fact_offer" in after_revoking:none | after_revoking:open | after_revoking:final) decision='revoke_offer'; return ;; esac
  case "$fact_right:$fact_record" in after_revoking:outdated | after_revoking:missing) decision='publish'; return ;; esac
  case "$fact_right" in after_claiming) decision='claim_term'; return ;; esac
  case "$fact_right:$fact_waited" in after_revoking:briefly | not_now:briefly | no:briefly) decision='wait_a_moment'; return ;; esac
  case "$fact_right" in after_revoking | not_now | no | diverged | set_back) decision='refused'; return ;; esac
  case "$fact_standing:$fact_peer_wal:$fact_waited" in sole:pending:briefly | forced:pending:briefly | shared:pending:briefly) decision='wait_a_moment'; return ;; esac
  case "$fact_launch" in outdated) decision='stop_server'; return ;; esac
  case "$fact_server" in foreign | hung) decision='stop_server'; return ;; esac
  case "$fact_server:$fact_standing" in stopped:replica) decision='start_standby'; return ;; esac
  case "$fact_request" in promote | restore) decision='mark_forced'; return ;; esac
  case "$fact_standing" in none) decision='mark_sole'; return ;; esac
  case "$fact_standing:$fact_term:$fact_witness" in shared:agreed:won | shared:stored:won) decision='mark_winner'; return ;; esac
  case "$fact_standing:$fact_term" in replica:stored) decision='mark_survivor'; return ;; esac
  case "$fact_standing" in shared | replica) decision='mark_sole'; return ;; esac
  case "$fact_server:$fact_clean" in stopped:yes) decision='start_primary'; return ;; esac
  case "$fact_server" in stopped) decision='start_standby'; return ;; esac
  case "$fact_server" in readonly) decision='promote_server'; return ;; esac
  decision='wait_a_moment'
}

rules_demote() {
  case "$fact_record:$fact_session:$fact_term" in missing:yes:none | missing:yes:proposed) decision='end_session'; return ;; esac
  case "$fact_record:$fact_role:$fact_membership" in missing:primary:continuous) decision='note_interruption'; return ;; esac
  case "$fact_server:$fact_standing" in foreign:sole | foreign:forced | foreign:shared | foreign:replica | foreign:stale | foreign:damaged) decision='stop_server'; return ;; esac
  case "$fact_server" in exited | hung | recovering | readonly | writable) decision='stop_server'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_peer_session:$fact_lineage:$fact_clean" in sole:replica:new:same:yes | forced:replica:new:same:yes) decision='mark_shared'; return ;; esac
  case "$fact_peer_session:$fact_offer:$fact_clean" in shared:none:yes | shared:open:yes) decision='offer_wal_end'; return ;; esac
  case "$fact_standing:$fact_term:$fact_peer:$fact_peer_claims" in shared:agreed:replica:soon | shared:agreed:replica:not_now) decision='give_up_term'; return ;; esac
  case "$fact_standing:$fact_term:$fact_peer:$fact_witness" in shared:agreed:replica:silent | shared:agreed:replica:closed) decision='give_up_term'; return ;; esac
  case "$fact_role" in primary) decision='become_standby'; return ;; esac
  case "$fact_record" in outdated | missing) decision='publish'; return ;; esac
  decision='done'
}

rules_stop() {
  case "$fact_record:$fact_session:$fact_term" in missing:yes:none | missing:yes:proposed) decision='end_session'; return ;; esac
  case "$fact_record:$fact_role:$fact_membership" in missing:primary:continuous) decision='note_interruption'; return ;; esac
  case "$fact_session:$fact_peer" in yes:none | yes:sole | yes:forced | yes:shared | yes:replica | yes:stale | yes:damaged) decision='end_session'; return ;; esac
  case "$fact_record" in outdated | missing) decision='publish'; return ;; esac
  case "$fact_standing:$fact_peer:$fact_peer_role:$fact_waited" in replica:shared:primary:briefly | replica:shared:standby:briefly) decision='wait_a_moment'; return ;; esac
  case "$fact_server:$fact_standing" in foreign:sole | foreign:forced | foreign:shared | foreign:replica | foreign:stale | foreign:damaged) decision='stop_server'; return ;; esac
  case "$fact_server" in exited | hung | recovering | readonly | writable) decision='stop_server'; return ;; esac
  case "$fact_standing:$fact_term:$fact_peer:$fact_peer_claims" in shared:agreed:replica:soon | shared:agreed:replica:not_now) decision='give_up_term'; return ;; esac
  case "$fact_standing:$fact_term:$fact_peer:$fact_witness" in shared:agreed:replica:silent | shared:agreed:replica:closed) decision='give_up_term'; return ;; esac
  case "$fact_role" in standby | primary) decision='become_stopped'; return ;; esac
  case "$fact_standing:$fact_peer_grant" in shared:released) decision='mark_sole'; return ;; esac
  decision='done'
}

rules_rejoin() {
  case "$fact_peer_role" in stopped | standby) decision='done'; return ;; esac
  case "$fact_standing:$fact_peer" in sole:shared | forced:shared | shared:shared) decision='done'; return ;; esac
  case "$fact_standing:$fact_lineage" in sole:superseded | forced:superseded | shared:superseded | replica:superseded) decision='mark_stale'; return ;; esac
  case "$fact_request" in recopy) decision='copy'; return ;; esac
  case "$fact_lineage" in superseded) decision='copy'; return ;; esac
  case "$fact_standing" in stale | damaged) decision='copy'; return ;; esac
  case "$fact_content" in missing | empty) decision='copy'; return ;; esac
  case "$fact_content" in data | unknown) decision='refused'; return ;; esac
  case "$fact_history" in foreign) decision='refused'; return ;; esac
  case "$fact_content" in standby) decision='mark_replica'; return ;; esac
  case "$fact_standing" in sole | forced) decision='mark_stale'; return ;; esac
  case "$fact_history" in broken) decision='mark_stale'; return ;; esac
  case "$fact_standing:$fact_history" in shared:follows) decision='mark_replica'; return ;; esac
  case "$fact_standing:$fact_history:$fact_peer_may_lack" in shared:diverged:yes) decision='mark_stale'; return ;; esac
  case "$fact_standing:$fact_history:$fact_startable" in shared:diverged:yes) decision='rewind'; return ;; esac
  decision='done'
}

rules_vote() {
  case "$fact_standing" in sole | forced) decision='eligible'; return ;; esac
  case "$fact_role" in primary) decision='eligible'; return ;; esac
  decision='done'
}

rules_guard() {
  case "$fact_standing:$fact_peer" in replica:shared) decision='eligible'; return ;; esac
  case "$fact_standing:$fact_peer" in shared:replica) decision='eligible'; return ;; esac
  decision='done'
}
