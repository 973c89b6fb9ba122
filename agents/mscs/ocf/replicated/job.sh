# Starts and stops the rejoin job.
# State files: copying job job.lock since-detached since-retry

# The process ID of the running job.
job=''

rejoin_in_background() {
  ! is_job_running || return 0
  # A replica usually reconnects on its own.
  [ "$standing" != replica ] || [ "$fact_lineage" = superseded ] || has_been_detached 500 || return 0
  is_retry_due || return 0
  start_job rejoin
  is_holder || return 0
  # After a switchover, the job only has to compare two WAL positions.
  for _ in 1 2 3 4 5 6 7 8 9 10; do ! is_job_running || sleep 0.05; done
  ! is_job_running || return 0
  read_standing
  carry_out_rules answer
  write_settings
}

follow_in_background() {
  is_job_running || ! is_retry_due || start_job rejoin
}

is_retry_due() {
  [ ! -e "$state/since-retry" ] || has_retry_waited 500 || return 1
  forget_retry
}

# start_job rejoin|checksums: the job has its own session, because Pacemaker kills the process group of an action that times out.
# It and its programs inherit a lock, so there is never a second one.
start_job() {
  forget copying
  {
    # A job whose process ID cannot be stored could never be stopped.
    flock -n 9 && remember job none || return
    setsid "$0" rejoin "$1" </dev/null >/dev/null 2>&1 &
    remember job $!
  } 9>"$state/job.lock"
}

is_job_running() {
  recall job job && ! flock -n "$state/job.lock" true && return
  forget job
  return 1
}

stop_job() {
  while is_job_running; do
    # shellcheck disable=SC2046
    kill -KILL "-$job" "$job" $(descendants_of "$job") 2>/dev/null
    sleep 0.02
  done
  forget copying
  forget_recopy
}

note_copying() { remember_flag copying; }

has_retry_waited() { has_lasted retry "$1"; }
forget_retry() { forget since-retry; }

# The time for which a replica has received no WAL.
has_been_detached() { has_lasted detached "$1"; }
forget_detachment() { forget since-detached; }

retry_later() {
  has_lasted retry 0
  exit
}
