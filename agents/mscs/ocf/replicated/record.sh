# The records that the nodes exchange, and the sessions, offers and grants in them (docs/internals/decisions/0021).
# State files: grant offer position restarted session

record_attribute="bulkhead-record-$instance"
# Fields are only ever appended. A record without a version has version 1.
protocol_version=5

# This node's record, as Pacemaker has it and as it should be, and the parts of it that are kept here.
published='' record='' is_withheld=''
session='' offer='' ready='' replay='' replica_lag='' replica_lag_seconds=''
# The parts of the peer's record, and what Pacemaker says about its node.
peer_standing='' peer_token='' peer_session='' peer_offer='' peer_role='' peer_ready='' peer_content='' peer_major=''
peer_lag='' peer_lag_seconds='' peer_replay='' peer_term='' peer_last_record='' peer_claims='' peer_origin='' peer_authority='' peer_node=lost

# record_of NODE RECORDS: sets $record.
record_of() {
  local prefix quote
  prefix="host=\"$1\" value=\"" quote='"' record=
  case "$2" in *"$prefix"*) record=${2#*"$prefix"} ;; esac
  record=${record%%"$quote"*}
  case "$record" in *" "*) ;; *) record= ;; esac
}

# Each node publishes one record as a private attribute, which Pacemaker removes when the node leaves. Sets
# $peer_standing to `absent` if there is none, and to `unknown` if Pacemaker cannot be asked.
read_records() {
  local records missing
  # With the first variable set, Pacemaker 2.1 ignores --all.
  records=$(unset OCF_RESKEY_CRM_meta_on_node OCF_RESKEY_CRM_meta_physical_host; exec timeout 5 attrd_updater --query --all --name "$record_attribute" 2>/dev/null)
  # 78 or 105, depending on Pacemaker's version: no node has the attribute.
  case $? in 0 | 78 | 105) missing=absent ;; *) missing=unknown ;; esac
  record_of "$peer" "$records"
  read -r peer_standing peer_token peer_session peer_offer peer_role peer_ready peer_content peer_major peer_lag peer_lag_seconds _ peer_replay peer_term peer_last_record peer_claims peer_origin peer_authority _ <<END
${record:-$missing}
END
  # Only numbers may reach the arithmetic that compares it.
  case "$peer_last_record" in -) ;; *[!0-9:]* | :* | *: | *:*:*) peer_last_record=unknown ;; esac
  record_of "$me" "$records"
  published=$record
  [ -n "$published" ] || [ "$missing" = unknown ] || forget_shown
  peer_node=lost
  recall_term
  case "$peer_standing:$term_state:$role:$standing:$arbiter" in
    *:agreed:primary:*) recall offer offer; [ "${offer#*:}" != revoked ] || read_quorum ;;
    *:primary:sole:*) ;;
    absent:none:*:replica:witness | absent:stored:*) read_peer_node ;;
    absent:*) ! is_holder || read_peer_node ;;
  esac
}

# Sets $peer_node to `online`, to `off` if the node is fenced or has shut down, or else to `lost`.
read_peer_node() {
  local status node
  status=$(timeout 5 crm_mon --output-as=xml --exclude=all --include=dc,options,nodes 2>/dev/null)
  node=$(echo "$status" | grep -F "<node name=\"$peer\" ")
  peer_node=lost
  case "$node" in *' online="true"'*) peer_node=online; return 0 ;; esac
  # Without quorum or fencing, Pacemaker's view proves nothing.
  case "$status" in *' with_quorum="true"'*' fencing-enabled="true"'* | *' with_quorum="true"'*' stonith-enabled="true"'*) ;; *) return 0 ;; esac
  case "$node" in *' pending="true"'*) ;; *' unclean="false"'*) peer_node=off ;; esac
  # The peer was evicted. Without any address, corosync.conf could not be read.
  [ -n "$peer" ] || [ -z "$all_hosts" ] || peer_node=off
}

# The last check's results stay in the record until there are new ones. $ready: a primary accepts its replica,
# or a replica could take over.
recall_results() {
  read -r _ _ _ _ _ ready _ _ replica_lag replica_lag_seconds _ replay _ <<END
$published
END
}

set_ready() { ready=$1; }
set_replay() { replay=$1; }
set_replica_lag() { replica_lag=$1 replica_lag_seconds=$2; }

compose_record() {
  local stated claims served stated_content="$content"
  recall offer offer
  [ "$standing:${offer%:*}" = "shared:$token" ] || offer=
  # The winner of a term revokes its offer until the replica has a new session.
  case "$standing:$token" in sole:-) stated=- ;; sole:*) stated=$token:revoked ;; *) stated=${offer:--} ;; esac
  recall_term
  recall_last_record
  can_win_term && claims=yes || claims=no
  [ "$arbiter:$standing:$term_state" != witness:replica:none ] || [ "$answer" = silent ] || claims=soon
  # A peer that doesn't know of the source yet must not take its own empty database for the pair's.
  case "$content" in empty | missing) ! has_source || stated_content=standby ;; esac
  recall served served || served=unknown
  record="$standing $token ${session:--} $stated $role ${ready:-no} $stated_content ${major:--}"
  record="$record ${replica_lag:-0} ${replica_lag_seconds:-0} $protocol_version ${replay:-free} ${term:--} ${last_record:--} $claims $origin ${served%:*}"
}

publish() {
  compose_record
  [ "$record" != "$published" ] || return 0
  if [ -z "$is_withheld" ] && timeout 5 attrd_updater --private --name "$record_attribute" --update "$record" >/dev/null 2>&1; then
    published=$record
  else
    peer_standing=unknown peer_session='' peer_offer='' peer_role='' peer_content='' peer_term='' peer_last_record=''
  fi
}

# The record would promise something that the node may not remember after a reboot.
withhold_record() { is_withheld=yes; }

note_interruption() { remember_flag restarted; }
note_continuity() { forget restarted; }

recall_session() { recall session session; }

begin_session() {
  end_session && resume_session "$(new_token)"
}

resume_session() { remember session "$1" && session=$1; }

end_session() {
  give_up_term || return
  [ ! -e "$state/grant" ] || is_holder || log_event "gave up its grant"
  forget grant position session || return
  session=
}

# note_position POSITION: after a restart, the server reports less than it has on disk.
note_position() {
  local position
  recall position position
  [ -z "$session" ] || [ "$1" -le "${position:-0}" ] || remember position "$1"
}

take_grant() {
  # It may have received more since it looked.
  [ -z "$last_record" ] || note_last_record || return
  ignore_archive && remember grant "${peer_offer#*:}"
}

offer_barrier() { remember offer "$token:$barrier"; }
offer_wal_end() { remember offer "$token:$wal_end"; }

revoke_offer() {
  restart_quorum_wait
  remember offer "$token:revoked"
}

forget_offer() { forget offer; }
