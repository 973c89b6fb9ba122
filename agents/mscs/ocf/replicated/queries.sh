# Queries the local server, and notes for how long it has not answered.
# State files: admitted since-silent

# Why the last query failed. $is_mute: it got no response at all.
silence='' is_mute=''
# `broken`: logins fail inside the server. `closed`: it is starting or stopping. Any other refusal may affect only the check.
logins=unknown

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
  local admitted
  if [ "$1" = 124 ]; then silence="it does not respond" is_mute=yes; else silence=$(words); fi
  # 2: no connection
  ! has_lasted silent 100 || [ "$1" != 2 ] || [ "$server" = recovering ] || case "$(login_error)" in
    58??? | XX??? | 42501) logins=broken ;;
    57P03) logins=closed ;;
  esac
  # A restart cannot help a server that has never admitted anybody.
  recall admitted admitted
  [ "$logins:$admitted" != "broken:$postmaster" ] || ! has_lasted silent 500 || set_server hung
  has_lasted silent 1500 || return 0
  look 5
  [ $? -lt 2 ] || set_server hung
}

# Prints the SQLSTATE with which the server refuses a login. psql has only the message.
login_error() {
  as_user timeout 2 python3 -I - "$(place)" "$OCF_RESKEY_port" "$OCF_RESKEY_user" 2>/dev/null <<'END'
import socket, struct, sys
place, port, user = sys.argv[1:]
if place.startswith("/"):
    link = socket.socket(socket.AF_UNIX)
    link.connect("%s/.s.PGSQL.%s" % (place, port))
else:
    link = socket.create_connection((place, port))
hello = struct.pack("!I", 3 << 16) + b"user\0%s\0database\0postgres\0\0" % user.encode()
link.sendall(struct.pack("!I", len(hello) + 4) + hello)
stream = link.makefile("rb")
while True:
    kind, size = struct.unpack("!cI", stream.read(5))
    body = stream.read(size - 4)
    if kind == b"E":
        print(*(field[1:].decode() for field in body.split(b"\0") if field[:1] == b"C"))
    # An error, a finished login, or a request for a password.
    if kind in b"EZ" or kind == b"R" and any(body):
        break
END
}

note_login() {
  note_answer
  remember admitted "$postmaster"
}

# The primary has refused every login for so long that its replica should take over.
has_refused_logins() {
  case "$logins" in broken) has_lasted silent 500 ;; closed) has_lasted silent 1000 ;; *) return 1 ;; esac
}

note_answer() { forget since-silent; }
ignore_silence() { silence=''; }
has_been_silent() { has_lasted silent "$1"; }
