# The witness's term, which decides the node that continues when the two lose contact (docs/internals/decisions/0024).
# State files: answer since-poll since-revoked term

arbiter=${OCF_RESKEY_CRM_meta_bulkhead_arbiter:-fencing}
# The pair's certificate, its key and the CA certificate.
witness_keys=/etc/corosync/bulkhead-witness.pem
term_port=5404

witness_address='' token_ms=3000 lease_ms=3000
term='' term_state=none quorum=unsure
# The witness's reply to the last request, and to this call's claim.
reply='' claim_reply=''
# The parts of a reply, and what the admin is shown.
answer='' current_term='' witness=''

# Sets $witness_address, $token_ms and $lease_ms.
read_witness() {
  local key value
  witness_address='' token_ms=3000
  while read -r key value; do
    case "$key" in host:) witness_address=$value ;; token:) token_ms=$value ;; esac
  done <"$corosync_conf"
  case "$witness_address" in *:*) witness_address="[$witness_address]" ;; esac
  lease_ms=$((token_ms > 3000 ? token_ms : 3000))
}

recall_term() {
  term='' term_state=none
  [ ! -s "$state/term" ] || read -r term term_state <"$state/term"
}

# ask_witness VERB: sets $reply to the term that it asked about, the answer, and the witness's current term.
ask_witness() {
  local witness_seconds
  read_witness
  # The answer and the renewer's pause of 1 s must fit into the lease. The next poll is due after 5 s.
  witness_seconds=$((lease_ms > 6000 ? 5 : lease_ms / 1000 - 1))
  reply=$(echo "$1 $instance ${term:--} $me" | timeout "$witness_seconds" openssl s_client -quiet -connect "$witness_address:$term_port" \
    -cert "$witness_keys" -CAfile "$witness_keys" -verify_return_error -verify_hostname 'Qnetd Server' 2>/dev/null)
  case "$reply" in 'open '* | 'won '* | 'closed '*) ;; *) reply=silent ;; esac
  reply="${term:--} $reply"
}

# It runs in the background, so that a lost witness delays no check.
poll_witness() {
  [ "$arbiter" = witness ] && is_due poll 500 || return 0
  recall_term
  in_background store_answer
}

store_answer() {
  ask_witness read
  echo "$reply" >"$state/answer.$$" && mv "$state/answer.$$" "$state/answer"
}

# use_answer REPLY: sets $answer and $current_term. An answer about another term says nothing about this one.
use_answer() {
  local asked
  read -r asked answer current_term _ <<END
$1
END
  [ "$asked" = "${term:--}" ] || answer=unknown
}

# Uses the answer of the last poll.
recall_answer() {
  local latest
  recall latest answer
  use_answer "$latest"
}

can_win_term() {
  recall_answer
  case "$term_state:$answer" in agreed:open | agreed:won) ;; *) return 1 ;; esac
}

forget_answer() { forget answer since-poll; }
forget_claim() { claim_reply=''; }
forget_term() { forget term; }
restart_quorum_wait() { forget since-revoked; }

propose_term() {
  echo "$current_term proposed" >"$state/term"
  echo "$current_term open $current_term" >"$state/answer"
}

confirm_term() { echo "$term agreed" >"$state/term"; }

accept_term() {
  keep_lease
  echo "$peer_term agreed" >"$state/term"
  forget since-poll
}

give_up_term() { forget_term; }

claim_term() {
  ask_witness claim
  claim_reply=$reply
  use_answer "$reply"
  log_event "claimed the witness's term: $answer"
  [ "$answer" = won ] || forget_answer
}

# Sets $quorum for a primary that waits for its replica. Corosync reports the old quorum until it has the witness's vote,
# which takes less than five token timeouts.
read_quorum() {
  local members votes
  quorum=unsure
  read_witness
  has_lasted revoked $((token_ms / 2)) && members='[0-9]' || members=1
  [ "$members" != 1 ] || [ "$peer_standing" = absent ] || return 0
  votes=$(timeout 2 corosync-quorumtool -s 2>/dev/null)
  [ "$(echo "$votes" | grep -cE "^(Nodes: +$members|Quorate: +Yes)\$")" != 2 ] || quorum=own
}

# Sets $witness to `ready` if this node could win the term, and otherwise to `silent` or `waiting`.
explain_witness() {
  witness=''
  [ "$arbiter" = witness ] || return 0
  if can_win_term; then witness=ready; elif [ "$answer" = silent ]; then witness=silent; else witness=waiting; fi
}
