# The witness's term, which decides the node that continues when the two lose contact (docs/internals/decisions/0024).

arbiter=${OCF_RESKEY_CRM_meta_bulkhead_arbiter:-fencing}
# The pair's certificate, its key and the CA certificate.
witness_keys=/etc/corosync/bulkhead-witness.pem
term_port=5404

# Sets $witness_address, $token_ms and $lease_ms.
read_witness() {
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
  read -r asked answer current_term _ <<END
$1
END
  [ "$asked" = "${term:--}" ] || answer=unknown
}

derive_term_facts() {
  recall_term
  fact_arbiter=$arbiter fact_term=$term_state fact_quorum=${quorum:-unsure}
  case "${peer_term:--}" in -) fact_peer_term=none ;; "$term") fact_peer_term=same ;; *) fact_peer_term=other ;; esac
  # A takeover asks again, whatever the last poll has found.
  case "$1" in primary | promote) latest=$claim_reply ;; *) recall latest answer ;; esac
  use_answer "$latest"
  fact_witness=$answer
}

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

claim_term() {
  ask_witness claim
  claim_reply=$reply
  use_answer "$reply"
  log_event "claimed the witness's term: $answer"
  [ "$answer" = won ] || forget answer since-poll
}

# Sets $quorum for a primary that waits for its replica. Corosync reports the old quorum until it has the witness's vote,
# which takes less than five token timeouts.
read_quorum() {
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
  recall latest answer
  use_answer "$latest"
  case "$term_state:$answer" in agreed:open | agreed:won) witness=ready ;; *:silent) witness=silent ;; *) witness=waiting ;; esac
}
