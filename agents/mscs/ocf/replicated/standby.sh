# The check of a node that is not the primary: a replica, a former primary, or a node without data.
# State files: replay-sample since-replay since-standby since-waiting streamed value-replay

# The results of $standby_query.
standby_query='' replayed='' received='' is_streaming='' is_settled='' is_paused='' has_target='' replay_wait='' apply_delay=''
standby_sorting='' last_commit=''
launch=current
# Why the replay of a backup cannot reach its target.
missed_target=''

check_standby() {
  local is_rejoining=''
  set_replication disconnected
  [ "$peer_standing" != unknown ] || return "$success"
  take_request
  ! is_following || { check_follower; return; }
  end_following
  [ "$peer_role" = primary ] || stop_job
  # The job changes the standing, and may stop the server at any moment.
  ! is_job_running || is_rejoining=yes
  read_standing
  answer_last_record
  carry_out_rules answer
  if [ -n "$is_rejoining" ]; then
    ! is_our_server || read_standby_status || note_silence $?
    [ "$server" = readonly ] || ignore_silence
    set_server busy
  else
    inspect_standby
    ! { is_our_server || [ -n "$disk_fault" ]; } || check_durability "$received"
    check_settings
    prove_certificate
    [ -n "$disk_fault" ] || admit_clients "$standby_sorting"
    restart_if_asked
    enable_checksums_if_asked
  fi
  poll_witness ''
  carry_out_rules standby
  [ "$outcome" != failed ] || { explain_failure; return "$error"; }
  [ "$outcome" != eligible ] || set_eligible yes
  # With the name of its new session, commits would wait again for a server that is about to stop.
  ! is_our_server || is_enabling_checksums || write_settings
  is_holder || [ "$fact_grant" != none ] || use_archive
  if [ "$peer_role" = primary ]; then follow_primary; else await_primary; fi
  [ "$fact_startable" = yes ] || { set_eligible ''; explain_unstartable; }
  ! is_holder || set_replication catching-up
  update_stored_term
  [ "$standing:$eligible:$logins" = replica:yes:unknown ] && set_ready yes || set_ready no
  set_replay free
  [ "$standing" != replica ] || explain_replay
  retry_archiving
  report
  ! is_replica_settled || rest_if_settled "SELECT replayed >= received AND is_streaming AND NOT is_paused AND apply_delay = '0' AND NOT has_target
      AND sorting = '$standby_sorting'
    FROM ($standby_query) AS status (replayed, received, is_streaming, replay_wait, is_paused, apply_delay, has_target, sorting)"
  return "$success"
}

# A server that could not start again keeps running.
restart_if_asked() {
  [ -e "$state/restart" ] || return 0
  if [ -z "$start_error" ] && is_our_server; then launch=outdated; else forget_restart; fi
}

is_replica_settled() {
  local launched_with
  recall launched_with raised
  [ "$standing:$eligible:$peer_role:$server:$launch:$is_streaming:$fact_lineage" = replica:yes:primary:readonly:current:t:same ] &&
    [ ! -e "$state/recopy" ] && [ -z "$launched_with" ]
}

# Refines $server with a query, and sets $launch.
inspect_standby() {
  observe_server
  launch=current
  ignore_silence
  case "$server" in
    # Failures would ban the node, so it waits for space. Version 13 exits if a limit is too low.
    exited) if [ -n "$is_full" ] || { [ -e "$state/raised" ] && have_limits_changed; }; then stop_server; fi ;;
    readonly | recovering) inspect_recovery ;;
  esac
  # It was promoted, and may have been stopped since.
  [ "$standing" != replica ] || [ -e "$data/standby.signal" ] || set_server writable
}

