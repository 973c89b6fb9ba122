# Observes the node, and reduces that to the facts in packages/core/src/mscs/replication/facts.ts.

fact_role='' fact_standing='' fact_content='' fact_mode='' fact_request='' fact_waited='' fact_history=''
fact_record='' fact_membership='' fact_lineage='' fact_peer_wal='' fact_witness_wal='' fact_peer_may_lack=''
fact_peer='' fact_peer_role='' fact_peer_content='' fact_peer_ready='' fact_peer_node=''
fact_server='' fact_aborted='' fact_startable='' fact_clean='' fact_launch='' fact_wal_end=''
fact_session='' fact_peer_offer='' fact_grant=''
fact_peer_session='' fact_offer='' fact_awaited='' fact_steering='' fact_stream='' fact_barrier=''
fact_arbiter='' fact_term='' fact_peer_term='' fact_peer_claims='' fact_witness='' fact_quorum=''

observe() {
  locate
  read_members
  read_standing
  load_stored_term || withhold_record
  read_records
  recall_results
  recall_start_error
  recall_disk_fault
  check_space
  observe_server
  return 0
}

# derive_facts TABLE BEGAN: runs before every decision, so it starts no program.
derive_facts() {
  fact_role=$role fact_standing=$standing fact_content=$content fact_history=$history
  fact_server=$server fact_aborted=$is_aborted fact_clean=$is_clean fact_launch=$launch
  [ "${OCF_RESKEY_synchronous:-yes}" = yes ] && fact_mode=synchronous || fact_mode=asynchronous
  [ -n "$wal_end" ] && fact_wal_end=known || fact_wal_end=unknown
  is_startable && fact_startable=yes || fact_startable=no
  derive_request
  derive_wait "$1" "$2"
  derive_term_facts "$1"
  derive_record_facts
  derive_peer_wal
  derive_witness_wal
  derive_replica_facts
  derive_primary_facts
}

# A server that is running, or has its last good settings, does not need the admin's files.
is_startable() {
  [ -z "$unusable$is_full" ] || return 1
  [ -z "$start_error" ] || [ -e "$state/fallback" ] || { [ -e "$state/launched" ] && [ "$launch" != outdated ]; }
}

derive_request() {
  if [ -s "$state/chosen" ]; then
    fact_request=claimed
  elif [ -e "$state/chosen" ]; then
    [ -e "$data/backup_label" ] && fact_request=restore || fact_request=promote
  else
    [ -e "$state/recopy" ] && fact_request=recopy || fact_request=none
  fi
}

derive_wait() {
  local since="$2" long=500 interval answer_due spare
  read_clock
  case "$1" in
    primary) long=200 ;;
    standby) long=300; recall since since-standby || since=$now ;;
    promote)
      # The peer answers only in its next check. Two thirds of the promotion's time remain for its work.
      recall interval interval
      answer_due=$((long + (${interval:-1} - 1) * 100)) spare=$((${OCF_RESKEY_CRM_meta_timeout:-0} / 30))
      [ "$spare" -le "$long" ] || long=$((answer_due < spare ? answer_due : spare))
      ;;
  esac
  fact_waited=briefly
  [ $((now - since)) -ge "$long" ] || return 0
  [ $((now - since)) -lt 3000 ] && fact_waited=long || fact_waited=very_long
}

derive_term_facts() {
  recall_term
  fact_arbiter=$arbiter fact_term=$term_state fact_quorum=$quorum
  case "${peer_term:--}" in -) fact_peer_term=none ;; "$term") fact_peer_term=same ;; *) fact_peer_term=other ;; esac
  case "$peer_claims" in yes | soon) fact_peer_claims=$peer_claims ;; *) fact_peer_claims=not_now ;; esac
  # A takeover asks again, whatever the last poll has found.
  case "$1" in primary | promote) use_answer "$claim_reply" ;; *) recall_answer ;; esac
  fact_witness=$answer
}

