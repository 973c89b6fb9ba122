/** The keywords of keepalived 1.2 to 2.4, by block. keepalived needs them to find the end of a block, and so does the parser. */

/** `setting`: one line. `list`: a block of values, one entry per line. Otherwise a block with keywords of its own. */
type Keyword = "setting" | "list" | Grammar;
export type Grammar = ReadonlyMap<string, Keyword>;

function block(settings: string, lists = "", blocks: Record<string, Grammar> = {}): Grammar {
  const each = (names: string, kind: Keyword) =>
    (names.match(/\S+/g) ?? []).map((name) => [name, kind] as const);
  return new Map([...each(settings, "setting"), ...each(lists, "list"), ...Object.entries(blocks)]);
}

const combine = (prefixes: string, suffixes: string): string =>
  prefixes
    .split(" ")
    .flatMap((prefix) => suffixes.split(" ").map((suffix) => `${prefix}_${suffix}`))
    .join(" ");

const garp =
  "master_delay master_repeat master_refresh master_refresh_repeat lower_prio_delay lower_prio_repeat extra_if";

const globalDefs = block(
  `router_id lvs_id script_user enable_script_security set_supplementary_groups use_symlink_paths default_interface
  dynamic_interfaces notification_email_from smtp_server smtp_helo_name smtp_connect_timeout smtp_alert smtp_alert_vrrp
  smtp_alert_checker no_email_faults no_checker_emails process_names process_name startup_script startup_script_timeout
  shutdown_script shutdown_script_timeout max_auto_priority min_auto_priority_delay checker_log_all_failures
  disable_local_igmp v3_checksum_as_v2 lvs_timeouts lvs_flush lvs_flush_on_stop lvs_flush_onstop lvs_sync_daemon
  ${combine("vrrp_garp", `${garp} interval`)} ${combine("vrrp checker lvs bfd", "process_name")}
  ${combine("vrrp", "mcast_group4 mcast_group6 down_timer_adverts gna_interval min_garp vmac_garp_intvl version iptables")}
  ${combine("vrrp", "lower_prio_no_advert higher_prio_send_advert ipsets check_unicast_src skip_check_adv_addr strict")}
  ${combine("vrrp", "notify_priority_changes rx_bufs_policy rx_bufs_multiplier startup_delay delay_after_boot")}
  ${combine("vrrp checker bfd", "priority no_swap rt_priority cpu_affinity rlimit_rttime rlimit_rtime")}
  ${combine("vrrp_netlink_cmd vrrp_netlink_monitor lvs_netlink_cmd lvs_netlink_monitor process_monitor", "rcv_bufs rcv_bufs_force")}
  ${combine("notify vrrp_notify lvs_notify", "fifo fifo_script")} fifo_write_vrrp_states_on_reload
  nftables ${combine("nftables", "priority ifindex counters ipvs ipvs_priority ipvs_start_fwmark")}
  snmp_socket enable_traps ${combine("enable_snmp", "vrrp keepalived rfc rfcv2 rfcv3 checker")}
  ${combine("snmp_vs snmp_rs", "stats_update_interval")} enable_dbus dbus_service_name dbus_no_interface_name
  rs_init_notifies log_unknown_vrids vrrp_owner_ignore_adverts vmac_prefix vmac_addr_prefix umask random_seed
  ${combine("reload", "check_config time_file repeat file")} include_check config_save_dir tmp_config_directory
  data_use_instance json_version iproute_usr_dir iproute_etc_dir ${combine("state stats json", "dump_file")}`,
  "notification_email",
);

const notifications =
  "notify notify_master notify_backup notify_fault notify_stop notify_priority_changes smtp_alert";
const trackers = "track_interface track_script track_file track_process track_bfd";

