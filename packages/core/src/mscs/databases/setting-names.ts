/** What Bulkhead knows about PostgreSQL's settings without asking a server. */

export const settingNamePattern = /^[A-Za-z_]\w*(\.[A-Za-z_]\w*)?$/;

/** Replication and failover depend on these. */
const reserved =
  /^(include(_dir|_if_exists)?|port|listen_addresses|unix_socket_\w+|data_directory|(config|hba|ident|external_pid)_file|hot_standby|wal_log_hints|restart_after_crash|update_process_title|synchronous_standby_names|synchronized_standby_slots|primary_\w+|recovery_(target\w*|min_apply_delay)|wal_receiver_create_temp_slot|bulkhead\..*)$/;

export const isReservedSetting = (name: string): boolean => reserved.test(name.toLowerCase());

/** The settings with the context `postmaster` in any of the versions 13 to 18. */
const readAtStart = new Set(
  `archive_mode autovacuum_freeze_max_age autovacuum_max_workers autovacuum_multixact_freeze_max_age autovacuum_worker_slots
  bonjour bonjour_name cluster_name commit_timestamp_buffers data_sync_retry debug_io_direct dynamic_shared_memory_type event_source
  huge_page_size huge_pages ignore_invalid_pages io_max_combine_limit io_max_concurrency io_method jit_provider logging_collector
  max_active_replication_origins max_connections max_files_per_process max_locks_per_transaction max_logical_replication_workers
  max_notify_queue_pages max_pred_locks_per_transaction max_prepared_transactions max_replication_slots max_wal_senders
  max_worker_processes min_dynamic_shared_memory multixact_member_buffers multixact_offset_buffers notify_buffers
  old_snapshot_threshold reserved_connections serializable_buffers shared_buffers shared_memory_type shared_preload_libraries
  subtransaction_buffers superuser_reserved_connections track_activity_query_size track_commit_timestamp transaction_buffers
  wal_buffers wal_decode_buffer_size wal_level pg_stat_statements.max`.split(/\s+/),
);

/** `maybe`: only its extension knows. */
export function restartNeed(name: string): "yes" | "maybe" | "no" {
  if (readAtStart.has(name)) return "yes";
  return name.includes(".") && !/^(pg_stat_statements|auto_explain)\./.test(name) ? "maybe" : "no";
}
