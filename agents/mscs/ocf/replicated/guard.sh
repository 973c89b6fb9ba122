# Makes a node leave the pair if its disk stalls and Pacemaker hangs with it (docs/internals/decisions/0026). The guard is a process of
# its own. It waits for no program, and reads only /proc and the state files.
# State files: call guard-pipe guard.lock guarded guardian

# The process IDs of Pacemaker's executor and of the guard's own test write, and the seconds for which that write has waited.
executor='' guard_tester='' write_wait=0
# The seconds for which Pacemaker has waited for a disk, and for which one call has been running during that write.
pacemaker_wait=0 last_call='' call_wait=0

# It uses the facts of the last decision. A Pacemaker that doesn't answer may be the very fault.
update_guard() {
  [ "$fact_peer" != unknown ] && [ "$action" != rejoin ] || return 0
  decide guard
  [ "$decision" = eligible ] || { forget guarded; return; }
  # There may be no further call, because the checks rest or Pacemaker hangs.
  remember_flag guarded && keep_guard
}

# An adopted cluster's Corosync is not ours to stop.
keep_guard() {
  local guardian header
  remember call $$
  [ -e "$state/guarded" ] || return 0
  ! { recall guardian guardian && [ "/proc/$guardian/fd/9" -ef "$state/guard.lock" ]; } || return 0
  is_called_by_pacemaker || return 0
  read -r header <"$corosync_conf" || return
  case "$header" in '# Written by bulkhead-agent'*) ;; *) return 0 ;; esac
  [ -p "$state/guard-pipe" ] || mkfifo -m 600 "$state/guard-pipe" || note_failed_write || return
  {
    flock -n 9 || return 0
    BULKHEAD_EXECUTOR=$PPID setsid bash --posix "$0" guard </dev/null >/dev/null 2>&1 &
    remember guardian $!
  } 9>"$state/guard.lock"
}

is_called_by_pacemaker() {
  local caller
  read -r caller <"/proc/$PPID/comm" && [ "$caller" = pacemaker-execd ]
}

guard() {
  executor=$BULKHEAD_EXECUTOR
  renice -n -15 -p $$
  locate
  while pause_guard && [ -e "$state/guarded" ] && [ -e "/proc/$executor/cwd" ]; do
    if is_guard_write_pending; then
      time_hang
      [ "$write_wait" -lt "$handover_after" ] || { [ "$pacemaker_wait" -lt 3 ] && [ "$call_wait" -lt "$handover_after" ]; } || leave_pair
    elif is_check_late 10 && ! find_call && ! is_pacemaker_blocked; then
      # The resource is stopped, or in maintenance mode. The next call starts a new guard.
      return
    elif is_check_late 1 || is_stall_timed; then
      write_blocks 9>&- &
      guard_tester=$! write_wait=0 pacemaker_wait=0 call_wait=0
      find_call
    fi
  done
}

pause_guard() {
  read_for_a_second <>"$state/guard-pipe" || [ $? -gt 128 ]
}

is_guard_write_pending() {
  [ -e "/proc/${guard_tester:-none}/cwd" ] || { guard_tester=''; return 1; }
}

# is_check_late SECONDS
is_check_late() {
  local finished interval
  recall finished finished
  recall interval interval
  read_clock
  [ $((now - ${finished:-0})) -gt $(((${interval:-1} + $1) * 100)) ]
}

find_call() { recall last_call call && is_action "$last_call"; }

time_hang() {
  local previous="$last_call"
  write_wait=$((write_wait + 1))
  find_call && [ "$last_call" = "$previous" ] && call_wait=$((call_wait + 1)) || call_wait=0
  is_pacemaker_blocked && pacemaker_wait=$((pacemaker_wait + 1)) || pacemaker_wait=0
}

is_action() {
  local parent
  read -r _ _ _ parent _ <"/proc/$1/stat" && [ "$parent" = "$executor" ]
}

# Each of Pacemaker's actions leads a process group.
is_pacemaker_blocked() {
  local process name process_state group
  for process in /proc/[0-9]*; do
    read -r _ name process_state _ group _ <"$process/stat" && [ "$process_state" = D ] || continue
    case "$name" in '(pacemaker'*) return 0 ;; esac
    ! is_action "$group" || return 0
  done
  return 1
}

# systemd would restart a killed Corosync at once. To the peer, a stopped one is a lost node.
leave_pair() {
  signal_corosync STOP
  in_background log_event "left the pair until its disk responds, because Pacemaker hangs too" 9>&-
  while is_guard_write_pending && pause_guard; do signal_corosync STOP; done
  signal_corosync CONT
}

# A container on this machine can have a Corosync of its own.
signal_corosync() {
  local process name
  for process in /proc/[0-9]*; do
    read -r name <"$process/comm" || continue
    case "$name" in corosync | corosync-qdevic) [ ! "$process/ns/pid" -ef /proc/self/ns/pid ] || kill "-$1" "${process#/proc/}" ;; esac
  done
}
