# Finds out whether this node can make a commit durable. It writes no WAL, so an idle database archives none.
# State files: disk-fault durable handover since-write-test

# A primary that has stalled for this many seconds hands over to a replica that is ready.
handover_after=12
# The message about a disk that has stalled or refuses writes.
disk_fault='' disk_fix='Check that disk, and look for errors with: journalctl -k'

# Overwrites one block in place, as PostgreSQL does with its WAL. That also works on a full disk.
write_blocks() {
  [ ! -L "$data/pg_wal" ] || (write_block "$data") || return
  write_block "$data/pg_wal"
}

write_block() {
  become_user dd if=/dev/zero of="$1/bulkhead.write-test" bs=512 count=1 conv=notrunc,fdatasync status=none
}

# check_durability WAL-POSITION: sets $stalled, and $disk_fault if the disk is to blame. The position is empty if unknown.
check_durability() {
  local cause durable
  is_write_pending && cause="does not complete writes" || cause=''
  read_write_result
  case "$write_fault:$1" in
    # If the server answers, only the test's own file is inaccessible.
    read-only:* | broken:* | denied:) cause="cannot be written to ($write_error)" ;;
  esac
  [ -z "$1" ] || remember durable "$1"
  recall durable durable
  if [ -n "$cause" ] || [ "$is_wal_awaited" = t ]; then time_stall "at $durable"; else time_stall ''; fi
  # A stall can keep the server from starting, which must not read as progress.
  if [ -z "$cause" ] || { [ -n "$1" ] && [ "$stalled" -lt "$stall_limit" ]; }; then
    forget disk-fault
  elif [ "$stalled" -ge "$stall_limit" ]; then
    remember disk-fault "The disk of $data on $me $cause."
  fi
  recall_disk_fault
  test_writes_if_due
}

is_stall_timed() {
  local timed
  [ -s "$symptoms-stall" ] && read -r _ timed <"$symptoms-stall" && [ -n "$timed" ]
}

test_writes_if_due() {
  ! is_due write-test 200 || start_write_test write_blocks
}

# Without a replica that is ready, nothing would be gained by stopping a server that waits for its disk.
check_handover() {
  if { [ "$stalled" -ge "$handover_after" ] || has_refused_logins; } && [ "$standing:$peer_ready" = shared:yes ]; then
    remember_flag handover
    set_server hung
  else
    forget_handover
    [ "${disk_fault:+$server}" != hung ] || set_server writable
  fi
}

forget_handover() { forget handover; }

# Every step that needs the disk would hang, so the node counts as unusable.
recall_disk_fault() {
  ! recall disk_fault disk-fault || [ "$role" = primary ] || set_unusable "$disk_fault $disk_fix"
}

explain_stall() { echo "${disk_fault:-Commits on $me wait for their WAL to be written.}"; }

# A shutdown would wait for the disk. A killed process may wait too, but it never acknowledges another commit.
kill_server() {
  ! find_postmaster || kill -KILL "$postmaster"
  end_orphans
}
