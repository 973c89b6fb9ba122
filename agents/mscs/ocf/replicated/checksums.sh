# Enables data checksums on the replica. It runs as the background job, which keeps every check from starting the server, and is killed
# before a stop or a promotion. pg_checksums changes the control file last, so after an interruption the data still has none.
# The node's agent reads these files (checksums.ts in agents/postgresql).
# State files: checksums-error checksums-job checksums-output

# A server that could not start again keeps running.
enable_checksums_if_asked() {
  [ "$request:$standing:$peer_role:$server:$launch:$start_error" = checksums:replica:primary:readonly:current: ] || return 0
  forget checksums-error checksums-output
  end_session && start_job checksums || return 0
  set_server busy
  remember checksums-job $!
}

is_enabling_checksums() {
  local enabling
  recall enabling checksums-job && is_job_running && [ "$enabling" = "$job" ]
}

enable_checksums() {
  # With a fresh restartpoint, the shutdown is too quick to be cut short. pg_checksums needs a clean one.
  query 3600 CHECKPOINT
  # The session has ended. The server keeps streaming until the primary has noticed, so that no commit waits.
  start_timer
  while read_records; read_timer; [ "$peer_standing" = shared ] && [ "$elapsed" -lt 10 ]; do sleep 0.1; done
  stop_server
  if as_user "$programs/pg_checksums" --enable --progress -D "$data" 2>"$state/checksums-output" || has_checksums; then
    log_event "enabled data checksums"
  else
    remember checksums-error "$(grep -m 1 'error: ' "$state/checksums-output" || echo "pg_checksums did not finish. Check the disk of $data.")"
  fi
  forget_detachment
  exit
}

has_checksums() {
  read_control
  [ "${own_checksums:-0}" != 0 ]
}
