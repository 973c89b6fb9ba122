# Alert rules for Prometheus. Times are wide enough for deployments and restarts.
groups:
  - name: bulkhead
    rules:
      - alert: BulkheadControllerAway
        expr: up{job="bulkhead"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The Bulkhead controller does not answer.
          description: Hosts and pairs keep serving without it. Look at systemctl status bulkhead on its machine.
      - alert: BulkheadStandbyNotReady
        expr: bulkhead_controller_ready == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Controller {{ $labels.controller }} could not take over.
          description: "The reason: bulkhead controllers"
      - alert: BulkheadWallBreached
        expr: bulkhead_wall_breached == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A node runs WLBS and MSCS at once, or an address is on both sides.
          description: The console's overview says which, and what to do.
      - alert: BulkheadPairNotProtected
        expr: bulkhead_pair_protected == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Pair {{ $labels.pair }} is not known to survive the loss of a node.
          description: "The reasons: bulkhead mscs show {{ $labels.pair }}"
      - alert: BulkheadGroupOffline
        expr: bulkhead_group_online == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Group {{ $labels.group }} of pair {{ $labels.pair }} is not online.
          description: "The reasons: bulkhead mscs show {{ $labels.pair }}"
      - alert: BulkheadClusterHostsMissing
        expr: bulkhead_cluster_hosts_converged < bulkhead_cluster_hosts
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Some hosts of {{ $labels.cluster }} take no new clients.
          description: "Which, and why: bulkhead wlbs query {{ $labels.cluster }}"
      - alert: BulkheadClusterDown
        expr: bulkhead_cluster_hosts_converged == 0 and bulkhead_cluster_hosts > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No host of {{ $labels.cluster }} takes new clients.
          description: "The reasons: bulkhead wlbs query {{ $labels.cluster }}"
      - alert: BulkheadNodeOffline
        expr: bulkhead_node_online{cluster!=""} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} does not report to the controller.
          description: Check its power and network, then its agent with systemctl status bulkhead-agent.
      - alert: BulkheadPolicyBehind
        expr: bulkhead_node_policy_current == 0 and on () bulkhead_nodes_changing == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.node }} does not run the deployed policy.
          description: The page Nodes of the console says why. Apply the fleet file again.
      - alert: BulkheadCertificateEnds
        expr: bulkhead_certificate_end_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The controller's certificate ends in less than two weeks.
          description: Renew its files. The controller takes them without a restart.
      - alert: BulkheadAuditTargetBehind
        expr: bulkhead_audit_target_behind_events > 1000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The audit log does not reach {{ $labels.target }}.
          description: "The reason: bulkhead audit targets"
      - alert: BulkheadContactFailing
        expr: bulkhead_contact_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Messages about incidents do not reach {{ $labels.contact }}.
          description: "The reason: bulkhead alerts"
      - alert: BulkheadDeploymentStopped
        expr: delta(bulkhead_deployments{state=~"refused|failed"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A deployment stopped before it reached all nodes.
          description: Its page in the console names the node and the cause.
