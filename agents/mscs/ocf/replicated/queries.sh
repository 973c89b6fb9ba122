# Queries the local server, and notes for how long it has not answered.
# State files: since-silent

# Why the last query failed. $is_mute: it got no response at all.
silence='' is_mute=''

# query SECONDS STATEMENT...: runs the statements on the local server, and stores their output in $said.
query() {
  local query_seconds="$1" statement
  shift
  for statement; do shift; set -- "$@" -c "$statement"; done
  capture become_user PGOPTIONS="$session_options" timeout "$query_seconds" "$programs/psql" -XqAt -F ' ' -v ON_ERROR_STOP=1 \
    -h "$(place)" -p "$OCF_RESKEY_port" -U "$OCF_RESKEY_user" -d postgres "$@"
}
# The checks stay out of the admin's statement log, and don't wait while pg_stat_statements rewrites its file.
session_options="$client_options -c jit=off -c log_statement=none -c log_min_duration_statement=-1 -c pg_stat_statements.track=none"

# note_silence CODE: after a failed query. A server that refuses queries, for example during recovery, is alive.
note_silence() {
  if [ "$1" = 124 ]; then silence="it does not respond" is_mute=yes; else silence=$(words); fi
  has_lasted silent 1500 || return 0
  look 5
  [ $? -lt 2 ] || set_server hung
}

note_answer() { forget since-silent; }
ignore_silence() { silence=''; }
has_been_silent() { has_lasted silent "$1"; }
