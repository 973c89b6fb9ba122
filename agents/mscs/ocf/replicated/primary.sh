# The check of the primary, and the steps that make its commits wait for the replica.
# State files: barrier since-libraries since-outage since-overfull since-request since-stalled since-waiter slot-limit sync
# State files: value-outage value-stalled value-waiter

# Commits begin to wait for a replica that is at most this far behind.
max_catch_up=16777216
# They stop waiting for one that has made no progress for this long, in hundredths of a second.
max_stall=180
# A smaller lag is reported as 0.
min_lag=4194304 min_lag_seconds=2

# The results of $primary_query.
primary_query='' in_recovery='' flushed='' has_our_setting='' commit_level='' sender='' replica_at='' retained='' is_wal_awaited='' primary_sorting=''
# What follows from them, and from the titles of the server's processes.
steering=unknown stream=behind is_waiting=''
barrier='' rounded=0
# Every node that may be promoted has the WAL up to this position.
acknowledged=''

check_primary() {
  local lease_error
  if [ "$server" = writable ]; then
    ! is_due request 250 || take_request
    inspect_primary
    check_durability "$flushed"
    check_handover
  fi
  if [ "$server" = writable ]; then
    [ -n "$disk_fault" ] || check_settings
    prove_certificate
    [ -n "$disk_fault" ] || check_sort_order "$primary_sorting"
    set_ready no
    [ -n "$silence" ] || ! admit_replica || set_ready yes
  fi
  carry_out_rules primary
  case "$outcome" in
    refused)
      # Pacemaker demotes a primary without a score. A failure just before the nodes elect a coordinator would hold it up for 90 s.
      show master ""
      [ -n "$is_unreported" ] || [ "$fact_term" = none ] || return "$promoted"
      if [ "$fact_term" = none ]; then
        reason "$peer was promoted while Pacemaker was not running here"
      else
        reason "$peer may have been promoted while the nodes had no contact"
      fi
      return "$failed_promoted"
      ;;
    failed)
      # If only a step has failed, clients are still served.
      [ "$server" != writable ] || set_risk "${failure:+$failure on $me.}" "Check its disk."
      if [ -z "$risk" ]; then
        explain_failure
        [ -z "$is_full" ] && [ ! -e "$state/handover" ] || show master ""
        return "$failed_promoted"
      fi
      ;;
  esac
  # The state that this node's copy has at the moment of a demotion.
  set_replication catching-up
  set_eligible yes
  if [ -n "$is_full" ]; then
    set_need "$(full_disk)"
    [ "$standing:$peer_ready" != shared:yes ] || set_eligible ''
  fi
  [ "$fact_term" = none ] || keep_lease
  # A restart after a crash has removed this file.
  [ -e "$data/standby.signal" ] || [ -n "$disk_fault" ] || ! is_server_ready || create_file standby.signal || set_risk "$failure on $me." "Check its disk."
  update_stored_term
  poll_witness "$acknowledged"
  ! recall lease_error lease-error ||
    set_risk "$me cannot silence its addresses if it is cut off: $lease_error." "Check that nftables works there."
  limit_slot
  write_settings
  [ "$has_our_setting" != f ] || { remove_overrides; disable_broken_override; reload_server; }
  retry_archiving
  explain_commits
  ! is_due libraries 300 || check_libraries
  report
  [ -z "$flushed" ] || [ -n "$is_unreported" ] || note_proof
  ! is_primary_settled || rest_if_settled "SELECT NOT in_recovery AND has_our_setting AND level = '$commit_level' AND sender = 'streaming'
      AND replica_at >= flushed AND behind < $min_lag AND behind_seconds < $min_lag_seconds AND NOT is_wal_awaited AND has_privileges AND sorting = 'same'
      AND NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE wait_event = 'SyncRep')
    FROM ($primary_query) AS status
      (in_recovery, flushed, has_our_setting, level, sender, replica_at, behind, behind_seconds, retained, is_wal_awaited, has_privileges, sorting)"
  return "$promoted"
}

