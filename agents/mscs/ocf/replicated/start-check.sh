# Finds out whether the server could start with the admin's files as they are saved now.
# State files: fallback last-good.conf last-good.new since-settings start-error watched

start_error=''

recall_start_error() { recall start_error start-error; }
recheck_settings() { forget since-settings; }

# Sets $start_error. PostgreSQL ignores a reload while a file is broken, so the last good settings then stand in.
check_settings() {
  local cause
  [ -z "$unusable" ] && [ -e "$data/PG_VERSION" ] || { start_error=''; forget start-error; return; }
  ! have_files_changed || forget since-settings
  if [ -n "$start_error" ]; then is_due settings 300; else is_due settings 3000; fi || return 0
  [ "$standing" = none ] || remove_overrides
  printf '%s\n' "$settings_file" "${settings_file%/*}/pg_hba.conf" "${settings_file%/*}/conf.d" "$data/postgresql.auto.conf" \
    "$declared_directory" >"$state/watched" || note_failed_write
  if capture setting port "$settings_file"; then
    forget fallback
    take_declared
    choose_certificate
    ! is_our_server || write_settings
    save_good_settings true
    cause=$(find_start_error 2>/dev/null | head -n 1)
  else
    cause=$(settings_error)
    [ -s "$state/last-good.conf" ] || save_good_settings "error IS NULL"
    if setting port "$state/last-good.conf" >/dev/null 2>&1; then remember_flag fallback; else forget fallback; fi
  fi
  start_error=${cause:+"PostgreSQL cannot start with the saved settings of $me: $cause."}
  remember start-error "$start_error"
}

# Prints the first and the last message of a failed `setting`.
settings_error() {
  printf '%s\n' "$said" | sed -E 's/^.*(LOG|FATAL): +//; /^.*(HINT|DETAIL): /d' | sed -n '1h; 1!{$H}; ${g; s/\n/; /; p}'
}

have_files_changed() {
  local file
  [ -e "$state/watched" ] || return 0
  while read -r file; do
    [ ! "$file" -nt "$state/since-settings" ] || return 0
  done <"$state/watched"
  return 1
}

# save_good_settings CONDITION
save_good_settings() {
  is_our_server && [ -z "$silence" ] && [ ! -e "$state/fallback" ] || return 0
  query 2 "SELECT format(E'%s = \\'%s\\'\\n#%s', name, regexp_replace(setting, E'[\\\\\\\\\\']', E'\\\\&\\\\&', 'g'), sourcefile)
    FROM pg_file_settings WHERE name IS NOT NULL AND $1
      AND sourcefile <> current_setting('config_file') AND sourcefile !~ '/(postgresql.auto|bulkhead-[^/]*/declared).conf\$' ORDER BY seqno" || return 0
  (umask 077; printf '%s\n' "$said" >"$state/last-good.new") && chown "$OCF_RESKEY_user" "$state/last-good.new" ||
    note_failed_write || return
  sed -n 's/^#//p' "$state/last-good.new" | uniq >>"$state/watched" || note_failed_write
  # The admin can have saved a file in between.
  cmp -s "$state/last-good.new" "$state/last-good.conf" || ! setting port "$state/last-good.new" >/dev/null 2>&1 ||
    mv "$state/last-good.new" "$state/last-good.conf"
}

# saved NAME: prints a value from find_start_error's query.
saved() {
  local value
  value=${said#*"<$1>"}
  printf '%s\n' "${value%%"</$1>"*}"
}

# Prints the mistakes that PostgreSQL notices only when it starts. Without a running server, a start risks nothing.
find_start_error() {
  local reserved
  cd "$data" && find_postmaster && [ -z "$silence" ] || return 0
  query 2 "SELECT format('<%s>%s</%1\$s>', name, value) FROM (
      SELECT * FROM (SELECT DISTINCT ON (s.name) s.name, CASE vartype WHEN 'string' THEN text ELSE lower(text) END
        FROM pg_settings s LEFT JOIN pg_file_settings f ON lower(f.name) = s.name, coalesce(f.setting, boot_val) AS text
        WHERE s.name ~ '^(max_.*|wal_level|.*reserved_connections|ssl|ssl_.*_file|.*_librar.*)\$' ORDER BY s.name, seqno DESC) AS saved
      UNION ALL VALUES ('reserved_connections', '0'), ('hba_file', current_setting('hba_file')),
        ('libdir', (SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR')),
        ('hba_line', (SELECT min(line_number)::text FROM pg_hba_file_rules WHERE error IS NOT NULL AND type IS NULL))
    ) AS result (name, value)" || return 0
  [ "$(saved wal_level)" != minimal ] || echo "wal_level is minimal, but replication needs replica or logical"
  [ "$(saved max_wal_senders)" != 0 ] || echo "max_wal_senders is 0, but replication needs at least 2"
  [ "$(saved max_replication_slots)" != 0 ] || echo "max_replication_slots is 0, but replication needs 1"
  reserved=$(($(saved superuser_reserved_connections) + $(saved reserved_connections)))
  [ "$(saved max_connections)" -gt "$reserved" ] || echo "max_connections must be more than the $reserved reserved connections"
  case "$(saved ssl)" in on | t* | y* | 1) find_tls_error ;; esac
  saved hba_file >>"$state/watched" || forget watched
  # The error itself can quote a password.
  [ -z "$(saved hba_line)" ] || echo "line $(saved hba_line) of $(saved hba_file) is invalid"
  find_missing_library
}

find_tls_error() {
  local kind file
  for kind in cert key ca; do
    file=$(saved "ssl_${kind}_file")
    [ -z "$file" ] || as_user test -r "$file" || echo "ssl_${kind}_file $file cannot be read by $OCF_RESKEY_user"
  done
  file=$(saved ssl_key_file)
  case "$(stat -L -c %U:%a "$file")" in
    "$OCF_RESKEY_user":?00 | root:?[04]0) ;;
    *) echo "ssl_key_file $file must belong to $OCF_RESKEY_user with mode 0600, or to root with mode 0640" ;;
  esac
}

find_missing_library() {
  local library file
  saved shared_preload_libraries | tr -d '"' | tr , '\n' | while read -r library; do
    case "$library" in
      '') continue ;;
      \$libdir/*) file=$(saved libdir)/${library#*/} ;;
      */*) file=$library ;;
      *) [ "$(saved dynamic_library_path)" = "\$libdir" ] || continue; file=$(saved libdir)/$library ;;
    esac
    [ -f "$file" ] || [ -f "$file.so" ] || echo "$library in shared_preload_libraries is not installed"
  done
}
