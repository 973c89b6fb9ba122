/**
 * The script around pgBackRest in `archive_command`. It keeps WAL that cannot be archived while the disk has room, and drops it before the
 * disk is full. pgBackRest's own limit is a fixed size, whatever the free space, and also drops the history files that every restore needs.
 */
import { droppedWalFile } from "@bulkhead/core/mscs";

export const archiveScriptText: string = `# Written by bulkhead-agent. Changes are overwritten.
# The arguments are the command that archives a file, and end with that file. It runs in the data directory.
for file; do :; done
wal=\${file%/*}
# A major upgrade moves the data without a deployment.
export PGBACKREST_PG1_PATH="$PWD"

waiting() { find "$wal/archive_status" -name '????????????????????????.ready' | sed 's,.*/,,; s/[.]ready$//' | sort; }

has_little_room() {
  set -- $(stat -f -c '%a %b %S' "$wal")
  [ $# = 3 ] && free=$(($1 * $3)) && { [ "$free" -lt 2147483648 ] || [ "$1" -lt $(($2 / 20)) ]; }
}

# The waiting WAL has taken half of the room. Recycled segments are room too.
must_drop() {
  set -- $(waiting)
  [ $# -gt 1 ] && size=$(stat -c %s "$wal/$1") || return 1
  for last; do :; done
  recycled=$(ls "$wal" | awk -v last="$last" 'length == 24 && substr($0, 9) "" > substr(last, 9) "" { n++ } END { print n ? n - 1 : 0 }')
  [ $((($# - recycled) * size)) -ge "$free" ]
}

# All but the file that the caller is waiting for.
drop() {
  true >>pg_wal/${droppedWalFile}
  for name in $(waiting); do
    [ "$wal/$name" != "$file" ] || continue
    echo "Bulkhead: dropped WAL segment $name, because it cannot be archived and the disk is nearly full." >&2
    if [ "$wal" = pg_wal ]; then mv "$wal/archive_status/$name.ready" "$wal/archive_status/$name.done"
    else rm -f "$wal/archive_status/$name.ready" "$wal/$name"
    fi
  done
  # Only a checkpoint frees the segments.
  PGOPTIONS='-c statement_timeout=0' psql -Xqw -h "$(sed -n 5p postmaster.pid)" -p "$(sed -n 4p postmaster.pid)" -d postgres -c CHECKPOINT >/dev/null 2>&1
}

# Beside the command, which takes a while to give up on a repository.
watch() {
  while has_little_room; do
    ! must_drop || drop
    sleep 0.5
    kill -0 $$ 2>/dev/null || return 0
  done
}

if has_little_room; then watch </dev/null & fi
exec "$@"
`;