inspect_recovery() {
  local checked launched_with
  read_standby_status || note_silence $?
  [ "$is_settled" != t ] || set_wal_end "$replayed"
  if is_restoring; then
    inspect_restore
  elif ! recall checked no-target || [ "$checked" != "$postmaster" ]; then
    # Version 0.3.0 has started this server.
    [ "$has_target" != f ] || adopt_old_server
    case "$has_target:$action" in t:* | :promote) launch=outdated ;; esac
  fi
  # Replay pauses when the primary has raised a limit.
  recall launched_with raised
  if [ "$is_paused" = t ] || [ "${silence:+$action}" = promote ] || [ "${launched_with:+$action}" = monitor ]; then
    ! have_limits_changed || launch=outdated
  fi
}

# A promotion would end the replay of a backup too early.
inspect_restore() {
  set_wal_end ''
  [ "$server" = readonly ] || return 0
  case "$has_target:$is_paused:$is_settled" in
    t:t:* | f:*:t) return ;;
    t:f:t) missed_target="The WAL of the backup on $me ends before its recovery target. Check restore_command, or restore it again with an earlier target." ;;
  esac
  set_server recovering
}

# Sets $replayed to an empty string if the server does not answer. $is_settled: it has replayed all its WAL.
read_standby_status() {
  local unwanted
  replayed='' is_settled='' is_paused='' has_target='' standby_sorting=''
  name_sort_order
  standby_query="SELECT coalesce(pg_last_wal_replay_lsn() - '0/0', 0),
      coalesce(greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0', 0),
      coalesce((pg_stat_get_wal_receiver()).status = 'streaming', false),
      coalesce((SELECT wait_event_type || ':' || wait_event FROM pg_stat_get_activity(NULL) WHERE backend_type = 'startup'), '-'),
      pg_is_in_recovery() AND pg_is_wal_replay_paused(), current_setting('recovery_min_apply_delay'),
      concat(current_setting('recovery_target'), current_setting('recovery_target_time'), current_setting('recovery_target_xid'),
        current_setting('recovery_target_name'), current_setting('recovery_target_lsn')) <> ''
        OR current_setting('recovery_target_timeline') <> 'latest' AND '$standing' = 'replica', $sorting_sql"
  # A slot that is left from this node's time as the primary would keep WAL forever.
  [ "$standing" = replica ] && unwanted=$slot || unwanted=
  query 2 "$standby_query,
      (SELECT count(pg_drop_replication_slot(slot_name)) FROM pg_get_replication_slots() WHERE slot_name = '$unwanted' AND NOT active),
      to_char(pg_last_xact_replay_timestamp() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS')" || return
  read -r replayed received is_streaming replay_wait is_paused apply_delay has_target standby_sorting _ last_commit <<END
$said
END
  [ "$replay_wait" = Timeout:RecoveryRetrieveRetryInterval ] && is_settled=t || is_settled=f
  note_login
  note_position "$received"
  return 0
}

forget_recovery() { launch=current replayed='' is_streaming=''; }
forget_standby_state() { forget since-standby since-waiting value-replay; }

# Sets $risk if a takeover would first have to wait for replay.
explain_replay() {
  local stuck_at
  [ -n "$replayed" ] || return 0
  stuck_at=''
  [ "$replayed" -ge "$received" ] || stuck_at=$replayed
  # The last record can be incomplete. A stopped process also appears to wait for WAL.
  case "$replay_wait" in *:RecoveryWalStream | *:RecoveryRetrieveRetryInterval) [ -z "$stuck_at" ] || is_replay_stopped || stuck_at='' ;; esac
  if [ "$is_paused" = t ]; then
    set_risk "Replay is paused on $me." "Run this there: SELECT pg_wal_replay_resume()."
  elif [ "$apply_delay" != 0 ]; then
    set_risk "Replay on $me is delayed by $apply_delay." "Set recovery_min_apply_delay to 0."
  elif lasts replay "$tolerance" "$stuck_at"; then
    case "$replay_wait" in
      Lock:* | Buffer*:* | *:RecoveryConflict*)
        set_risk "Replay on $me is blocked by a query." "Cancel that query, or lower max_standby_streaming_delay." ;;
      *) ! has_lasted replay 500 || set_risk "Replay on $me makes no progress." "Check its disk and its log." ;;
    esac
  fi
  [ -z "$risk" ] || { set_replay held; forget replay-sample; return; }
  ! is_replay_too_slow ||
    set_risk "$me would need longer to replay its WAL than a takeover may take." "Check its disk and its load, or raise pendingTimeoutS."
}

