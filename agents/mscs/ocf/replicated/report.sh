# Tells Pacemaker, and through it the admin, what a check has found (docs/internals/pair-internals.md). It decides nothing.
# State files: shown

# The admin's next step, a risk for a takeover, and why clients are not served. The last two have a separate fix.
need='' risk='' risk_fix='' outage='' outage_fix=''
# The code of the command that helps, and the message that it belongs to.
advice='' advised=''
# What a forced promotion would lose.
loss=''
replication='' lag='' lag_seconds='' eligible=''
# Why a step has failed.
failure=''
is_unreported=''

set_need() { need=$1; }
set_risk() { risk=$1 risk_fix=$2; }
set_outage() { outage=$1 outage_fix=$2; }
advise() { advice=$1 advised=$2; }
set_replication() { replication=$1; }
set_lag() { lag=$1 lag_seconds=$2; }
set_eligible() { eligible=$1; }

log_event() {
  logger -t "replicated-postgresql($instance)" -- "$*" 2>/dev/null || :
}

# show NAME VALUE: sets a node attribute, or removes it. Every change makes Pacemaker plan again.
show() {
  local shown
  recall shown "shown-$1" && [ "$shown" = "=$2" ] && return
  write_attribute "$1-$instance" "$2" && remember "shown-$1" "=$2" || is_unreported=yes
}

# show_with_fix KIND CAUSE FIX: the fix goes first, so that no reader finds the cause without it.
show_with_fix() {
  [ -z "$2" ] && [ ! -e "$state/shown-bulkhead-fix-$1" ] || show "bulkhead-fix-$1" "${2:+$3}"
  show "bulkhead-$1" "$2"
}

forget_shown() { rm -f "$state"/shown-*; }

fail() { failure=$*; return 1; }

# Publishes the result of a check. After a change of roles, it lets Pacemaker finish starting the group first.
report() {
  local patience score note older previous declared_error fix
  publish
  has_role_settled || return 0
  # A server that is full has answered, so waiting would prove nothing more.
  case "$silence" in *'too many clients'*) patience=0 ;; *) patience=$tolerance ;; esac
  [ -z "$silence" ] || [ -n "$disk_fault" ] || [ "$server" = recovering ] || ! has_been_silent "$patience" || explain_silence
  test_memory
  [ -z "$is_memory_full" ] || set_risk "$HA_RSCTMP on $me is full, so a takeover can fail." "Free up space there."
  # Both nodes use the same score, so that only Pacemaker's own preferences move the primary. The winner of a term has a
  # higher one, because a former primary that was not fenced can return with its role.
  case "$arbiter:$role:$standing" in witness:primary:sole | witness:primary:forced) score=2000 ;; *) score=1000 ;; esac
  show master "${eligible:+$score}"
  explain_witness
  show bulkhead-witness "$witness"
  # Advice belongs to the message that it was given with.
  case "$advised" in '') advice=none ;; "$need" | "$outage") ;; *) advice=none ;; esac
  [ -n "$need$outage" ] || advice=''
  show bulkhead-advice "$advice"
  show_with_fix outage "$outage" "$outage_fix"
  show_with_fix risk "$risk" "$risk_fix"
  recall declared_error declared-error
  [ -z "$start_error" ] && recall fix declared-fix || fix="Correct them."
  show_with_fix start-error "${start_error:-$declared_error}" "$fix"
  [ -z "$following" ] && [ ! -e "$state/shown-bulkhead-following" ] && ! has_source || show bulkhead-following "$following"
  show bulkhead-replication "$replication"
  show bulkhead-lag "$lag"
  show bulkhead-lag-seconds "$lag_seconds"
  show bulkhead-needs "$need"
  show bulkhead-loss "$loss"
  note='' older=''
  for previous in "$data".old-*; do
    # A name that ends in Z is from a job, which has told the admin about it.
    [ -d "$previous" ] && [ "${previous%Z}" = "$previous" ] || continue
    [ -z "$note" ] || older=", and older data beside it"
    note="The previous data of $me is kept in $previous$older. It may contain commits that the primary lacks. Remove it when you no longer need it."
  done
  [ ! -d "$data.unarchived" ] ||
    note="The WAL archive has a gap, because archiving failed when $me was the primary. The segments are in $data.unarchived, and archive_command is retried for them. $note"
  ! has_crashed_lately || note="PostgreSQL on $me has restarted after one of its processes crashed. Its log names the query. $note"
  [ -z "$is_term_unstored" ] || note="$me cannot write $term_file, so it would need $peer after a reboot. Check that disk. $note"
  ! is_certificate_refused || note="PostgreSQL on $me has not loaded the fleet's certificate, so its clients cannot verify it. Its log has the reason. $note"
  if is_closed; then show bulkhead-admission closed; else show bulkhead-admission ''; fi
  [ "$role" = primary ] || ! is_closed || note="The replica on $me admits no clients, because it has another version of glibc or ICU than the indexes were built with. $note"
  show bulkhead-note "${note% }"
  [ "$request" != check ] || [ -n "$is_unreported" ] || remove_request
}

