# Takes the requests of `bulkhead mscs promote`, `recopy`, `move` and `restart`, and of `bulkhead database cutover` and `checksums`.
# State files: chosen recopy restart since-chosen

# A fault is reported once it has lasted this long, in hundredths of a second.
tolerance=200
request=unread

take_request() {
  # A choice that Pacemaker has not acted on must not surprise anyone later.
  [ ! -e "$state/chosen" ] || ! has_lasted chosen 15000 || forget chosen
  request=$(timeout 5 attrd_updater --query --node "$me" --name "bulkhead-request-$instance" 2>/dev/null)
  request=${request##*value=\"}
  request=${request%\"}
  case "$role:$request" in
    # This one is removed once its result has been reported.
    *:check) tolerance=0; recheck_settings; return ;;
    standby:promote | standby:recopy | standby:restart | standby:cutover | standby:checksums) ;;
    # These were meant for a role that the node no longer has.
    primary:restart | primary:cutover | primary:checksums) remove_request; return ;;
    *) return ;;
  esac
  remove_request
  log_event "an admin has requested: $request"
  case "$request" in
    restart) remember_flag restart; recheck_settings; return ;;
    checksums) recheck_settings; return ;;
    cutover) cut_over; return ;;
  esac
  if is_following; then
    # Only a cutover checks that the source has stopped.
    [ "$request" != recopy ] || { stop_job; remember_flag recopy; forget_retry; }
    return
  fi
  stop_job
  read_standing
  case "$request:$peer_role" in
    recopy:primary) remember_flag recopy; forget_need; forget_retry; start_job rejoin ;;
    recopy:* | promote:primary) ;;
    promote:*)
      carry_out_rules answer
      case "$fact_right" in no | diverged | set_back) [ -z "$(describe_loss)" ] || remember_flag chosen ;; esac
      forget since-chosen
      ;;
  esac
}

claim_choice() { remember chosen claimed; }
forget_choice() { forget chosen; }
forget_recopy() { forget recopy; }
forget_restart() { forget restart; }

remove_request() {
  timeout 5 attrd_updater --private --name "bulkhead-request-$instance" --delete >/dev/null 2>&1
}

# In planned work, the server keeps serving until the agent has had PgBouncer paused (src/operations/demotion-hold.ts).
await_pause() {
  local wanted hold_seconds
  wanted=/run/bulkhead/hold-demotion-$instance
  { read -r hold_seconds <"$wanted" && true >"$wanted"; } 2>/dev/null || return 0
  start_timer
  while [ -e "$wanted" ]; do
    read_timer
    [ "$elapsed" -lt "$hold_seconds" ] || { rm -f "$wanted"; return 0; }
    sleep 0.01
  done
}
