# At rest, the node's agent observes the server and the witness, and the check only reads its confirmation
# (docs/internals/decisions/0025). The other side of these files is rest-watcher.ts in agents/postgresql.
# State files: checked expected finished layout proof

confirmation=${HA_RSCTMP%/*}/bulkhead/unchanged-$instance
# An older confirmation is ignored, in hundredths of a second.
max_confirmation_age=50
# The major version of the programs.
major=''

# Exits with the last result, unless something has changed.
repeat_result() {
  local last_role
  is_resting "$action" && is_confirmed && [ -w "$pacemaker_log" ] || return 0
  recall_layout
  is_postmaster_idle && is_lease_kept && has_witness_answered || return 0
  ! is_write_pending && read_write_result && [ -z "$write_error" ] || return 0
  test_writes_if_due
  note_check
  note_finished_check
  recall last_role role
  [ "$last_role" = primary ] || exit "$success"
  note_proof
  exit "$promoted"
}

# Every other call but the lease's begins with this.
leave_rest() {
  end_rest
  remember_flag checked
}

is_confirmed() {
  local checked confirmed_at confirmed
  recall checked checked && [ -s "$confirmation" ] && read -r confirmed_at confirmed <"$confirmation" &&
    [ "$confirmed" = "$checked" ] && [ $((now - confirmed_at)) -le "$max_confirmation_age" ]
}

# The agent's session would not notice a postmaster that has stopped accepting others. Some kernels name no function.
is_postmaster_idle() {
  local launched waits_in=''
  recall launched launched && [ "/proc/$launched/exe" -ef "$programs/postgres" ] && is_asleep "$launched" || return 1
  { read -r waits_in <"/proc/$launched/wchan"; } 2>/dev/null
  case "${waits_in:-0}" in 0 | *poll* | *select*) ;; *) return 1 ;; esac
}

is_lease_kept() {
  local renewer
  [ -e "$state/leased" ] || return 0
  recall renewer renewer && [ -e "/proc/$renewer/cwd" ] && is_renewal_on_time && [ ! -e "$state/lease-error" ]
}

is_renewal_on_time() {
  local due
  read_clock
  recall due lease-due && [ "$now" -lt "$due" ]
}

# The last full check may have left a poll running.
has_witness_answered() {
  local latest
  recall latest answer || return 0
  case "$latest" in *' open '*) ;; *) return 1 ;; esac
}

# The agent observes just before the next check.
note_check() {
  read_clock
  remember_flag checked && remember checked "$now $OCF_RESKEY_CRM_meta_interval"
}

# Only the next full check can find that a suspicion has ended, or that it has lasted.
is_any_timer_running() {
  [ -n "$is_timing" ] || is_stall_timed || [ -e "$state/since-role" ]
}

# rest_if_settled SQL: the statement must stay true.
rest_if_settled() {
  local asked='' file
  [ "$outcome:${witness:-ready}" = eligible:ready ] || [ "$fact_mode:$outcome" = asynchronous:done ] || return 0
  [ -z "$need$risk$outage$silence$start_error$unusable$disk_fault$write_error$is_full$is_memory_full$is_unreported" ] || return 0
  case "$request" in
    check | promote | recopy | restart | cutover | checksums) return 0 ;;
    # The primary does not look for a request in every check.
    unread) [ "$state/since-request" -nt "$pacemaker_log" ] || return 0 ;;
  esac
  ! is_any_timer_running && [ ! -d "$data.unarchived" ] || return 0
  is_log_in_use && [ -s "$state/watched" ] || return 0
  [ "$arbiter" != witness ] || { read_witness; asked="$witness_address $instance $term $me"; }
  printf '%s\n' "$data" "$programs" "$major" "$OCF_RESKEY_socket_directory" "$OCF_RESKEY_port" "$min_free_mb" "$asked" "$1" >"$state/expected" ||
    note_failed_write || return
  set -- "$pacemaker_log" "$corosync_conf" "$corosync_key" "${data%/*}" "$data" "$data/postmaster.pid" "$data/$standing_name" "${settings_file%/*}"
  while read -r file; do set -- "$@" "$file"; done <"$state/watched"
  begin_rest "$@" && note_check
}

# The guard and the node's agent notice from this time that the checks hang.
note_finished_check() {
  read_clock
  remember finished "$now"
}

# The primary has admitted a new connection, and its check has reported whether commits wait (src/servers/primary-proof.ts).
note_proof() {
  read_clock
  remember proof "$now"
}

# Spares each check the search in layout.sh.
save_layout() {
  printf '%s\n' "$data" "$config" "$programs" "$major" >"$state/layout" || note_failed_write
}

recall_layout() {
  local saved_data='' saved_config='' saved_programs=''
  { read -r saved_data; read -r saved_config; read -r saved_programs; read -r major; } <"$state/layout"
  use_server "$saved_data" "$saved_config" "$saved_programs"
}

forget_layout() { forget layout; }
set_major() { major=$1; }
