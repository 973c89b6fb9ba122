# The check of a node that follows an outside source. Both nodes stream from it, and neither can be promoted before a cutover.
# State files: following since-follower-start

# copying, streaming or interrupted. Empty unless the node follows.
following=''
source_connection=''

has_source() { [ -s "$declared_directory/source" ]; }

# A pair that has data of its own never follows, so a source that is left in the fleet file is harmless.
is_following() {
  [ "$standing" = none ] && has_source || return 1
  case "$content:$peer_standing:$peer_content" in
    *:none:data) return 1 ;;
    standby:none:* | standby:absent:* | standby:unknown:* | missing:none:* | empty:none:*) ;;
    *) return 1 ;;
  esac
}

name_source() {
  local wanted=primary
  [ "$major" -ge 14 ] || wanted=read-write
  read -r source_connection <"$declared_directory/source"
  source_connection="$source_connection target_session_attrs=$wanted application_name=bulkhead_follower_$me"
  source_connection="$source_connection tcp_user_timeout=10000 keepalives_idle=2 keepalives_interval=1"
}

check_follower() {
  recall following following || following=copying
  set_replication ''
  forget_standby_state
  carry_out_rules answer
  if is_job_running; then
    ! is_our_server || read_standby_status
  else
    read_standing
    inspect_standby
    check_settings
    restart_if_asked
    [ "$content" != standby ] || run_follower
  fi
  if is_job_running && [ -e "$state/copying" ]; then
    following=copying
  elif [ "$is_streaming" = t ] && [ ! -e "$state/recopy" ]; then
    following=streaming
    forget_detachment
    forget_need
    measure_source_lag
  elif [ "$content" != standby ] || [ -e "$state/recopy" ] || { ! is_replaying_own_wal && has_been_detached 200; }; then
    [ -n "$unusable" ] || follow_in_background
    [ "$content" != standby ] && [ ! -s "$state/need" ] && following=copying || following=interrupted
  fi
  remember following "$following"
  [ -n "$need" ] || recall_need
  is_startable || explain_unstartable
  report
  return "$success"
}

# A server asks the source only when it has replayed all that it has.
is_replaying_own_wal() {
  case "$server:$is_paused:$replay_wait" in
    *:RecoveryRetrieveRetryInterval | *:RecoveryWalStream) return 1 ;;
    recovering:* | readonly:f:*) ;;
    *) return 1 ;;
  esac
}

# A failure would only make Pacemaker ban the node, so it is reported and tried again.
run_follower() {
  case "$server:$launch" in exited:* | foreign:* | hung:* | *:outdated) stop_server ;; esac
  [ "$server" != stopped ] || ! is_startable || ! is_due follower-start 500 || start_standby || stop_server
  if is_our_server; then
    write_settings
  elif is_startable; then
    set_need "PostgreSQL on $me does not start with its copy of the source: $(last_error)"
  fi
}

measure_source_lag() {
  local behind behind_seconds
  query 2 "SELECT greatest(latest_end_lsn - pg_last_wal_replay_lsn(), 0),
    coalesce(extract(epoch FROM now() - pg_last_xact_replay_timestamp())::int, 0) FROM pg_stat_wal_receiver" && [ -n "$said" ] || return 0
  round_down "${said% *}" "$min_lag"
  behind=$rounded behind_seconds=${said#* }
  # The last commit of an idle source can be old.
  round_down $((behind > 0 ? behind_seconds : 0)) "$min_lag_seconds"
  set_lag "$behind" "$rounded"
}

# The controller has found that the source has stopped. From here on, this node holds the pair's data.
cut_over() {
  is_following && [ "$content:$server" = standby:readonly ] || return 0
  stop_job
  mark_sole
}

end_following() {
  [ -e "$state/following" ] || return 0
  stop_job
  forget_need
  forget_retry
  forget following
}
