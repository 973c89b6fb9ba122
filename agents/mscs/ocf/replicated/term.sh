# The witness's term, which decides the node that continues when the two lose contact (docs/internals/decisions/0024).
# State files: answer reported since-poll since-revoked term vote vote-repeated

arbiter=${OCF_RESKEY_CRM_meta_bulkhead_arbiter:-fencing}
# The pair's certificate, its key and the CA certificate.
witness_keys=/etc/corosync/bulkhead-witness.pem
term_port=5404

witness_address='' token_ms=3000 lease_ms=3000
term='' term_state=none quorum=unsure
# The witness's reply to the last request, and to this call's claim.
reply='' claim_reply=''
# The parts of a reply, and what the admin is shown.
answer='' current_term='' witness_wal='' witness=''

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

# ask_witness VERB [POSITION]: sets $reply to the term that it asked about, the answer, and the witness's current term and WAL position.
ask_witness() { ask_witness_as "$me" "$@"; }

ask_witness_as() {
  local witness_seconds
  read_witness
  # The answer and the renewer's pause of 1 s must fit into the lease. The next poll is due after 5 s.
  witness_seconds=$((lease_ms > 6000 ? 5 : lease_ms / 1000 - 1))
  reply=$(echo "$2 $instance ${term:--} $1 wal=${3:--}" | timeout "$witness_seconds" openssl s_client -quiet -connect "$witness_address:$term_port" \
    -cert "$witness_keys" -CAfile "$witness_keys" -verify_return_error -verify_hostname 'Qnetd Server' 2>/dev/null)
  case "$reply" in 'open '* | 'won '* | 'closed '*) ;; *) reply=silent ;; esac
  reply="${term:--} $reply"
}

# poll_witness POSITION: runs in the background, so that a lost witness delays no check. A new WAL position is reported at once.
poll_witness() {
  local reported
  [ "$arbiter" = witness ] || return 0
  recall_term
  recall_answer
  recall reported reported
  is_due poll 500 || { [ -n "$witness_wal" ] && [ "${1:-$reported}" != "$reported" ]; } || return 0
  remember reported "$1"
  in_background store_answer "$1"
}

store_answer() {
  ask_witness read "$1"
  remember answer "$reply"
}

# Before a promotion, a node that may have been set back doesn't rely on the last poll.
ask_for_wal() {
  [ "$arbiter" != witness ] || [ ! -s "$state/last-record" ] || store_answer ''
}

# use_answer REPLY: sets $answer, $current_term and $witness_wal. An answer about another term says nothing about this one.
use_answer() {
  local asked
  read -r asked answer current_term witness_wal _ <<END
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
forget_term() { forget term since-poll; }
resume_term() { remember term "$1 stored"; }
restart_quorum_wait() { forget since-revoked; }

propose_term() {
  local proposed="$current_term"
  give_up_term && remember answer "$proposed open $proposed" && remember term "$proposed proposed"
}

confirm_term() { remember term "$term agreed" && log_event "agreed on a term"; }

accept_term() {
  keep_lease && erase_stored_term && remember term "$peer_term agreed" && forget since-poll && log_event "agreed on a term"
}

give_up_term() { erase_stored_term && forget_term; }

claim_term() {
  ask_witness claim
  claim_reply=$reply
  use_answer "$reply"
  log_event "claimed the witness's term: $answer"
  [ "$answer" = won ] || { forget_answer; return; }
  # A snapshot with the machine's memory brings back even a grant.
  case "$action:$witness_wal" in promote:[1-9]*) [ "${received:-0}" -ge "$witness_wal" ] || note_last_record ;; esac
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

# Asks for the witness's vote in a split, by the facts of the last decision. corosync-qdevice looks for the file (corosync/write-conf.ts).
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