is_primary_settled() {
  [ "$ready:$steering:$stream:$replica_lag:$replica_lag_seconds" = yes:confirmed:current:0:0 ] && ! is_closed || return 1
  case "$fact_mode:$standing:$fact_offer:$peer_standing:$peer_ready" in
    synchronous:shared:open:replica:yes | asynchronous:sole:none:replica:* | asynchronous:forced:none:replica:*) ;;
    *) return 1 ;;
  esac
}

# Sets $steering and $stream. Waiting commits show in the process titles, even if the server refuses the check.
inspect_primary() {
  local stuck_at='' waiting waiter
  steering=unknown stream=behind
  if read_primary_status; then
    note_login
    find_acknowledged
    [ "$in_recovery" = f ] || set_server readonly
    case "$has_our_setting:$commit_level" in t:on | t:remote_apply) steering=confirmed ;; *) steering=ignored ;; esac
    [ "$sender" != streaming ] || [ $((flushed - replica_at)) -gt "$max_catch_up" ] || stream=current
    [ "$replica_at" -ge "$flushed" ] || stuck_at=$replica_at
  else
    note_silence $?
  fi
  waiting=$(titles 'waiting for [0-9A-F]+/[0-9A-F]+')
  recall waiter value-waiter
  case "$waiting" in *"${waiter:-none}"*) ;; *) waiter=${waiting%%"
"*} ;; esac
  lasts waiter "$max_stall" "$waiter" && is_waiting=yes || is_waiting=''
  # If this server does not respond, the replica is not to blame, and keeps its grant.
  [ -z "$silence" ] || [ -n "$is_mute" ] || [ -z "$is_waiting" ] || stream=stalled
  ! lasts stalled "$max_stall" "${stuck_at:+$peer_session:$stuck_at}" || stream=stalled
}

find_acknowledged() {
  if [ "$standing" != shared ] && [ ! -e "$state/sync" ]; then acknowledged=$flushed; else acknowledged=$replica_at; fi
  [ "$acknowledged" != 0 ] || acknowledged=''
}

# WAL positions are byte counts. $replica_at is the one that commits wait for.
read_primary_status() {
  local behind behind_seconds has_privileges
  flushed='' is_wal_awaited='' primary_sorting=''
  name_awaited
  name_sort_order
  primary_query="SELECT pg_is_in_recovery(), own - '0/0', current_setting('synchronous_standby_names') = '$awaited_name', level,
      coalesce(state, '-'), coalesce(CASE level WHEN 'remote_apply' THEN replay_lsn ELSE flush_lsn END - '0/0', 0),
      coalesce(own - replay_lsn, own - restart_lsn, 0), coalesce(extract(epoch FROM replay_lag)::int, 0),
      coalesce(own - restart_lsn, 0), $wal_waiters,
      has_function_privilege(to_regrole('$replication_user')::oid, 'pg_read_binary_file(text)', 'EXECUTE'), $sorting_sql
    FROM (SELECT CASE WHEN pg_is_in_recovery() THEN '0/0' ELSE pg_current_wal_flush_lsn() END,
      current_setting('synchronous_commit')) AS wal (own, level)
    LEFT JOIN pg_stat_replication ON application_name = 'bulkhead_$peer_session' AND usename = '$replication_user'
    LEFT JOIN pg_replication_slots ON slot_name = '$slot'
    ORDER BY backend_start DESC LIMIT 1"
  query 2 "$primary_query" || return
  read -r in_recovery flushed has_our_setting commit_level sender replica_at behind behind_seconds retained is_wal_awaited has_privileges primary_sorting <<END
$said
END
  # They are lost if the database postgres is created again, for example from a dump.
  [ "$has_privileges" = t ] || forget_admission
  # With remote_apply, commits would wait again and again for a replica whose replay is held up.
  [ "$commit_level:$peer_replay" != remote_apply:held ] || sender=held
  round_down "$behind" "$min_lag"
  behind=$rounded
  round_down "$behind_seconds" "$min_lag_seconds"
  set_replica_lag "$behind" "$rounded"
}

# round_down NUMBER SMALLEST: sets $rounded to a power of two or 0, so that it rarely changes.
round_down() {
  local power
  rounded=0 power=$2
  while [ "$power" -le "$1" ]; do rounded=$power power=$((power * 2)); done
}

