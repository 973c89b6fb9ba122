<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="0" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="bulkhead-options">
        <nvpair id="bulkhead-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="bulkhead-options-stonith-timeout" name="stonith-timeout" value="60s"/>
        <nvpair id="bulkhead-options-fencing-enabled" name="fencing-enabled" value="true"/>
        <nvpair id="bulkhead-options-fencing-timeout" name="fencing-timeout" value="60s"/>
        <nvpair id="bulkhead-options-no-quorum-policy" name="no-quorum-policy" value="stop"/>
        <nvpair id="bulkhead-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
        <nvpair id="bulkhead-options-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="bulkhead-options-transition-delay" name="transition-delay" value="150ms"/>
        <nvpair id="bulkhead-options-load-threshold" name="load-threshold" value="10000%"/>
        <nvpair id="bulkhead-options-cluster-recheck-interval" name="cluster-recheck-interval" value="60s"/>
        <nvpair id="bulkhead-options-bulkhead-revision" name="bulkhead-revision" value="3"/>
        <nvpair id="bulkhead-options-bulkhead-objects" name="bulkhead-objects" value="bulkhead-alerts fence-db-1 fence-db-1-not-on-db-1 fence-db-2 fence-db-2-not-on-db-2 sql sql-prefers-db-1 sql-prefers-db-2 sql.ip.gate sql.ip.gate.after.sql.db sql.ip.gate.after.sql.disk sql.ip.gate.after.sql.ip sql.ip.gate.with"/>
        <nvpair id="bulkhead-options-bulkhead-digest" name="bulkhead-digest" value="8b080c101ac069bd"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="fence-db-1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-db-1-params">
          <nvpair id="fence-db-1-params-pcmk_monitor_retries" name="pcmk_monitor_retries" value="1"/>
          <nvpair id="fence-db-1-params-pcmk_host_list" name="pcmk_host_list" value="db-1"/>
          <nvpair id="fence-db-1-params-pcmk_host_check" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence-db-1-params-ip" name="ip" value="192.0.2.1"/>
        </instance_attributes>
        <operations>
          <op id="fence-db-1-start-0" name="start" interval="0s" timeout="30s" on-fail="ignore"/>
          <op id="fence-db-1-monitor-60" name="monitor" interval="60s" timeout="30s" on-fail="ignore"/>
        </operations>
      </primitive>
      <primitive id="fence-db-2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-db-2-params">
          <nvpair id="fence-db-2-params-pcmk_monitor_retries" name="pcmk_monitor_retries" value="1"/>
          <nvpair id="fence-db-2-params-pcmk_host_list" name="pcmk_host_list" value="db-2"/>
          <nvpair id="fence-db-2-params-pcmk_host_check" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence-db-2-params-ip" name="ip" value="192.0.2.2"/>
        </instance_attributes>
        <operations>
          <op id="fence-db-2-start-0" name="start" interval="0s" timeout="30s" on-fail="ignore"/>
          <op id="fence-db-2-monitor-60" name="monitor" interval="60s" timeout="30s" on-fail="ignore"/>
        </operations>
      </primitive>
      <group id="sql">
        <meta_attributes id="sql-failback" score="100">
          <rule id="sql-failback-rule" score="0" boolean-op="or">
            <date_expression id="sql-failback-hours-0" operation="date_spec">
              <date_spec id="sql-failback-spec-0" hours="22-23"/>
            </date_expression>
            <date_expression id="sql-failback-hours-1" operation="date_spec">
              <date_spec id="sql-failback-spec-1" hours="0-3"/>
            </date_expression>
          </rule>
          <nvpair id="sql-failback-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <meta_attributes id="sql-meta">
          <nvpair id="sql-meta-priority" name="priority" value="2000"/>
        </meta_attributes>
        <primitive id="sql.disk" class="ocf" provider="bulkhead" type="filesystem">
          <instance_attributes id="sql.disk-params">
            <nvpair id="sql.disk-params-device" name="device" value="/dev/sdb1"/>
            <nvpair id="sql.disk-params-directory" name="directory" value="/srv/sql"/>
            <nvpair id="sql.disk-params-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <meta_attributes id="sql.disk-meta">
            <nvpair id="sql.disk-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="sql.disk-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="sql.disk-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="sql.disk-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="sql.disk-monitor-2" name="monitor" interval="2s" timeout="40s"/>
            <op id="sql.disk-monitor-60" name="monitor" interval="60s" timeout="40s">
              <instance_attributes id="sql.disk-monitor-60-params">
                <nvpair id="sql.disk-monitor-60-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="sql.ip" class="ocf" provider="bulkhead" type="ip-address">
          <instance_attributes id="sql.ip-params">
            <nvpair id="sql.ip-params-ip" name="ip" value="10.77.0.50"/>
            <nvpair id="sql.ip-params-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="sql.ip-params-nic" name="nic" value="eth0"/>
          </instance_attributes>
          <meta_attributes id="sql.ip-meta">
            <nvpair id="sql.ip-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="sql.ip-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="sql.ip-start-0" name="start" interval="0s" timeout="20s">
              <meta_attributes id="sql.ip-start-0-meta">
                <nvpair id="sql.ip-start-0-meta-bulkhead-hold" name="bulkhead-hold" value="true"/>
              </meta_attributes>
            </op>
            <op id="sql.ip-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="sql.ip-monitor-1" name="monitor" interval="1s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="sql.db" class="ocf" provider="bulkhead" type="postgresql">
          <instance_attributes id="sql.db-params">
            <nvpair id="sql.db-params-program_directory" name="program_directory" value="/usr/lib/postgresql/15/bin"/>
            <nvpair id="sql.db-params-data_directory" name="data_directory" value="/srv/sql/data"/>
            <nvpair id="sql.db-params-port" name="port" value="5432"/>
            <nvpair id="sql.db-params-socket_directory" name="socket_directory" value="/run/postgresql"/>
          </instance_attributes>
          <meta_attributes id="sql.db-meta">
            <nvpair id="sql.db-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="sql.db-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="sql.db-start-0" name="start" interval="0s" timeout="120s">
              <meta_attributes id="sql.db-start-0-meta">
                <nvpair id="sql.db-start-0-meta-bulkhead-addresses" name="bulkhead-addresses" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-stop-0" name="stop" interval="0s" timeout="120s">
              <meta_attributes id="sql.db-stop-0-meta">
                <nvpair id="sql.db-stop-0-meta-bulkhead-addresses" name="bulkhead-addresses" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-monitor-1" name="monitor" interval="1s" timeout="30s"/>
            <op id="sql.db-monitor-5" name="monitor" interval="5s" timeout="30s">
              <instance_attributes id="sql.db-monitor-5-params">
                <nvpair id="sql.db-monitor-5-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </group>
      <primitive id="sql.ip.gate" class="ocf" provider="bulkhead" type="gate">
        <instance_attributes id="sql.ip.gate-params">
          <nvpair id="sql.ip.gate-params-address" name="address" value="10.77.0.50"/>
          <nvpair id="sql.ip.gate-params-nodes" name="nodes" value="db-1 db-2"/>
        </instance_attributes>
        <meta_attributes id="sql.ip.gate-meta">
          <nvpair id="sql.ip.gate-meta-resource-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <operations>
          <op id="sql.ip.gate-start-0" name="start" interval="0s" timeout="20s"/>
          <op id="sql.ip.gate-stop-0" name="stop" interval="0s" timeout="20s" on-fail="ignore"/>
          <op id="sql.ip.gate-monitor-2" name="monitor" interval="2s" timeout="20s" on-fail="ignore"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="sql-prefers-db-1" rsc="sql" node="db-1" score="100"/>
      <rsc_location id="sql-prefers-db-2" rsc="sql" node="db-2" score="50"/>
      <rsc_location id="fence-db-1-not-on-db-1" rsc="fence-db-1" node="db-1" score="-INFINITY"/>
      <rsc_location id="fence-db-2-not-on-db-2" rsc="fence-db-2" node="db-2" score="-INFINITY"/>
      <rsc_colocation id="sql.ip.gate.with" rsc="sql.ip.gate" with-rsc="sql.ip" score="INFINITY" influence="false"/>
      <rsc_order id="sql.ip.gate.after.sql.ip" first="sql.ip" then="sql.ip.gate"/>
      <rsc_order id="sql.ip.gate.after.sql.disk" first="sql.disk" then="sql.ip.gate" kind="Optional"/>
      <rsc_order id="sql.ip.gate.after.sql.db" first="sql.db" then="sql.ip.gate" kind="Optional"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="bulkhead-rsc-defaults">
        <nvpair id="bulkhead-rsc-defaults-resource-stickiness" name="resource-stickiness" value="10000"/>
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="bulkhead-alerts" path="/var/lib/pacemaker/bulkhead/alert">
        <meta_attributes id="bulkhead-alerts-meta">
          <nvpair id="bulkhead-alerts-meta-timeout" name="timeout" value="5s"/>
          <nvpair id="bulkhead-alerts-meta-timestamp-format" name="timestamp-format" value="%s.%06N"/>
        </meta_attributes>
        <recipient id="bulkhead-alerts-spool" value="/var/lib/pacemaker/bulkhead/events"/>
      </alert>
    </alerts>
  </configuration>
  <status/>
</cib>
