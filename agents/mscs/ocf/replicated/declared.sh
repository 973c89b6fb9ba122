# Takes the settings and clients of the fleet file, which the node's agent has saved, once PostgreSQL accepts them.
# State files: declared-error declared-fix declared-new declared-previous declared-rejected declared-trial declared.conf

declared_directory=${BULKHEAD_DECLARED_DIRECTORY:-/etc/bulkhead-postgresql}/$instance

# take_declared: the admin's own settings must be valid.
take_declared() {
  local saved="$declared_directory/settings.conf"
  [ -e "$saved" ] && ! cmp -s "$saved" "$state/declared-rejected" || return 0
  forget declared-rejected
  (umask 077; cat "$saved" >"$state/declared-new") && chown "$OCF_RESKEY_user" "$state/declared-new" &&
    settings_text "$settings_file" '' '' "$state/declared-new" >"$state/declared-trial" && chmod 644 "$state/declared-trial" ||
    note_failed_write || return
  if ! capture setting hba_file "$state/declared-trial"; then
    note_declared_error "PostgreSQL on $me rejects the declared settings, so it keeps the previous ones: $(settings_error)."
  elif ! write_hba "${said##*"
"}"; then
    note_declared_error "The declared clients cannot be written to pg_hba.conf on $me: $(words)." "Check that file and its disk."
  else
    forget declared-error
    [ -z "$said" ] || reload_server
    cmp -s "$state/declared-new" "$state/declared.conf" || install_declared
  fi
}

install_declared() {
  if is_our_server && [ ! -e "$state/declared-previous" ]; then
    [ -e "$state/declared.conf" ] || install -m 644 /dev/null "$state/declared.conf" || note_failed_write || return
    ln "$state/declared.conf" "$state/declared-previous" || note_failed_write || return
  fi
  mv "$state/declared-new" "$state/declared.conf" || note_failed_write || return
  choose_certificate
  forget_written_settings
  ! is_our_server || write_settings
}

# retreat_from_declared CAUSE: after a failed start. Succeeds if the server has last started with other settings, which then apply again.
retreat_from_declared() {
  # If the previous settings fail too, the declared ones were not to blame.
  [ -e "$state/declared-previous" ] || { forget declared-rejected declared-error; return 1; }
  mv "$state/declared.conf" "$state/declared-rejected" && mv "$state/declared-previous" "$state/declared.conf" || return
  choose_certificate
  note_declared_error "PostgreSQL on $me does not start with the declared settings, so it keeps the previous ones: $1."
  log_event "did not start with the declared settings: $1"
}

note_declared_error() { remember declared-fix "${2:-Correct them in the fleet file.}"; remember declared-error "$1"; }
confirm_declared() { forget declared-previous; }

declared_clients() {
  [ ! -s "$declared_directory/clients" ] || sed "/./!d; s/\$/ $1/" "$declared_directory/clients"
}

# A standby needs its primary's limits, so lower ones can take effect only after its promotion. A failover doesn't take the time.
should_lower_limits() {
  local launched_with
  recall launched_with raised
  [ -n "$launched_with" ] && [ -e "$state/declared.conf" ] && [ "$peer_standing:$peer_role" = shared:standby ]
}
