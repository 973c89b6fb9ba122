# Keeps clients away from indexes that were built with another version of glibc or ICU, and rebuilds them on the primary.
# The data's versions are the comment on the replication user, so they travel with the WAL and with every backup.
# The node's agent reads `admission` (await-writes.ts in agents/postgresql).
# State files: admission databases reindex-error reindex.lock since-reindex sort-order

# This node's versions, and an SQL expression that compares the data's with them: `same`, `other` or `unrecorded`.
sort_order='' sorting_sql=''
closing_entry='host all all all reject'

name_sort_order() {
  local libc libraries icu
  sorting_sql="'same'"
  if ! recall sort_order sort-order; then
    libc=$(getconf GNU_LIBC_VERSION 2>/dev/null) && libraries=$(ldd "$programs/postgres" 2>/dev/null) || return 0
    case "$libraries" in *libicui18n.so.*) icu=${libraries#*libicui18n.so.} ;; *) icu='' ;; esac
    sort_order="Indexes sort as with $libc${icu:+ and ICU ${icu%%[!0-9]*}}"
    remember sort-order "$sort_order"
  fi
  sorting_sql="CASE shobj_description(to_regrole('$replication_user'), 'pg_authid') = '$sort_order'
    WHEN true THEN 'same' WHEN false THEN 'other' ELSE 'unrecorded' END"
}

# The next server can have other libraries, and another node's pg_hba.conf.
forget_sort_order() { forget sort-order admission reindex-error; }

record_sort_order() {
  query 5 "SET synchronous_commit = local" "$create_role; COMMENT ON ROLE $replication_user IS '$1'"
}

is_closed() {
  local admission
  recall admission admission && [ "$admission" = closed ]
}

closing_entries() {
  ! is_closed || printf '%s\n' "local all $OCF_RESKEY_user peer $1" "local all all reject $1" "$closing_entry $1"
}

# set_admission open|closed
set_admission() {
  local admission hba
  recall admission admission
  [ "$admission" != "$1" ] || return 0
  query 2 "SHOW hba_file" && hba=$said && remember admission "$1" || return
  is_closed || grep -qs "^$closing_entry # Managed" "$hba" || return 0
  write_hba "$hba" || { forget admission; return 1; }
  reload_server
  log_event "$1 to clients"
  ! is_closed || query 2 "SELECT pg_sleep(0.05)" "SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE backend_type = 'client backend' AND usename <> '$replication_user' AND (usename <> user OR client_addr IS NOT NULL)"
}

# admit_clients SORTING: an empty one is unknown, and changes nothing.
admit_clients() {
  case "$1" in other) set_admission closed ;; same | unrecorded) set_admission open ;; esac
}

# check_sort_order SORTING: on the primary.
check_sort_order() {
  admit_clients "$1"
  case "$1" in
    unrecorded) record_sort_order "$sort_order" ;;
    other) ! is_due reindex 500 || start_reindex ;;
  esac
}

# Clients wait for the promotion, but would get an error afterward. So it takes up to half of its time for the rebuild.
reindex_before_promotion() {
  local outdated=false
  name_sort_order
  # Data from elsewhere has only the versions that PostgreSQL itself records.
  [ "$major" -lt 15 ] || outdated="EXISTS (SELECT FROM pg_database WHERE datcollversion <> pg_database_collation_actual_version(oid))"
  query 2 "SELECT CASE $sorting_sql WHEN 'unrecorded' THEN $outdated ELSE $sorting_sql = 'other' END" && [ "$said" = t ] || return 0
  set_admission closed
  start_reindex && flock -w $((seconds / 2)) "$state/reindex.lock" true && query 2 "SELECT $sorting_sql" && admit_clients "$said"
  return 0
}

# Until the rebuild has finished, the data fits neither node.
start_reindex() {
  {
    # An earlier rebuild can have finished since the last query.
    flock -n 8 && query 2 "SELECT $sorting_sql" && [ "$said" != same ] &&
      record_sort_order "Indexes are being rebuilt" && in_background reindex
  } 8>"$state/reindex.lock"
}

reindex() {
  if capture reindex_databases && record_sort_order "$sort_order"; then
    forget reindex-error
    log_event "rebuilt the indexes that sort text"
  else
    remember reindex-error "$(echo "$said" | grep -m 1 -E 'ERROR:|FATAL:' || words)"
  fi
}

reindex_databases() {
  local options="$session_options -c lock_timeout=0 -c synchronous_commit=local -c session_replication_role=replica"
  [ "$major" -lt 17 ] || options="$options -c transaction_timeout=0"
  set -- "$programs/psql" -XqAtw -v ON_ERROR_STOP=1 -h "$(place)" -p "$OCF_RESKEY_port" -U "$OCF_RESKEY_user"
  (umask 077; as_user PGOPTIONS="$options" "$@" -0 -d postgres \
    -c "SELECT datname FROM pg_database WHERE datallowconn AND datconnlimit <> -2" >"$state/databases") || return
  as_user PGOPTIONS="$options" SCRIPT="$(reindex_script)" xargs -0 -P "$(nproc)" -I '{database}' \
    sh -c 'printf %s "$SCRIPT" | PGDATABASE=$0 "$@"' '{database}' "$@" <"$state/databases"
}

# Collation 100 is the database's default. Expressions, jsonb, rows and ranges can use it without naming it.
reindex_script() {
  cat <<'END'
WITH sorting AS (SELECT c.oid FROM pg_collation c, pg_database d WHERE datname = current_database() AND CASE collprovider
  WHEN 'd' THEN to_jsonb(d) ->> 'datlocprovider' = 'i' OR datcollate !~ '^(C|POSIX)(\.|$)'
  WHEN 'c' THEN collcollate !~ '^(C|POSIX)(\.|$)' ELSE collprovider = 'i' END)
SELECT format('REINDEX INDEX %s', indexrelid::regclass) FROM pg_index JOIN pg_class ON oid = indexrelid
  WHERE indexrelid >= 16384 AND relkind = 'i' AND relpersistence <> 't' AND indisvalid AND (indcollation::oid[] && ARRAY(TABLE sorting)
    OR 100 IN (TABLE sorting) AND (indpred IS NOT NULL OR indexprs IS NOT NULL OR indclass::oid[] && ARRAY(
      SELECT oid FROM pg_opclass WHERE opcmethod = 403 AND opcname IN ('jsonb_ops', 'record_ops', 'range_ops', 'multirange_ops')))) \gexec
UPDATE pg_collation SET collversion = pg_collation_actual_version(oid) WHERE collversion IS NOT NULL
  AND (collprovider = 'i' OR oid IN (SELECT refobjid FROM pg_depend WHERE refclassid = 'pg_collation'::regclass));
SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) FROM pg_database d
  WHERE datname = current_database() AND to_jsonb(d) ->> 'datcollversion' IS NOT NULL \gexec
END
}

explain_closing() {
  local cause
  recall cause reindex-error
  echo "PostgreSQL on $me admits no clients until it has rebuilt the indexes that were built with another version of glibc or ICU.${cause:+ That fails: $cause.}"
}
