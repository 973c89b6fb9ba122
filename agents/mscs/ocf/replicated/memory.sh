# What the agent remembers between calls. All of it is lost in a reboot, which the protocol relies on.

state="$HA_RSCTMP/bulkhead-$instance.d"
# A timer is running that only a full check can end.
is_timing=''

# has_lasted NAME HUNDREDTHS: starts the timer NAME, which is the file since-NAME, if necessary, and succeeds once it has run that long.
has_lasted() {
  local since
  read_clock
  recall since "since-$1" || { since=$now; echo "$now" >"$state/since-$1"; }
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
  [ "$previous" = "$3" ] || { forget "since-$1"; printf '%s\n' "$3" >"$state/value-$1"; }
  [ -n "$3" ] && is_timing=yes && has_lasted "$1" "$2"
}

# is_due NAME HUNDREDTHS: succeeds at once, and then at that interval.
is_due() {
  [ ! -e "$state/since-$1" ] || has_lasted "$1" "$2" || return 1
  read_clock
  echo "$now" >"$state/since-$1"
}

new_token() {
  local uuid
  read -r uuid </proc/sys/kernel/random/uuid
  echo "${uuid%%-*}${uuid##*-}"
}
