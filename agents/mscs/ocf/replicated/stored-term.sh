# Keeps the agreed term through a reboot (docs/internals/decisions/0024).
# State files: stored-term term-loaded

# Not with the data, so that a replica whose data disk has failed can still give up its term.
term_file=/var/lib/corosync/bulkhead-$instance.term
is_term_unstored=''

# The state file exists whenever the disk may have a term, and names the term once it is durable.
update_stored_term() {
  local stored
  recall_term
  recall stored stored-term
  case "$term_state" in stored) return ;; none | proposed) erase_stored_term; return ;; esac
  [ "$stored" != "$term" ] || return 0
  remember_flag stored-term && echo "$me $standing $token ${session:--} $term" >"$term_file" && sync "$term_file" "${term_file%/*}" &&
    remember stored-term "$term" || is_term_unstored=yes
}

# It must succeed before the node publishes that it has no term or no session.
erase_stored_term() {
  [ -e "$state/stored-term" ] || return 0
  { rm -f "$term_file" && sync "${term_file%/*}"; } || close_term || fail "Cannot remove $term_file" || return
  forget stored-term
}

# A claim in the name of no node makes the stored term useless.
close_term() {
  [ -n "$term" ] && ask_witness_as - claim && ask_witness read || return
  case "$reply" in *' closed '*) ;; *) return 1 ;; esac
}

# After a reboot, before the node's first record.
load_stored_term() {
  [ ! -e "$state/term-loaded" ] || return 0
  [ ! -e "$term_file" ] || adopt_stored_term || return
  remember_flag term-loaded
}

# A term is valid only with the standing that it was agreed for.
adopt_stored_term() {
  local stored=''
  remember_flag stored-term || return
  read -r stored <"$term_file"
  if [ "${stored% * *}" = "$me $standing $token" ]; then
    stored=${stored#* * * }
    { [ "$standing" != replica ] || resume_session "${stored% *}"; } && resume_term "${stored#* }" && recall_term && return
  fi
  end_session
}
