/** Report notes for lines whose value makes no difference to the conversion. */
import type { Directive } from "../parser/lines.ts";
import type { Verdict } from "./types.ts";

export interface Note {
  verdict: Verdict;
  note: string;
}

const taken = (note: string): Note => ({ verdict: "taken-over", note });
const differs = (note: string): Note => ({ verdict: "behaves-differently", note });
const none = (note: string): Note => ({ verdict: "no-equivalent", note });

export const noDispatcher = "Bulkhead has no dispatcher";

/** The first match applies. */
const byKeyword: readonly [RegExp, Note][] = [
  [
    /^(authentication|auth_hmac)$/,
    differs("The password is left out. Heartbeats are signed with a key that the controller creates."),
  ],
  [/^(auth_type|auth_pass|active_key|time_window|anti_replay|mode)$/, differs("")],
  [/^(router_id|lvs_id)$/, taken("Hosts are known by the names that they enrolled with.")],
  [/^virtual_router_id$/, taken("Hosts recognize each other by the cluster's name.")],
  [/^(vrrp_)?version$|^native_ipv6$/, taken("One cluster serves IPv4 and IPv6, without VRRP.")],
  [
    /^(advert_int|(vrrp_)?down_timer_adverts)$/,
    differs("A failed host is detected in 2 s. To change that, set heartbeat."),
  ],
  [/check_unicast_src$/, taken("Only signed heartbeats of the cluster's hosts count.")],
  [/^accept$/, taken("Hosts always accept packets for a virtual IP.")],
  [
    /^(no_accept|vrrp_strict|strict_mode|vrrp_iptables|vrrp_ipsets)$/,
    none("Hosts always accept packets for a virtual IP. To block ports, add a rule with mode: disabled."),
  ],
  [
    /^(use_vmac|use_ipvlan|vmac_)/,
    differs("There is no virtual MAC or extra interface. A host that takes over announces its own MAC."),
  ],
  [/garp|gna_/, none("Hosts announce the virtual IPs automatically. The timing is fixed.")],
  [/mcast_(group|dst)/, differs("Heartbeats are sent by unicast.")],
  [
    /^notification_email|^smtp_|email_faults|checker_emails/,
    none("Email comes from the controller. Add a contact point (docs/guides/alerts.md)."),
  ],
  [/snmp|^enable_traps|dbus/, none("Use the controller's metrics and API instead (docs/guides/alerts.md).")],
  [/notify_fifo/, none("There is no FIFO. Use a hook.")],
  [/^(startup|shutdown)_script/, none("It no longer runs. Use a systemd unit.")],
  [
    /^(notify_(up|down)|quorum_(up|down))$/,
    none("It ran on the director. To run a program on a host when its state changes, add a hook."),
  ],
  [/^notify_/, none("There is no such event for hooks.")],
  [
    /^enable_script_security$/,
    none("Bulkhead does not check who can change a script. Keep scripts writable only by root."),
  ],
  [
    /^(virtual|static)_(routes|rules)$/,
    none("Bulkhead does not manage routes. Use the host's network configuration, or a hook."),
  ],
  [/^static_ipaddress$|^track_group$/, none("Add static addresses to the host's network configuration.")],
  [
    /^(vrrp_)?track_file$|^FILE_CHECK$/,
    none("To take a host out of service, drain it. To follow a file, use a script probe."),
  ],
  [/bfd/i, none("Bulkhead does not use BFD.")],
  [/^lvs_sync_daemon/, none("There is no connection table to copy. A host's connections end when it fails.")],
  [/^sorry_server/, none(`${noDispatcher}, so it cannot send clients to a sorry server.`)],
  [
    /^([ul]threshold|quorum|hysteresis|ops|persistence_engine|nat_mask|flag-\d|hashed)$|^lvs_(timeouts|flush)/,
    none(`${noDispatcher}.`),
  ],
  [
    /^inhibit_on_failure$|^[sm]h-fallback$/,
    taken("A host whose probe fails keeps its open connections, and the others take its share."),
  ],
  [/^(alpha|init_fail)$/, taken("A host takes no clients until its probe has a result.")],
  [
    /^(net_namespace|namespace_with|vrf$)/,
    none("The agent works in the host's own network namespace and routing table."),
  ],
  [/^vrrp_(startup_delay|delay_after_boot)$/, none("To make a returning host wait, set failbackDelayS.")],
  [/^SSL$/, none("An HTTPS probe sends no client certificate. To verify the server, set its authority.")],
];

export const defaultNote = (keyword: string): Note | undefined =>
  byKeyword.find(([pattern]) => pattern.test(keyword))?.[1];

export const directiveNotes: Record<Directive["kind"], Note> = {
  parameter: taken("Replaced where it is used."),
  loop: taken("Expanded."),
  include: taken(""),
  "invalid-loop": none("The loop is invalid. keepalived ignores it too."),
  "missing-include": none("No such file was found, so its contents are not imported."),
  "circular-include": none("A file that includes itself is read only once."),
  "other-host": none("The condition matches none of the imported hosts."),
  "too-long": none("The line is longer than keepalived allows."),
};
