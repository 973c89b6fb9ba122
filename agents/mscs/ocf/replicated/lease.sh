# Silences the addresses of a primary that may have been replaced (docs/internals/decisions/0024). A process of its own
# renews the lease, because Pacemaker runs no checks in maintenance mode.

leased=$OCF_RESKEY_CRM_meta_bulkhead_leased
lease_table=mscs_lease_$instance

keep_lease() {
  [ -n "$leased" ] || return 0
  recall running_for leased
  [ "$running_for" = "$leased" ] || end_lease
  {
    flock -n 9 || return 0
    echo "$leased" >"$state/leased"
    setsid "$0" lease </dev/null >/dev/null 2>&1 &
    echo $! >"$state/renewer"
  } 9>"$state/lease.lock"
}

end_lease() {
  [ -e "$state/leased" ] || return 0
  until flock -n "$state/lease.lock" true; do
    recall renewer renewer && kill -KILL "-$renewer" "$renewer" 2>/dev/null
    sleep 0.01
  done
  remove_lease
}

remove_lease() {
  delete_lease_tables "$lease_table"
  forget leased lease-error
}

# The renewer's loop. After a demotion it lets the lease expire, and stays until the addresses have left.
lease() {
  renice -n -15 -p $$
  locate
  read_witness
  lease_ms=$((token_ms > 3000 ? token_ms : 3000))
  while recall role role && [ "$role" != stopped ] && has_leased_address; do
    [ "$role" != primary ] || ! is_unreplaced || renew_lease
    sleep 1
  done
  remove_lease
}

has_leased_address() {
  for address in $leased; do [ ! -e "${state%/*}/bulkhead-address-$address" ] || return 0; done
  return 1
}

# The replica disconnects when it is promoted, and must win the term before that.
is_unreplaced() {
  ! { is_our_server && titles ": walsender $replication_user .* streaming" >/dev/null; } || return 0
  recall_term
  ask_witness read 1
  use_answer "$reply"
  [ "$answer" = open ] || [ "$answer" = won ]
}

# Creating the tables takes longer, so that happens only if they are missing, for example after a firewall's reload.
renew_lease() {
  if renewal | nft -f - 2>/dev/null || said=$({ lease_rules; renewal; } | nft -f - 2>&1); then
    forget lease-error
  else
    echo "$said" | sed 's/.*Error: //; q' >"$state/lease-error"
  fi
}

renewal() {
  cat <<END
flush set inet $lease_table live
add element inet $lease_table live { ipv4 timeout ${lease_ms}ms, ipv6 timeout ${lease_ms}ms }
flush set arp $lease_table live
add element arp $lease_table live { request timeout ${lease_ms}ms, reply timeout ${lease_ms}ms }
END
}

# The node itself still reaches its addresses. Neighbor advertisements are sent from the address, so they end too.
lease_rules() {
  cat <<END
table inet $lease_table; delete table inet $lease_table; table arp $lease_table; delete table arp $lease_table
table inet $lease_table {
  set live { type nf_proto; flags timeout; }
  chain incoming { type filter hook input priority -300; meta nfproto @live accept; iif lo accept; }
  chain outgoing { type filter hook output priority -300; meta nfproto @live accept; oif lo accept; }
}
table arp $lease_table {
  set live { typeof arp operation; flags timeout; }
  chain outgoing { type filter hook output priority -300; arp operation @live accept; }
}
END
  for address in $leased; do
    case "$address" in
      *:*) version=ip6 ;;
      *) version=ip; echo "add rule arp $lease_table outgoing arp saddr ip $address drop" ;;
    esac
    echo "add rule inet $lease_table incoming $version daddr $address drop"
    echo "add rule inet $lease_table outgoing $version saddr $address drop"
  done
}
