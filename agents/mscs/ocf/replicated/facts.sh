# Observes the node, and reduces that to the facts in packages/core/src/mscs/replication/facts.ts.

observe() {
  locate
  read_members
  read_standing
  read_records
  recall_results
  recall start_error start-error
  recall_disk_fault
  has_space || is_full=yes
  observe_server
}

# flag VARIABLE COMMAND...: sets the variable to yes or no.
flag() {
  flagged=$1
  shift
  if "$@"; then eval "$flagged=yes"; else eval "$flagged=no"; fi
}

# derive_facts TABLE: runs before every decision, so it starts no program.
derive_facts() {
  fact_role=$role fact_standing=$standing fact_content=$content fact_history=${history:-unknown}
  fact_server=$server fact_clean=$is_clean fact_launch=${launch:-current}
  [ "${OCF_RESKEY_synchronous:-yes}" = yes ] && fact_mode=synchronous || fact_mode=asynchronous
  [ -n "$wal_end" ] && fact_wal_end=known || fact_wal_end=unknown
  flag fact_startable is_startable
  derive_request
  derive_wait "$1"
  derive_term_facts "$1"
  derive_record_facts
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
  read_clock
  since=$began long=500
  case "$1" in
    primary) long=200 ;;
    standby) long=300; recall since since-standby || since=$now ;;
    promote) allow_for_peers_check ;;
  esac
  fact_waited=briefly
  [ $((now - since)) -ge "$long" ] || return 0
  [ $((now - since)) -lt 3000 ] && fact_waited=long || fact_waited=very_long
}

# Raises $long, because the peer answers only in its next check. Two thirds of the promotion's time remain for its work.
allow_for_peers_check() {
  recall interval interval
  answer_due=$((long + (${interval:-1} - 1) * 100)) spare=$((${OCF_RESKEY_CRM_meta_timeout:-0} / 30))
  [ "$spare" -le "$long" ] || long=$((answer_due < spare ? answer_due : spare))
}

derive_record_facts() {
  fact_peer=$peer_standing fact_peer_role=${peer_role:-stopped} fact_peer_content=${peer_content:--}
  fact_peer_ready=${peer_ready:-no} fact_peer_node=$peer_node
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

derive_replica_facts() {
  flag fact_session test -n "$session"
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
  fact_steering=${steering:-unknown} fact_stream=${stream:-behind}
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
  recall barrier barrier || return 0
  recall barrier "$barrier"
  case "$barrier" in '') fact_barrier=pending ;; failed) fact_barrier=failed ;; *) fact_barrier=found ;; esac
}
