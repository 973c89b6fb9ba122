# Silences the addresses of a primary that may have been replaced (docs/internals/decisions/0024). A process of its own
# renews the lease, because Pacemaker runs no checks in maintenance mode.
# State files: lease-due lease-error lease-pipe-in lease-pipe-out lease-pipe-silent lease-timed lease.lock leased renewer

leased=${OCF_RESKEY_CRM_meta_bulkhead_leased:-}
lease_table=mscs_lease_$instance
# What the renewer keeps from one round to the next.
renewal='' renewals=0 nft_shell='' nft_line='' wal_sender=''

keep_lease() {
  local running_for
  [ -n "$leased" ] || return 0
  recall running_for leased
  [ "$running_for" = "$leased" ] || end_lease
  # A renewer that runs can still hang. If only the witness keeps it from renewing, a new one does no harm.
  [ ! -e "$state/leased" ] || is_renewal_on_time || kill_renewer
  {
    flock -n 9 || return 0
    read_witness
    expect_renewal
    remember leased "$leased" && remember renewer none || return
    # Unlike sh, bash can wait without starting a program.
    setsid bash --posix "$0" lease </dev/null >/dev/null 2>&1 &
    remember renewer $!
  } 9>"$state/lease.lock"
}

# The next renewal is late once the lease has been out for a second.
expect_renewal() {
  read_clock
  remember lease-due $((now + lease_ms / 10 + 100))
}

# It doesn't wait for a process that a stalled disk holds.
kill_renewer() {
  local renewer
  flock -n "$state/lease.lock" true && return
  recall renewer renewer && kill -KILL "-$renewer" "$renewer" 2>/dev/null
  flock -w 1 "$state/lease.lock" true
}

end_lease() {
  [ -e "$state/leased" ] || return 0
  until kill_renewer; do sleep 0.01; done
  remove_lease
}

remove_lease() {
  delete_lease_tables "$lease_table"
  forget leased lease-due lease-error
}

# The renewer's loop. After a demotion it lets the lease expire, and stays until the addresses have left.
lease() {
  renice -n -15 -p $$
  locate
  time_lease
  forget lease-pipe-in lease-pipe-out lease-pipe-silent
  mkfifo -m 600 "$state/lease-pipe-in" "$state/lease-pipe-out" "$state/lease-pipe-silent"
  while recall_role && [ "$role" != stopped ] && has_leased_address; do
    [ "$state/lease-timed" -nt "$corosync_conf" ] || time_lease
    [ "$role" != primary ] || ! is_unreplaced || renew_lease
    read_for_a_second <>"$state/lease-pipe-silent" || [ $? -gt 128 ] || sleep 1
  done
  end_nft_shell
  remove_lease
}

# Sets $renewal for the current token timeout, which a deployment can change.
time_lease() {
  remember_flag lease-timed
  read_witness
  renewal=$(lease_renewal "$lease_table" "$lease_ms")
}

# Sets $nft_line. Its exit code is above 128 if none has arrived.
read_for_a_second() {
  # shellcheck disable=SC3045
  read -r -t 1 nft_line
}

has_leased_address() {
  local address
  for address in $leased; do [ ! -e "${state%/*}/bulkhead-address-$address" ] || return 0; done
  return 1
}

# The replica disconnects when it is promoted, and must win the term before that.
is_unreplaced() {
  ! has_streaming_replica || return 0
  recall_term
  ask_witness read
  use_answer "$reply"
  # The replica may have returned while the witness was silent.
  [ "$answer" = open ] || [ "$answer" = won ] || has_streaming_replica
}

# It searches all processes only if the last sender is gone.
has_streaming_replica() {
  local title=''
  is_our_server || return 1
  # shellcheck disable=SC3045
  [ ! "${wal_sender:-none}/cwd" -ef "$data" ] || read -r -d '' title <"$wal_sender/cmdline"
  case "$title" in *": walsender $replication_user "*" streaming"*) return 0 ;; esac
  wal_sender=$(titles ": walsender $replication_user .* streaming") && wal_sender=${wal_sender%%/cmdline*}
}

# Creating the tables takes longer, so that happens only if they are missing, for example after a firewall's reload.
renew_lease() {
  local output_of_nft
  if renew_in_nft_shell || nft "$renewal" 2>/dev/null || output_of_nft=$({ lease_rules "$lease_table" "$leased"; echo "$renewal"; } | nft -f - 2>&1); then
    expect_renewal
    forget lease-error
  else
    remember lease-error "$(echo "$output_of_nft" | sed 's/.*Error: //; q')"
  fi
}

# The shell is replaced every minute, because its history slows it down, and one that has failed waits for that too.
renew_in_nft_shell() {
  [ $((renewals % 60)) != 1 ] || start_nft_shell
  renewals=$((renewals + 1))
  [ -n "$nft_shell" ] || return 1
  # The second command marks the end of the output. With readline, nft also echoes its input.
  printf '%s\n' "$renewal" 'describe meta mark' >&3
  while read_for_a_second <&4; do
    case "$nft_line" in 'meta expression'*) return 0 ;; 'nft> '*) ;; *) break ;; esac
  done
  end_nft_shell
  return 1
}

start_nft_shell() {
  end_nft_shell
  exec 3<>"$state/lease-pipe-in" 4<>"$state/lease-pipe-out"
  HOME=/nonexistent TERM=dumb COLUMNS=1000 nft -i <"$state/lease-pipe-in" >&4 2>&1 3>&- &
  nft_shell=$!
}

# Closing the pipes discards what is left in them.
end_nft_shell() {
  [ -z "$nft_shell" ] || { kill -KILL "$nft_shell"; wait "$nft_shell"; }
  nft_shell=''
  exec 3>&- 4>&-
}