explain_silence() {
  risk="PostgreSQL on $me cannot be checked: $silence."
  case "$silence" in
    *'database "postgres" does not exist'*) risk_fix="Run this as postgres on the primary: createdb -p $OCF_RESKEY_port postgres" ;;
    *) risk_fix="The user postgres needs a free connection, and a local entry in pg_hba.conf without a password." ;;
  esac
}

explain_failure() {
  case "${failure:+step}:$role:$server" in
    step:*) reason "$failure" ;;
    *:hung) reason "$(explain_hang)" ;;
    :standby:writable) reason "PostgreSQL was promoted outside the pair" ;;
    :primary:readonly) reason "PostgreSQL is read-only" ;;
    :primary:writable) reason "$data/$standing_name cannot be read" ;;
    *) report_exit ;;
  esac
}

explain_hang() {
  if [ "$logins" != unknown ]; then
    echo "PostgreSQL refuses new connections: $silence"
  elif [ -e "$state/handover" ]; then
    explain_stall | sed 's/\.$//'
  else
    echo "PostgreSQL runs but does not answer"
  fi
}

explain_unstartable() {
  if [ -n "$unusable" ]; then need=$unusable; elif [ -n "$is_full" ]; then need=$(full_disk); else need=${start_error:+$start_error Correct them.}; fi
}

# Sets $need if only an admin can give this node the right to be promoted.
explain_wait() {
  local restored="for example because it was restored from a snapshot" start="Start $peer, or restore its network."
  local choose="bulkhead mscs promote $target --to NODE. The other's data is kept."
  case "$fact_advice" in
    await_newer_peer) need="$me has older data than $peer, $restored. It waits for $peer to take over." ;;
    start_peer) mention_promotion "$peer may have commits that $me lacks, so $me waits for it. $start If its data is lost for good" ;;
    start_newer_peer)
      mention_promotion "$me lacks commits that the witness knows of, $restored. Start $peer with its newest data. If that data is lost for good" ;;
    start_first_peer) need="$me waits for $peer, to see which of them has the database. $start" ;;
    start_only_copy) need="$me has no usable copy of the database, so it needs $peer. $start" ;;
    start_witness)
      need="$peer may have commits that $me lacks, and the witness, which knows, does not answer. Start the witness and $peer, or restore their network. The witness is enough if $me has every commit." ;;
    mount_own_disk) need="$me has no usable copy of the database. If its disk is not mounted, mount it. Otherwise it needs $peer." ;;
    mount_peer_disk)
      mention_promotion "$peer had the newest data, but no longer has it. If its disk is not mounted, mount it. If that data is lost for good" ;;
    create_database) need="Neither node has a database in $data. Create one with initdb --data-checksums on one of them." ;;
    clear_directory) need="$data on $me is not empty, but holds no database. Correct dataDir in the fleet file, or move the files away." ;;
    promote_newer) offer_promotion "$peer has older data than $me, $restored. To continue with the data on $me" ;;
    promote_backup) offer_promotion "$data on $me is a standby or a backup, so it may be incomplete. To use it anyway" ;;
    promote_replaced) offer_promotion "$data on $me was replaced, for example by a backup. To use it instead of the data on $peer" ;;
    choose_diverged) need="Both nodes have accepted commits that the other lacks. Choose one with: $choose" ;;
    choose_first) need="Both nodes have a database, so neither was changed. Choose the one to use with: $choose" ;;
  esac
}

# For a message that begins with a harmless step. It gets no button, which would draw the eye to the harmful one.
mention_promotion() {
  need="$1, run: bulkhead mscs promote $target --to $me. That can lose data. $(describe_loss)"
}

offer_promotion() {
  need="$1, run: bulkhead mscs promote $target --to $me"
  advice=promote advised=$need
}

# Prints what a forced promotion would lose, or nothing if this node has no data to promote.
describe_loss() {
  [ -z "$unusable" ] || return 0
  [ "$fact_right" != set_back ] || { echo "The data on $me was set back. Every commit that is newer than that data is lost."; return; }
  case "$standing:$content" in
    none:data | none:standby) echo "The database on $peer is replaced by a copy of the one on $me." ;;
    none:* | damaged:*) ;;
    replica:* | stale:*)
      echo "Every commit that $peer acknowledged after it lost contact with $me is lost.${last_commit:+ The last commit on $me is from $last_commit UTC.}"
      ;;
    *) echo "If $peer has been the primary without $me, every commit that it acknowledged in that time is lost." ;;
  esac
}

explain_loss() { loss=$(describe_loss); }
