<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="0" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="bulkhead-options">
        <nvpair id="bulkhead-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="bulkhead-options-stonith-timeout" name="stonith-timeout" value="90s"/>
        <nvpair id="bulkhead-options-no-quorum-policy" name="no-quorum-policy" value="stop"/>
        <nvpair id="bulkhead-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
        <nvpair id="bulkhead-options-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="bulkhead-options-transition-delay" name="transition-delay" value="150ms"/>
        <nvpair id="bulkhead-options-load-threshold" name="load-threshold" value="10000%"/>
        <nvpair id="bulkhead-options-cluster-recheck-interval" name="cluster-recheck-interval" value="60s"/>
        <nvpair id="bulkhead-options-bulkhead-objects" name="bulkhead-objects" value="bulkhead-alerts fence-db-1 fence-db-1-not-on-db-1 fence-db-2 fence-db-2-not-on-db-2 fence.level-1.db-1 fence.level-1.db-2 fence.level-2.db-1 fence.level-2.db-2 files files-prefers-db-1 sql sql-may-be-on-db-1 sql-may-be-on-db-2 sql-prefers-db-1 sql.db.clone sql.db.clone.after.sql.ip sql.db.clone.unscored sql.with.sql.db.clone"/>
        <nvpair id="bulkhead-options-bulkhead-digest" name="bulkhead-digest" value="e0c84511637b4796"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
      <primitive id="fence-db-1" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-db-1-params">
          <nvpair id="fence-db-1-params-pcmk_host_list" name="pcmk_host_list" value="db-1"/>
          <nvpair id="fence-db-1-params-pcmk_host_check" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence-db-1-params-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="10s"/>
          <nvpair id="fence-db-1-params-port" name="port" value="7"/>
          <nvpair id="fence-db-1-params-ip" name="ip" value="192.0.2.1"/>
        </instance_attributes>
        <operations>
          <op id="fence-db-1-monitor-60" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
      <primitive id="fence-db-2" class="stonith" type="fence_ipmilan">
        <instance_attributes id="fence-db-2-params">
          <nvpair id="fence-db-2-params-pcmk_host_list" name="pcmk_host_list" value="db-2"/>
          <nvpair id="fence-db-2-params-pcmk_host_check" name="pcmk_host_check" value="static-list"/>
          <nvpair id="fence-db-2-params-pcmk_reboot_timeout" name="pcmk_reboot_timeout" value="10s"/>
          <nvpair id="fence-db-2-params-port" name="port" value="7"/>
          <nvpair id="fence-db-2-params-ip" name="ip" value="192.0.2.2"/>
        </instance_attributes>
        <operations>
          <op id="fence-db-2-monitor-60" name="monitor" interval="60s" timeout="30s"/>
        </operations>
      </primitive>
      <clone id="sql.db.clone">
        <meta_attributes id="sql.db.clone-meta">
          <nvpair id="sql.db.clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="sql.db.clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="sql.db.clone-meta-promoted-max" name="promoted-max" value="1"/>
          <nvpair id="sql.db.clone-meta-priority" name="priority" value="2000"/>
          <nvpair id="sql.db.clone-meta-bulkhead-group" name="bulkhead-group" value="sql"/>
        </meta_attributes>
        <primitive id="sql.db" class="ocf" provider="bulkhead" type="replicated-postgresql">
          <instance_attributes id="sql.db-params">
            <nvpair id="sql.db-params-port" name="port" value="5432"/>
            <nvpair id="sql.db-params-synchronous" name="synchronous" value="yes"/>
          </instance_attributes>
          <meta_attributes id="sql.db-meta">
            <nvpair id="sql.db-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="sql.db-meta-failure-timeout" name="failure-timeout" value="900s"/>
            <nvpair id="sql.db-meta-requires" name="requires" value="quorum"/>
          </meta_attributes>
          <operations>
            <op id="sql.db-start-0" name="start" interval="0s" timeout="120s">
              <meta_attributes id="sql.db-start-0-meta">
                <nvpair id="sql.db-start-0-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
                <nvpair id="sql.db-start-0-meta-bulkhead-leased" name="bulkhead-leased" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-stop-0" name="stop" interval="0s" timeout="120s">
              <meta_attributes id="sql.db-stop-0-meta">
                <nvpair id="sql.db-stop-0-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
                <nvpair id="sql.db-stop-0-meta-bulkhead-leased" name="bulkhead-leased" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-promote-0" name="promote" interval="0s" timeout="120s">
              <meta_attributes id="sql.db-promote-0-meta">
                <nvpair id="sql.db-promote-0-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
                <nvpair id="sql.db-promote-0-meta-bulkhead-leased" name="bulkhead-leased" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-demote-0" name="demote" interval="0s" timeout="120s">
              <meta_attributes id="sql.db-demote-0-meta">
                <nvpair id="sql.db-demote-0-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
                <nvpair id="sql.db-demote-0-meta-bulkhead-leased" name="bulkhead-leased" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-monitor-1" name="monitor" interval="1s" timeout="30s" role="Promoted">
              <instance_attributes id="sql.db-monitor-1-params">
                <nvpair id="sql.db-monitor-1-params-bulkhead_scheduled_for" name="bulkhead_scheduled_for" value="witness 10.77.0.50"/>
              </instance_attributes>
              <meta_attributes id="sql.db-monitor-1-meta">
                <nvpair id="sql.db-monitor-1-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
                <nvpair id="sql.db-monitor-1-meta-bulkhead-leased" name="bulkhead-leased" value="10.77.0.50"/>
              </meta_attributes>
            </op>
            <op id="sql.db-monitor-1.1" name="monitor" interval="1100ms" timeout="30s" role="Unpromoted">
              <instance_attributes id="sql.db-monitor-1.1-params">
                <nvpair id="sql.db-monitor-1.1-params-bulkhead_scheduled_for" name="bulkhead_scheduled_for" value="witness 10.77.0.50"/>
              </instance_attributes>
              <meta_attributes id="sql.db-monitor-1.1-meta">
                <nvpair id="sql.db-monitor-1.1-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
                <nvpair id="sql.db-monitor-1.1-meta-bulkhead-leased" name="bulkhead-leased" value="10.77.0.50"/>
              </meta_attributes>
            </op>
          </operations>
        </primitive>
      </clone>
      <group id="files">
        <meta_attributes id="files-meta">
          <nvpair id="files-meta-priority" name="priority" value="2000"/>
        </meta_attributes>
        <primitive id="files.disk" class="ocf" provider="heartbeat" type="Filesystem">
          <instance_attributes id="files.disk-params">
            <nvpair id="files.disk-params-device" name="device" value="/dev/sdb1"/>
            <nvpair id="files.disk-params-directory" name="directory" value="/srv/sql"/>
            <nvpair id="files.disk-params-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <meta_attributes id="files.disk-meta">
            <nvpair id="files.disk-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="files.disk-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="files.disk-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="files.disk-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="files.disk-monitor-10" name="monitor" interval="10s" timeout="40s"/>
            <op id="files.disk-monitor-60" name="monitor" interval="60s" timeout="40s">
              <instance_attributes id="files.disk-monitor-60-params">
                <nvpair id="files.disk-monitor-60-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="files.ip" class="ocf" provider="bulkhead" type="ip-address">
          <instance_attributes id="files.ip-params">
            <nvpair id="files.ip-params-ip" name="ip" value="10.77.0.51"/>
            <nvpair id="files.ip-params-cidr_netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <meta_attributes id="files.ip-meta">
            <nvpair id="files.ip-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="files.ip-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="files.ip-start-0" name="start" interval="0s" timeout="20s"/>
            <op id="files.ip-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="files.ip-monitor-1" name="monitor" interval="1s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="files.nfs" class="ocf" provider="heartbeat" type="exportfs">
          <instance_attributes id="files.nfs-params">
            <nvpair id="files.nfs-params-directory" name="directory" value="/srv/sql/nfs"/>
            <nvpair id="files.nfs-params-clientspec" name="clientspec" value="10.77.0.0/24"/>
            <nvpair id="files.nfs-params-options" name="options" value="rw,sync"/>
            <nvpair id="files.nfs-params-fsid" name="fsid" value="7"/>
          </instance_attributes>
          <meta_attributes id="files.nfs-meta">
            <nvpair id="files.nfs-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="files.nfs-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="files.nfs-start-0" name="start" interval="0s" timeout="120s"/>
            <op id="files.nfs-stop-0" name="stop" interval="0s" timeout="120s"/>
            <op id="files.nfs-monitor-10" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
      </group>
      <group id="sql">
        <meta_attributes id="sql-meta">
          <nvpair id="sql-meta-priority" name="priority" value="2000"/>
        </meta_attributes>
        <primitive id="sql.ip" class="ocf" provider="bulkhead" type="ip-address">
          <instance_attributes id="sql.ip-params">
            <nvpair id="sql.ip-params-ip" name="ip" value="10.77.0.50"/>
            <nvpair id="sql.ip-params-cidr_netmask" name="cidr_netmask" value="24"/>
          </instance_attributes>
          <meta_attributes id="sql.ip-meta">
            <nvpair id="sql.ip-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="sql.ip-meta-failure-timeout" name="failure-timeout" value="900s"/>
            <nvpair id="sql.ip-meta-requires" name="requires" value="quorum"/>
            <nvpair id="sql.ip-meta-multiple-active" name="multiple-active" value="stop_unexpected"/>
          </meta_attributes>
          <operations>
            <op id="sql.ip-start-0" name="start" interval="0s" timeout="20s">
              <meta_attributes id="sql.ip-start-0-meta">
                <nvpair id="sql.ip-start-0-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
              </meta_attributes>
            </op>
            <op id="sql.ip-stop-0" name="stop" interval="0s" timeout="20s">
              <meta_attributes id="sql.ip-stop-0-meta">
                <nvpair id="sql.ip-stop-0-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
              </meta_attributes>
            </op>
            <op id="sql.ip-monitor-1" name="monitor" interval="1s" timeout="20s">
              <meta_attributes id="sql.ip-monitor-1-meta">
                <nvpair id="sql.ip-monitor-1-meta-bulkhead-arbiter" name="bulkhead-arbiter" value="witness"/>
              </meta_attributes>
            </op>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="files-prefers-db-1" rsc="files" node="db-1" score="100"/>
      <rsc_location id="sql-prefers-db-1" rsc="sql.db.clone" node="db-1" score="1" role="Promoted"/>
      <rsc_location id="sql-may-be-on-db-1" rsc="sql" node="db-1" score="5000"/>
      <rsc_location id="sql-may-be-on-db-2" rsc="sql" node="db-2" score="5000"/>
      <rsc_location id="fence-db-1-not-on-db-1" rsc="fence-db-1" node="db-1" score="-INFINITY"/>
      <rsc_location id="fence-db-2-not-on-db-2" rsc="fence-db-2" node="db-2" score="-INFINITY"/>
      <rsc_location id="sql.db.clone.unscored" rsc="sql.db.clone">
        <rule id="sql.db.clone.unscored.rule" score="-INFINITY" boolean-op="or" role="Promoted">
          <expression id="sql.db.clone.unscored.0" attribute="master-sql.db" operation="not_defined"/>
          <expression id="sql.db.clone.unscored.1" attribute="master-sql.db" operation="lt" value="0" type="number"/>
        </rule>
      </rsc_location>
      <rsc_order id="sql.db.clone.after.sql.ip" first="sql.ip" then="sql.db.clone" first-action="start" then-action="promote"/>
      <rsc_colocation id="sql.with.sql.db.clone" rsc="sql" with-rsc="sql.db.clone" score="INFINITY" with-rsc-role="Promoted" influence="true"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="bulkhead-rsc-defaults">
        <nvpair id="bulkhead-rsc-defaults-resource-stickiness" name="resource-stickiness" value="10000"/>
      </meta_attributes>
      <meta_attributes id="bulkhead-run-fence-delay" score="INFINITY">
        <rule id="bulkhead-run-fence-delay-rule" score="0">
          <rsc_expression id="bulkhead-run-fence-delay-class" class="stonith"/>
          <date_expression id="bulkhead-run-fence-delay-end" operation="lt" end="1970-01-01 00:00:00Z"/>
        </rule>
        <nvpair id="bulkhead-run-fence-delay-is-managed" name="is-managed" value="false"/>
      </meta_attributes>
    </rsc_defaults>
    <fencing-topology>
      <fencing-level id="fence.level-1.db-1" target="db-1" index="1" devices="fence-db-1"/>
      <fencing-level id="fence.level-2.db-1" target="db-1" index="2" devices="watchdog"/>
      <fencing-level id="fence.level-1.db-2" target="db-2" index="1" devices="fence-db-2"/>
      <fencing-level id="fence.level-2.db-2" target="db-2" index="2" devices="watchdog"/>
    </fencing-topology>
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
