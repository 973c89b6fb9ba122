# Alert rules for Prometheus. The delays allow for deployments and restarts.
groups:
  - name: bulkhead
    rules:
      - alert: BulkheadServiceDown
        expr: bulkhead_service_state{state="down"} == 1 unless ignoring (state) (bulkhead_service_planned == 1 or bulkhead_service_new == 1)
        for: 0m
        labels: { severity: critical }
        annotations:
          summary: Service {{ $labels.cluster }}/{{ $labels.name }} is down.
          description: "For the cause, run: bulkhead status {{ $labels.cluster }}"
      - alert: BulkheadServiceFailsForSomeClients
        expr: bulkhead_service_state{state="degraded"} == 1 and ignoring (state) bulkhead_service_clients_affected == 1 unless ignoring (state) (bulkhead_service_planned == 1 or bulkhead_service_new == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Service {{ $labels.cluster }}/{{ $labels.name }} fails for some clients.
          description: "For the cause, run: bulkhead status {{ $labels.cluster }}"
      - alert: BulkheadServiceUnknown
        expr: bulkhead_service_state{state="unknown"} == 1 unless ignoring (state) bulkhead_service_planned == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Service {{ $labels.cluster }}/{{ $labels.name }} is in an unknown state.
          description: "For the cause, run: bulkhead status {{ $labels.cluster }}"
      - alert: BulkheadControllerAway
        expr: up{job="bulkhead"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The Bulkhead controller is down.
          description: Nodes keep serving. Run systemctl status bulkhead on the controller's machine.
      - alert: BulkheadStandbyNotReady
        expr: bulkhead_controller_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Controller {{ $labels.controller }} is not ready to take over.
          description: "For the cause, run: bulkhead controllers"
      - alert: BulkheadWallBreached
        expr: bulkhead_wall_breached == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A node runs both WLBS and MSCS, or both tiers use the same address.
          description: The console's overview shows the details and the fix.
      - alert: BulkheadPairNotProtected
        expr: bulkhead_pair_protected == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: Pair {{ $labels.pair }} is not known to survive the loss of a node.
          description: "For the cause, run: bulkhead mscs show {{ $labels.pair }}"
      - alert: BulkheadReplicaLagging
        expr: bulkhead_replica_lag_bytes > 16 * 1024 * 1024 or bulkhead_replica_lag_seconds > 10
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The replica of {{ $labels.group }} on {{ $labels.node }} is behind its primary.
          description: "For details, run: bulkhead mscs show {{ $labels.pair }}"
      - alert: BulkheadClusterHostsMissing
        expr: bulkhead_cluster_hosts_converged < bulkhead_cluster_hosts
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Some hosts of {{ $labels.cluster }} take no new clients.
          description: "For the cause, run: bulkhead wlbs query {{ $labels.cluster }}"
      - alert: BulkheadNodeOffline
        expr: bulkhead_node_online{cluster!=""} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} is not reporting to the controller.
          description: Check its power and network, then its agent with systemctl status bulkhead-agent.
      - alert: BulkheadPolicyBehind
        expr: bulkhead_node_policy_current == 0 and on () bulkhead_nodes_changing == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} is not running the deployed policy.
          description: See the console's Machines page for the cause, then apply the fleet file again.
      - alert: BulkheadCertificateEnds
        expr: bulkhead_certificate_end_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The controller's certificate expires in less than two weeks.
          description: Renew the certificate files. The controller reloads them without a restart.
      - alert: BulkheadAuditTargetBehind
        expr: bulkhead_audit_target_behind_events > 1000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Audit events are not reaching {{ $labels.target }}.
          description: "For the cause, run: bulkhead audit targets"
      - alert: BulkheadContactFailing
        expr: bulkhead_contact_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Notifications are not reaching {{ $labels.contact }}.
          description: "For the cause, run: bulkhead alerts"
      - alert: BulkheadDeploymentStopped
        expr: delta(bulkhead_deployments{state=~"refused|failed"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A deployment stopped before it reached all nodes.
          description: Its page in the console names the node and the cause.
