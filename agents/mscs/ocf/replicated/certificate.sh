# Serves the fleet's certificate, unless the admin has their own, and tells the peer whether it can be verified (docs/internals/decisions/0032).
# State files: certificate served verifies

# Its first line is AUTHORITY:CERTIFICATE, a digest of each.
certificate_file=$declared_directory/server.pem
# An admin's revocation list in the user's home would not cover this CA.
verification="gssencmode=disable sslmode=verify-full sslrootcert=$declared_directory/root.crt sslcrl=/nonexistent"

# Notes the digests of the certificate that the server should use, or - if the admin's settings decide.
choose_certificate() {
  local digests=-
  [ -n "$OCF_RESKEY_tls_ca_file" ] || [ ! -s "$certificate_file" ] || has_own_tls || read -r digests <"$certificate_file"
  remember certificate "$digests"
}

# A server must not start without it. While the admin's file is broken, the last choice stays.
ensure_certificate() {
  [ -e "$state/certificate" ] || { [ -e "$certificate_file" ] && ! setting port "$settings_file" >/dev/null 2>&1; } || choose_certificate
}

has_own_tls() {
  local file kind
  ! grep -qsiE "^[[:space:]]*ssl(_(cert|key)_file|[[:space:]=]+'?(of|f|n|0))" "$state/declared.conf" "$data/postgresql.auto.conf" || return 0
  if [ "$(setting ssl "$settings_file")" != on ] && ! grep -qs '^ssl =' "$state/declared.conf"; then
    # With ssl on, a missing one of these would keep the server from starting.
    for kind in ca crl dh_params; do
      file=$(setting "ssl_${kind}_file" "$settings_file")
      [ -z "$file" ] || (cd "$data" && as_user test -r "$file") || return 0
    done
    return 1
  fi
  file=$(setting ssl_cert_file "$settings_file")
  case "$file" in
    # Debian generates this one on every machine. The admin may have put a CA's certificate in its place.
    */ssl-cert-snakeoil.pem) [ "$(openssl x509 -noout -subject_hash -issuer_hash -in "$file" 2>/dev/null | uniq | wc -l)" = 2 ] ;;
  esac
}

certificate_settings() {
  local digests
  recall digests certificate && [ "$digests" != - ] || return 0
  printf '%s\n' "ssl = on" "ssl_cert_file = $(quoted "$certificate_file")" "ssl_key_file = $(quoted "$certificate_file")"
}

# PostgreSQL only logs that it could not load a certificate, so this connects as the replica would. The login may be refused.
prove_certificate() {
  local digests served
  recall digests certificate || digests=-
  recall served served
  [ "$served" != "$digests" ] && is_our_server && is_server_ready || return 0
  if [ "$digests" != - ]; then
    as_user "$programs/pg_isready" -q -t 2 -d "host=$pair hostaddr=127.0.0.1 port=$OCF_RESKEY_port dbname=postgres $verification"
    [ $? -le 1 ] || digests=-
  fi
  # `remember` reports a full file system, and the next check tries again.
  remember served "$digests" || :
}

is_certificate_refused() {
  local digests served
  recall digests certificate && recall served served && [ "$served" = - ] && [ "$digests" != - ]
}

# Succeeds if the peer has proven a certificate from this node's CA. Its record comes through Corosync, so nobody on the network can turn
# that off. Without a statement, the last decision stays.
should_verify_peer() {
  local digests verifies
  [ -s "$certificate_file" ] && read -r digests <"$certificate_file" || digests=''
  case "$peer_standing:$peer_authority" in
    absent:* | unknown:* | *:unknown) recall verifies verifies || verifies=yes ;;
    *) [ "$peer_authority" = "${digests%:*}" ] && verifies=yes || verifies=no ;;
  esac
  [ -n "$digests" ] || verifies=no
  remember verifies "$verifies"
  [ "$verifies" = yes ]
}