# Every 5 s, it measures the speed of a replay that is at least one segment behind.
is_replay_too_slow() {
  local began='' from='' needed=0 limit
  [ $((received - replayed)) -gt "$max_catch_up" ] || { forget replay-sample; return 1; }
  [ ! -s "$state/replay-sample" ] || read -r began from needed <"$state/replay-sample"
  read_clock
  if [ -z "$began" ] || [ $((now - began)) -ge 500 ]; then
    [ "$replayed" -le "${from:-$replayed}" ] || needed=$(((received - replayed) * (now - began) / (replayed - from) / 100))
    remember replay-sample "$now $replayed $needed"
  fi
  recall limit step-limit
  [ "$needed" -gt "${limit:-115}" ]
}

is_replay_stopped() {
  local startup
  startup=$(titles ': startup ')
  grep -qs '^State:.[Tt]' "${startup%%/cmdline*}/status"
}

follow_primary() {
  forget_choice
  forget since-standby since-waiting
  if [ "$standing:$is_streaming:$fact_lineage" = replica:t:same ]; then
    # The reason for a refused copy stays for a minute.
    [ -e "$state/recopy" ] && { is_job_running || ! has_retry_waited 6000; } || { forget_detachment; forget_need; forget_recopy; }
    set_replication catching-up
  elif [ "$peer_ready" = yes ] && [ -z "$unusable" ]; then
    rejoin_in_background
  fi
  [ "$standing" != replica ] || set_lag "$peer_lag" "$peer_lag_seconds"
  if is_job_running && [ -e "$state/copying" ]; then
    set_replication copying
    set_eligible ''
  elif [ -n "$eligible" ]; then
    set_replication synchronous
  elif [ "$fact_mode:$standing" = asynchronous:replica ] && [ -e "$state/position" ] &&
    { [ "$is_streaming" = t ] || { [ -e "$state/streamed" ] && ! has_been_detached 300; }; }; then
    # This allows a switchover, in which the primary offers its shutdown checkpoint.
    set_replication asynchronous
    set_eligible yes
    remember_flag streamed
  else
    forget streamed
  fi
  [ -n "$silence" ] && [ "$server" != recovering ] || recall_need
}

await_primary() {
  forget_need
  forget_detachment
  forget_retry
  case "$fact_right" in
    yes | after_revoking | after_claiming)
      forget since-waiting
      [ -z "$eligible" ] || has_lasted standby 0
      [ "$standing" != replica ] || { set_replication synchronous; set_lag 0 0; }
      set_need "$missed_target"
      [ -n "$eligible" ] || [ -z "$silence" ] || is_restoring || ! has_been_silent 1000 ||
        set_need "PostgreSQL on $me does not accept connections yet: $silence"
      ;;
    set_back)
      # After this timer, the node offers its place to the replica.
      has_lasted standby 0
      explain_wait
      explain_loss
      ;;
    *)
      forget since-standby
      explain_wait
      [ -n "$need" ] || has_lasted waiting 1000 || return 0
      explain_loss
      # The peer is being promoted by force, which takes long in a restore.
      [ "$fact_lineage:$peer_role:$need" != superseded:standby: ] || return 0
      [ -n "$need" ] || [ -z "$loss" ] ||
        mention_promotion "$peer has newer data than $me, but is not the primary. Fix what keeps it from running the group. If its data is lost for good"
      ;;
  esac
}
