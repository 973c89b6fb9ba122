# What the agent remembers between calls. All of it is lost in a reboot, which the protocol relies on.

state="$HA_RSCTMP/bulkhead-$instance.d"
# A timer is running that only a full check can end.
is_timing=''
# A write has failed, usually because the file system is full.
is_memory_full=''

# remember FILE LINE: overwrites the first line in place. That needs no space if the file exists, and no reader finds it empty.
remember() {
  { printf '%s\n' "$2" 1<>"$state/$1"; } 2>/dev/null && return
  [ -s "$state/$1" ] || forget "$1"
  note_failed_write
}

# remember_flag FILE: creates or empties it.
remember_flag() {
  { true >"$state/$1"; } 2>/dev/null || note_failed_write
}

note_failed_write() { is_memory_full=yes; return 1; }

# Finds out before a takeover whether a new file would fit.
test_memory() { remember room '' && remember_flag room; }

# has_lasted NAME HUNDREDTHS: starts the timer NAME, which is the file since-NAME, if necessary, and succeeds once it has run that long.
has_lasted() {
  local since
  read_clock
  recall since "since-$1" || { since=$now; remember "since-$1" "$now"; }
  [ $((now - since)) -ge "$2" ]
}

# recall VARIABLE FILE: reads a line from the state directory.
recall() {
  eval "$1="
  [ -s "$state/$2" ] && read -r "${1?}" <"$state/$2"
}

forget() {
  local forgotten
  for forgotten; do
    shift
    [ ! -e "$state/$forgotten" ] || set -- "$@" "$state/$forgotten"
  done
  [ $# = 0 ] || rm -f "$@"
}

# lasts NAME HUNDREDTHS VALUE: succeeds once every check has had this value for that long. An empty one never lasts,
# and any other sets $is_timing.
lasts() {
  local previous
  recall previous "value-$1"
  [ "$previous" = "$3" ] || { forget "since-$1"; remember "value-$1" "$3"; }
  [ -n "$3" ] && is_timing=yes && has_lasted "$1" "$2"
}

# is_due NAME HUNDREDTHS: succeeds at once, and then at that interval.
is_due() {
  [ ! -e "$state/since-$1" ] || has_lasted "$1" "$2" || return 1
  read_clock
  remember "since-$1" "$now" || :
}

new_token() {
  local uuid
  read -r uuid </proc/sys/kernel/random/uuid
  echo "${uuid%%-*}${uuid##*-}"
}