const vrrpInstance = block(
  `${notifications} notify_deleted notify_master_rx_lower_pri state interface vrf virtual_router_id priority advert_int
  version preempt nopreempt preempt_delay use_vmac use_vmac_addr vmac_xmit_base vmac_garp_intvl use_ipvlan mcast_src_ip
  mcast_dst_ip unicast_src_ip unicast_ttl unicast_fault_no_peer check_unicast_src old_unicast_checksum native_ipv6
  dont_track_primary track_src_ip no_virtual_ipaddress promote_secondaries linkbeat_use_polling v3_checksum_as_v2 accept
  no_accept skip_check_adv_addr strict_mode debug lvs_sync_daemon_interface ${combine("garp", garp)} down_timer_adverts
  timer_expired_backup thread_timer_expired lower_prio_no_advert higher_prio_send_advert owner_ignore_adverts
  kernel_rx_buf_size`,
  `${trackers} unicast_peer virtual_ipaddress virtual_ipaddress_excluded virtual_routes virtual_rules`,
  {
    authentication: block("auth_type auth_pass"),
    auth_hmac: block("key active_key time_window anti_replay mode"),
  },
);

const checkTiming = "connect_timeout retry delay_before_retry warmup delay_loop alpha";
const anyCheck = `${checkTiming} connect_ip connect_port bindto bind_port bind_if fwmark log_all_failures`;

const httpCheck = block(
  `${anyCheck} nb_get_retry virtualhost http_protocol enable_sni sni_name fast_recovery tls_compliant`,
  "",
  {
    url: block(
      `path digest status_code virtualhost tls_compliant regex ${combine("regex", "no_match options min_offset max_offset stack")}`,
    ),
  },
);

export const checks = {
  TCP_CHECK: block(anyCheck),
  HTTP_GET: httpCheck,
  SSL_GET: httpCheck,
  SMTP_CHECK: block(`${anyCheck} helo_name`, "", { host: block(anyCheck) }),
  MISC_CHECK: block(`${anyCheck} misc_path misc_timeout misc_dynamic user`),
  DNS_CHECK: block(`${anyCheck} type name`),
  UDP_CHECK: block(`${anyCheck} payload require_reply min_reply_length max_reply_length`),
  PING_CHECK: block(anyCheck),
  FILE_CHECK: block("track_file weight"),
  BFD_CHECK: block("name alpha"),
};

const anyServer = `${checkTiming} weight lvs_method inhibit_on_failure smtp_alert virtualhost snmp_name`;

const virtualServer = block(
  `${anyServer} lb_algo lvs_sched lb_kind nat_mask ip_family protocol hashed ops flag-1 flag-2 flag-3 sh-port sh-fallback
  mh-port mh-fallback persistence_engine persistence_timeout persistence_granularity ha_suspend omega quorum quorum_up
  quorum_down hysteresis sorry_server sorry_server_inhibit sorry_server_lvs_method`,
  "",
  { real_server: block(`${anyServer} uthreshold lthreshold notify_up notify_down`, "", checks) },
);

const trackFile = block("file weight init_file");

export const rootGrammar = block(
  "linkbeat_use_polling net_namespace net_namespace_ipvs namespace_with_ipsets use_pid_dir instance child_wait_time",
  "static_ipaddress static_routes static_rules linkbeat_interfaces interface_up_down_delays virtual_server_group",
  {
    global_defs: globalDefs,
    vrrp_instance: vrrpInstance,
    vrrp_sync_group: block(
      `${notifications} global_tracking sync_group_tracking_weight`,
      `group ${trackers}`,
    ),
    vrrp_script: block("script interval timeout weight rise fall user init_fail"),
    vrrp_track_process: block(
      "process param_match weight quorum quorum_max delay terminate_delay fork_delay full_command",
    ),
    track_file: trackFile,
    vrrp_track_file: trackFile,
    track_group: block("", "group"),
    garp_group: block("garp_interval gna_interval interface", "interfaces"),
    bfd_instance: block(
      "neighbor_ip source_ip min_rx min_tx idle_tx multiplier passive ttl hoplimit max_hops multihop weight vrrp checker",
    ),
    SSL: block("password ca certificate key"),
    virtual_server: virtualServer,
  },
);
