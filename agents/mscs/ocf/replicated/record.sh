# The records that the nodes exchange, and the sessions, offers and grants in them (docs/internals/decisions/0021).

record_attribute="bulkhead-record-$instance"
# Fields are only ever appended. A record without a version has version 1.
protocol_version=3

record_of() {
  prefix="host=\"$1\" value=\"" quote='"' record=
  case "$records" in *"$prefix"*) record=${records#*"$prefix"} ;; esac
  record=${record%%"$quote"*}
  case "$record" in *" "*) ;; *) record= ;; esac
}

# Each node publishes one record as a private attribute, which Pacemaker removes when the node leaves. Sets
# $peer_standing to `absent` if there is none, and to `unknown` if Pacemaker cannot be asked.
read_records() {
  # With the first variable set, Pacemaker 2.1 ignores --all.
  records=$(unset OCF_RESKEY_CRM_meta_on_node OCF_RESKEY_CRM_meta_physical_host; exec timeout 5 attrd_updater --query --all --name "$record_attribute" 2>/dev/null)
  # 78 or 105, depending on Pacemaker's version: no node has the attribute.
  case $? in 0 | 78 | 105) missing=absent ;; *) missing=unknown ;; esac
  record_of "$peer"
  read -r peer_standing peer_token peer_session peer_offer peer_role peer_ready peer_content peer_major peer_lag peer_lag_seconds _ peer_replay peer_term _ <<END
${record:-$missing}
END
  record_of "$me"
  published=$record
  [ -n "$published" ] || [ "$missing" = unknown ] || rm -f "$state"/shown-*
  peer_node=lost
  recall_term
  case "$peer_standing:$term_state:$role:$standing:$arbiter" in
    *:agreed:primary:*) recall offer offer; [ "${offer#*:}" != revoked ] || read_quorum ;;
    *:primary:sole:*) ;;
    absent:none:*:replica:witness) read_peer_node ;;
    absent:*) ! is_holder || read_peer_node ;;
  esac
}

# Sets $peer_node to `online`, to `off` if the node is fenced or has shut down, or else to `lost`.
read_peer_node() {
  status=$(timeout 5 crm_mon --output-as=xml --exclude=all --include=dc,options,nodes 2>/dev/null)
  node=$(echo "$status" | grep -F "<node name=\"$peer\" ")
  peer_node=lost
  case "$node" in *' online="true"'*) peer_node=online; return 0 ;; esac
  # Without quorum or fencing, Pacemaker's view proves nothing.
  case "$status" in *' with_quorum="true"'*' fencing-enabled="true"'* | *' with_quorum="true"'*' stonith-enabled="true"'*) ;; *) return 0 ;; esac
  case "$node" in *' pending="true"'*) ;; *' unclean="false"'*) peer_node=off ;; esac
  [ -n "$peer" ] || peer_node=off
}

# The last check's results stay in the record until there are new ones. $ready: a primary accepts its replica,
# or a replica could take over.
recall_results() {
  read -r _ _ _ _ _ ready _ _ replica_lag replica_lag_seconds _ replay _ <<END
$published
END
}

compose_record() {
  recall offer offer
  [ "$standing:${offer%:*}" = "shared:$token" ] || offer=
  # The winner of a term revokes its offer until the replica has a new session.
  case "$standing:$token" in sole:-) stated=- ;; sole:*) stated=$token:revoked ;; *) stated=${offer:--} ;; esac
  recall_term
  record="$standing $token ${session:--} $stated $role ${ready:-no} $content ${major:--}"
  record="$record ${replica_lag:-0} ${replica_lag_seconds:-0} $protocol_version ${replay:-free} ${term:--}"
}

publish() {
  compose_record
  [ "$record" != "$published" ] || return 0
  if timeout 5 attrd_updater --private --name "$record_attribute" --update "$record" >/dev/null 2>&1; then
    published=$record
  else
    peer_standing=unknown peer_session='' peer_offer='' peer_role='' peer_content='' peer_term=''
  fi
}

note_interruption() { : >"$state/restarted"; }
note_continuity() { forget restarted; }

begin_session() {
  forget grant position term
  session=$(new_token)
  echo "$session" >"$state/session"
}

end_session() {
  forget grant position session term
  session=
}

take_grant() {
  : >"$state/no-archive"
  echo "${peer_offer#*:}" >"$state/grant"
}

offer_barrier() { echo "$token:$barrier" >"$state/offer"; }
offer_wal_end() { echo "$token:$wal_end" >"$state/offer"; }

revoke_offer() {
  forget since-revoked
  echo "$token:revoked" >"$state/offer"
}