derive_record_facts() {
  fact_peer=$peer_standing fact_peer_role=${peer_role:-stopped} fact_peer_content=${peer_content:--}
  fact_peer_ready=${peer_ready:-no} fact_peer_node=$peer_node
  [ "$peer_origin" = rebooted ] && fact_peer_may_lack=yes || fact_peer_may_lack=no
  compose_record
  case "$peer_standing:$published" in
    unknown:* | "$peer_standing:$record") fact_record=current ;;
    *:) fact_record=missing ;;
    *) fact_record=outdated ;;
  esac
  [ -e "$state/restarted" ] && fact_membership=interrupted || fact_membership=continuous
  fact_lineage=same
  [ "$peer_token" = "$token" ] || case "$standing:$peer_standing" in
    *:forced) fact_lineage=superseded ;;
    forced:*) fact_lineage=supersedes ;;
  esac
}

derive_peer_wal() {
  local timelines bytes
  fact_peer_wal=unknown
  case "$last_record/$peer_last_record/$peer_role" in
    *:*/-/standby) case "$peer_standing" in replica | shared) fact_peer_wal=pending ;; esac ;;
    *:*/*:*/*)
      timelines=$((${peer_last_record%:*} - ${last_record%:*})) bytes=$((${peer_last_record#*:} - ${last_record#*:}))
      case "$timelines:$bytes" in
        0:0) fact_peer_wal=same ;;
        0:-*) fact_peer_wal=shorter ;;
        0:*) fact_peer_wal=longer ;;
        -*) fact_peer_wal=earlier_timeline ;;
        *) fact_peer_wal=later_timeline ;;
      esac
      ;;
  esac
}

derive_witness_wal() {
  fact_witness_wal=unknown
  # A backup is older on purpose.
  [ -n "$last_record_end" ] && ! is_restoring || return 0
  use_answer "$claim_reply"
  [ -n "$witness_wal" ] || recall_answer
  case "$witness_wal" in '' | *[!0-9]*) return ;; esac
  [ "$witness_wal" -gt "$last_record_end" ] && fact_witness_wal=later || fact_witness_wal=covered
}

derive_replica_facts() {
  local position offered grant
  [ -n "$session" ] && fact_session=yes || fact_session=no
  recall position position || position=0
  offered=${peer_offer#*:}
  if [ -z "$session" ] || [ "${peer_offer%:*}" != "$session" ]; then fact_peer_offer=none
  elif [ "$offered" = revoked ]; then fact_peer_offer=revoked
  elif [ "${replayed:-0}" -ge "$offered" ]; then fact_peer_offer=replayed
  elif [ "$position" -ge "$offered" ]; then fact_peer_offer=received
  elif [ -z "$replayed" ]; then fact_peer_offer=unknown
  else fact_peer_offer=ahead
  fi
  fact_grant=none
  if [ -n "$session" ] && recall grant grant; then
    [ "$position" -ge "$grant" ] && fact_grant=valid || fact_grant=pending
  fi
}

derive_primary_facts() {
  local sync
  fact_steering=$steering fact_stream=$stream
  case "$standing:${peer_session:--}" in
    *:-) fact_peer_session=none ;;
    "shared:$token") fact_peer_session=shared ;;
    "sole:$token") fact_peer_session=excluded ;;
    *) fact_peer_session=new ;;
  esac
  case "$offer" in
    '') fact_offer=none ;;
    *:revoked) fact_offer=revoked ;;
    *":$wal_end") fact_offer=final ;;
    *) fact_offer=open ;;
  esac
  fact_awaited=nobody fact_barrier=none
  recall sync sync || return 0
  [ "$peer_standing:$peer_session" = "replica:$sync" ] && [ "$fact_peer_session" != excluded ] && fact_awaited=peer || fact_awaited=gone
  recall_barrier || return 0
  case "$barrier" in '') fact_barrier=pending ;; failed) fact_barrier=failed ;; *) fact_barrier=found ;; esac
}