hold_commits() {
  rm -f "$state"/barrier*
  remember sync "$peer_session" && write_settings || return
  sleep 0.02
  inspect_primary
}

release_commits() {
  forget sync
  # The next check confirms the change.
  steering=unknown
  write_settings
}

find_barrier() {
  local sync file
  read_clock
  file=barrier-$now
  remember barrier "$file" && remember "$file" '' || return
  recall sync sync
  in_background write_barrier "$file" "$sync"
  for _ in 1 2 3 4 5 6 7 8 9 10; do recall_barrier; [ -n "$barrier" ] || sleep 0.05; done
}

# Sets $barrier to the position, to `failed`, or to nothing while the search runs. Fails if none has begun.
recall_barrier() {
  recall barrier barrier || return
  recall barrier "$barrier" || :
}

# write_barrier FILE SESSION: writes the WAL position after which every commit waits for the replica. It is the checkpointer
# that puts the setting into force, and the first checkpoint may have begun just before it was signaled.
write_barrier() {
  query 3600 "SELECT 1 / (current_setting('synchronous_standby_names') = 'bulkhead_$2')::int" CHECKPOINT CHECKPOINT \
    "SELECT pg_current_wal_flush_lsn() - '0/0'" && remember "$1" "${said##*[!0-9]}" || remember "$1" failed
}

# Sets $outage if commits wait, or would wait if there were any.
explain_commits() {
  local waits='' fix=''
  case "$fact_mode:$commit_level" in synchronous:off | synchronous:local | synchronous:remote_write)
    set_need "Commits don't wait for $peer, because synchronous_commit is $commit_level on $me. Set it to on or remote_apply." ;;
  esac
  if [ -n "$is_mute" ]; then
    waits="PostgreSQL on $me does not respond." fix="Check the node's load and its disk."
  elif [ "$logins" != unknown ]; then
    waits="PostgreSQL on $me refuses new connections: $silence." fix="Check its log."
  elif is_closed; then
    waits=$(explain_closing) fix="Wait for the rebuild. It is repeated if it fails."
  elif [ "$fact_advice" = reach_witness ]; then
    waits="Commits are waiting, because $peer does not respond and the witness has not let $me continue alone." fix="Check that $me reaches the witness on TCP port $term_port, and start $peer."
  elif [ "$fact_advice" = start_or_confirm ]; then
    waits="Commits are waiting, because $peer does not respond and has not been fenced." fix="Start it, or restore its network. If it is powered off and must stay off, run: bulkhead mscs confirm-off $pair:$peer"
    advise confirmOff "$waits"
  elif [ "$OCF_RESKEY_strict:$fact_awaited" = yes:nobody ]; then
    waits="Commits are waiting, because strict mode needs the replica on $peer." fix="Bring it back, or remove strict from the fleet file."
  elif [ -n "$is_waiting" ]; then
    waits="Commits on $me are waiting for a replica.${start_error:+ $start_error}" fix="Check the settings and logs of PostgreSQL on both nodes."
  fi
  lasts outage 400 "${waits:+yes}" || waits=''
  [ "$stalled" -lt "$stall_limit" ] || waits=$(explain_stall) fix=${disk_fault:+$disk_fix}
  set_outage "$waits" "${fix:-Check its disk, and the processes of PostgreSQL.}"
}

# Slots may keep half of the space that would be free without them. PostgreSQL enforces that at checkpoints.
limit_slot() {
  local allowed slot_limit
  [ -n "$flushed" ] || return 0
  round_down $(((free_mb + retained / 1048576) / 2)) 64
  allowed=$((rounded > 0 ? rounded : 64))
  recall slot_limit slot-limit
  [ "$slot_limit" = "$allowed" ] || remember slot-limit "$allowed"
  [ $((retained / 1048576)) -gt "$allowed" ] && has_lasted overfull 500 || return 0
  forget since-overfull
  in_background query 3600 CHECKPOINT
}

forget_stalls() { forget value-waiter value-stalled; }
forget_primary_state() { forget sync value-outage value-waiter value-stalled; }
