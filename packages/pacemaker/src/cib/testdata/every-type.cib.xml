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
        <nvpair id="bulkhead-options-bulkhead-objects" name="bulkhead-objects" value="bulkhead-alerts fence-db-1 fence-db-1-not-on-db-1 fence-db-2 fence-db-2-not-on-db-2 files files-may-be-on-db-1 files-may-be-on-db-2 files-prefers-db-1 files-prefers-db-2 files.ip-after-nfs files.ip.gate files.ip.gate.after.files.disk files.ip.gate.after.files.ip files.ip.gate.after.files.name files.ip.gate.after.files.nfs files.ip.gate.after.files.print files.ip.gate.after.files.smb files.ip.gate.with files.name-after-ip files.nfs-after-disk files.print-after-disk files.print-after-ip files.smb-after-disk files.smb-after-ip queue queue-apart-from-files queue-may-be-on-db-2 queue-not-on-db-1 queue-prefers-db-2 queue.ip.gate queue.ip.gate.after.queue.broker queue.ip.gate.after.queue.disk queue.ip.gate.after.queue.ip queue.ip.gate.after.queue.report queue.ip.gate.with sql sql-prefers-db-1 sql.ip.gate sql.ip.gate.after.sql.db sql.ip.gate.after.sql.disk sql.ip.gate.after.sql.ip sql.ip.gate.with tools"/>
        <nvpair id="bulkhead-options-bulkhead-digest" name="bulkhead-digest" value="521104e5e034ba37"/>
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
      <group id="files">
        <meta_attributes id="files-failback" score="100">
          <rule id="files-failback-rule" score="0" boolean-op="or">
            <date_expression id="files-failback-hours-0" operation="date_spec">
              <date_spec id="files-failback-spec-0" hours="22-23"/>
            </date_expression>
            <date_expression id="files-failback-hours-1" operation="date_spec">
              <date_spec id="files-failback-spec-1" hours="0-3"/>
            </date_expression>
          </rule>
          <nvpair id="files-failback-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <meta_attributes id="files-meta">
          <nvpair id="files-meta-priority" name="priority" value="3000"/>
          <nvpair id="files-meta-ordered" name="ordered" value="false"/>
        </meta_attributes>
        <primitive id="files.disk" class="ocf" provider="bulkhead" type="filesystem">
          <instance_attributes id="files.disk-params">
            <nvpair id="files.disk-params-device" name="device" value="/dev/sdc1"/>
            <nvpair id="files.disk-params-directory" name="directory" value="/srv/files"/>
            <nvpair id="files.disk-params-fstype" name="fstype" value="xfs"/>
            <nvpair id="files.disk-params-options" name="options" value="noatime"/>
          </instance_attributes>
          <meta_attributes id="files.disk-meta">
            <nvpair id="files.disk-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="files.disk-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="files.disk-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="files.disk-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="files.disk-monitor-2" name="monitor" interval="2s" timeout="40s"/>
            <op id="files.disk-monitor-120" name="monitor" interval="120s" timeout="40s">
              <instance_attributes id="files.disk-monitor-120-params">
                <nvpair id="files.disk-monitor-120-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="files.nfs" class="ocf" provider="bulkhead" type="nfs-share">
          <instance_attributes id="files.nfs-params">
            <nvpair id="files.nfs-params-directory" name="directory" value="/srv/files/nfs"/>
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
        <primitive id="files.ip" class="ocf" provider="bulkhead" type="ip-address">
          <instance_attributes id="files.ip-params">
            <nvpair id="files.ip-params-ip" name="ip" value="fd77::50"/>
            <nvpair id="files.ip-params-cidr_netmask" name="cidr_netmask" value="64"/>
            <nvpair id="files.ip-params-nic" name="nic" value="eth0"/>
          </instance_attributes>
          <meta_attributes id="files.ip-meta">
            <nvpair id="files.ip-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="files.ip-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="files.ip-start-0" name="start" interval="0s" timeout="20s">
              <meta_attributes id="files.ip-start-0-meta">
                <nvpair id="files.ip-start-0-meta-bulkhead-hold" name="bulkhead-hold" value="true"/>
              </meta_attributes>
            </op>
            <op id="files.ip-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="files.ip-monitor-1" name="monitor" interval="1s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="files.smb" class="ocf" provider="bulkhead" type="smb-share">
          <instance_attributes id="files.smb-params">
            <nvpair id="files.smb-params-share" name="share" value="docs"/>
            <nvpair id="files.smb-params-path" name="path" value="/srv/files/docs"/>
            <nvpair id="files.smb-params-read_only" name="read_only" value="yes"/>
          </instance_attributes>
          <meta_attributes id="files.smb-meta">
            <nvpair id="files.smb-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="files.smb-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="files.smb-start-0" name="start" interval="0s" timeout="20s"/>
            <op id="files.smb-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="files.smb-monitor-10" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="files.print" class="ocf" provider="bulkhead" type="print-spooler">
          <instance_attributes id="files.print-params">
            <nvpair id="files.print-params-spool_directory" name="spool_directory" value="/srv/files/spool"/>
          </instance_attributes>
          <meta_attributes id="files.print-meta">
            <nvpair id="files.print-meta-migration-threshold" name="migration-threshold" value="4"/>
          </meta_attributes>
          <operations>
            <op id="files.print-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="files.print-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="files.print-monitor-5" name="monitor" interval="5s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="files.name" class="ocf" provider="bulkhead" type="network-name">
          <instance_attributes id="files.name-params">
            <nvpair id="files.name-params-host_name" name="host_name" value="files.example.com"/>
            <nvpair id="files.name-params-ip" name="ip" value="fd77::50"/>
            <nvpair id="files.name-params-update" name="update" value="dns"/>
            <nvpair id="files.name-params-ttl" name="ttl" value="60"/>
            <nvpair id="files.name-params-server" name="server" value="10.77.0.53"/>
            <nvpair id="files.name-params-key_file" name="key_file" value="/etc/dns.key"/>
          </instance_attributes>
          <meta_attributes id="files.name-meta">
            <nvpair id="files.name-meta-migration-threshold" name="migration-threshold" value="3"/>
            <nvpair id="files.name-meta-failure-timeout" name="failure-timeout" value="600s"/>
            <nvpair id="files.name-meta-critical" name="critical" value="false"/>
          </meta_attributes>
          <operations>
            <op id="files.name-start-0" name="start" interval="0s" timeout="30s"/>
            <op id="files.name-stop-0" name="stop" interval="0s" timeout="30s"/>
            <op id="files.name-monitor-10" name="monitor" interval="10s" timeout="20s"/>
            <op id="files.name-monitor-60" name="monitor" interval="60s" timeout="20s">
              <instance_attributes id="files.name-monitor-60-params">
                <nvpair id="files.name-monitor-60-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </group>
      <group id="queue">
        <meta_attributes id="queue-meta">
          <nvpair id="queue-meta-resource-stickiness" name="resource-stickiness" value="0"/>
          <nvpair id="queue-meta-priority" name="priority" value="1000"/>
        </meta_attributes>
        <primitive id="queue.disk" class="ocf" provider="bulkhead" type="filesystem">
          <instance_attributes id="queue.disk-params">
            <nvpair id="queue.disk-params-device" name="device" value="/dev/sdd1"/>
            <nvpair id="queue.disk-params-directory" name="directory" value="/srv/queue"/>
            <nvpair id="queue.disk-params-fstype" name="fstype" value="ext4"/>
          </instance_attributes>
          <meta_attributes id="queue.disk-meta">
            <nvpair id="queue.disk-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="queue.disk-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="queue.disk-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="queue.disk-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="queue.disk-monitor-2" name="monitor" interval="2s" timeout="40s"/>
            <op id="queue.disk-monitor-60" name="monitor" interval="60s" timeout="40s">
              <instance_attributes id="queue.disk-monitor-60-params">
                <nvpair id="queue.disk-monitor-60-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="queue.ip" class="ocf" provider="bulkhead" type="ip-address">
          <instance_attributes id="queue.ip-params">
            <nvpair id="queue.ip-params-ip" name="ip" value="10.77.0.52"/>
            <nvpair id="queue.ip-params-cidr_netmask" name="cidr_netmask" value="24"/>
            <nvpair id="queue.ip-params-nic" name="nic" value="eth0"/>
          </instance_attributes>
          <meta_attributes id="queue.ip-meta">
            <nvpair id="queue.ip-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="queue.ip-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="queue.ip-start-0" name="start" interval="0s" timeout="20s">
              <meta_attributes id="queue.ip-start-0-meta">
                <nvpair id="queue.ip-start-0-meta-bulkhead-hold" name="bulkhead-hold" value="true"/>
              </meta_attributes>
            </op>
            <op id="queue.ip-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="queue.ip-monitor-2" name="monitor" interval="2s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="queue.broker" class="ocf" provider="bulkhead" type="message-queue">
          <instance_attributes id="queue.broker-params">
            <nvpair id="queue.broker-params-broker" name="broker" value="rabbitmq"/>
            <nvpair id="queue.broker-params-data_directory" name="data_directory" value="/srv/queue/data"/>
            <nvpair id="queue.broker-params-port" name="port" value="5672"/>
          </instance_attributes>
          <meta_attributes id="queue.broker-meta">
            <nvpair id="queue.broker-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="queue.broker-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="queue.broker-start-0" name="start" interval="0s" timeout="300s"/>
            <op id="queue.broker-stop-0" name="stop" interval="0s" timeout="300s"/>
            <op id="queue.broker-monitor-1" name="monitor" interval="1s" timeout="30s"/>
            <op id="queue.broker-monitor-60" name="monitor" interval="60s" timeout="30s">
              <instance_attributes id="queue.broker-monitor-60-params">
                <nvpair id="queue.broker-monitor-60-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="queue.report" class="ocf" provider="bulkhead" type="application">
          <instance_attributes id="queue.report-params">
            <nvpair id="queue.report-params-command" name="command" value="/opt/report --watch 'a &#38; b &#60;c&#62;'"/>
            <nvpair id="queue.report-params-directory" name="directory" value="/srv"/>
            <nvpair id="queue.report-params-user" name="user" value="report"/>
            <nvpair id="queue.report-params-stop_signal" name="stop_signal" value="INT"/>
          </instance_attributes>
          <operations>
            <op id="queue.report-start-0" name="start" interval="0s" timeout="30s" on-fail="block" start-delay="5000ms"/>
            <op id="queue.report-stop-0" name="stop" interval="0s" timeout="30s"/>
            <op id="queue.report-monitor-5" name="monitor" interval="5s" timeout="20s" on-fail="block"/>
            <op id="queue.report-asyncmon-0" name="asyncmon" interval="0s" timeout="30s" on-fail="block"/>
          </operations>
        </primitive>
      </group>
      <group id="tools">
        <meta_attributes id="tools-meta_attributes">
          <nvpair id="tools-meta_attributes-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <meta_attributes id="tools-meta">
          <nvpair id="tools-meta-priority" name="priority" value="0"/>
        </meta_attributes>
        <primitive id="tools.web" class="systemd" type="nginx">
          <meta_attributes id="tools.web-meta">
            <nvpair id="tools.web-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="tools.web-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="tools.web-start-0" name="start" interval="0s" timeout="100s"/>
            <op id="tools.web-stop-0" name="stop" interval="0s" timeout="100s"/>
            <op id="tools.web-monitor-5" name="monitor" interval="5s" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="tools.job" class="ocf" provider="bulkhead" type="script">
          <instance_attributes id="tools.job-params">
            <nvpair id="tools.job-params-script" name="script" value="/opt/job"/>
            <nvpair id="tools.job-params-user" name="user" value="job"/>
          </instance_attributes>
          <meta_attributes id="tools.job-meta">
            <nvpair id="tools.job-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="tools.job-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="tools.job-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="tools.job-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="tools.job-monitor-30" name="monitor" interval="30s" timeout="30s"/>
            <op id="tools.job-monitor-90" name="monitor" interval="90s" timeout="30s">
              <instance_attributes id="tools.job-monitor-90-params">
                <nvpair id="tools.job-monitor-90-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="tools.clock" class="ocf" provider="bulkhead" type="time-service">
          <meta_attributes id="tools.clock-meta">
            <nvpair id="tools.clock-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="tools.clock-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="tools.clock-start-0" name="start" interval="0s" timeout="30s"/>
            <op id="tools.clock-stop-0" name="stop" interval="0s" timeout="30s"/>
            <op id="tools.clock-monitor-10" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="tools.any" class="ocf" provider="heartbeat" type="nginx">
          <instance_attributes id="tools.any-params">
            <nvpair id="tools.any-params-configfile" name="configfile" value="/etc/nginx/a.conf"/>
          </instance_attributes>
          <meta_attributes id="tools.any-meta">
            <nvpair id="tools.any-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="tools.any-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="tools.any-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="tools.any-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="tools.any-monitor-10" name="monitor" interval="10s" timeout="40s"/>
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
      <primitive id="files.ip.gate" class="ocf" provider="bulkhead" type="gate">
        <instance_attributes id="files.ip.gate-params">
          <nvpair id="files.ip.gate-params-address" name="address" value="fd77::50"/>
          <nvpair id="files.ip.gate-params-nodes" name="nodes" value="db-1 db-2"/>
        </instance_attributes>
        <meta_attributes id="files.ip.gate-meta">
          <nvpair id="files.ip.gate-meta-resource-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <operations>
          <op id="files.ip.gate-start-0" name="start" interval="0s" timeout="20s"/>
          <op id="files.ip.gate-stop-0" name="stop" interval="0s" timeout="20s" on-fail="ignore">
            <meta_attributes id="files.ip.gate-stop-0-meta">
              <nvpair id="files.ip.gate-stop-0-meta-bulkhead-hold" name="bulkhead-hold" value="true"/>
            </meta_attributes>
          </op>
          <op id="files.ip.gate-monitor-2" name="monitor" interval="2s" timeout="20s" on-fail="ignore"/>
        </operations>
      </primitive>
      <primitive id="queue.ip.gate" class="ocf" provider="bulkhead" type="gate">
        <instance_attributes id="queue.ip.gate-params">
          <nvpair id="queue.ip.gate-params-address" name="address" value="10.77.0.52"/>
          <nvpair id="queue.ip.gate-params-nodes" name="nodes" value="db-1 db-2"/>
        </instance_attributes>
        <meta_attributes id="queue.ip.gate-meta">
          <nvpair id="queue.ip.gate-meta-resource-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <operations>
          <op id="queue.ip.gate-start-0" name="start" interval="0s" timeout="20s"/>
          <op id="queue.ip.gate-stop-0" name="stop" interval="0s" timeout="20s" on-fail="ignore">
            <meta_attributes id="queue.ip.gate-stop-0-meta">
              <nvpair id="queue.ip.gate-stop-0-meta-bulkhead-hold" name="bulkhead-hold" value="true"/>
            </meta_attributes>
          </op>
          <op id="queue.ip.gate-monitor-2" name="monitor" interval="2s" timeout="20s" on-fail="ignore"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="sql-prefers-db-1" rsc="sql" node="db-1" score="100"/>
      <rsc_location id="files-may-be-on-db-1" rsc="files" node="db-1" score="5000"/>
      <rsc_location id="files-may-be-on-db-2" rsc="files" node="db-2" score="5000"/>
      <rsc_location id="files-prefers-db-2" rsc="files" node="db-2" score="100"/>
      <rsc_location id="files-prefers-db-1" rsc="files" node="db-1" score="50"/>
      <rsc_location id="queue-may-be-on-db-2" rsc="queue" node="db-2" score="5000"/>
      <rsc_location id="queue-prefers-db-2" rsc="queue" node="db-2" score="100"/>
      <rsc_location id="queue-not-on-db-1" rsc="queue" node="db-1" score="-INFINITY"/>
      <rsc_location id="fence-db-1-not-on-db-1" rsc="fence-db-1" node="db-1" score="-INFINITY"/>
      <rsc_location id="fence-db-2-not-on-db-2" rsc="fence-db-2" node="db-2" score="-INFINITY"/>
      <rsc_order id="files.nfs-after-disk" first="files.disk" then="files.nfs"/>
      <rsc_order id="files.ip-after-nfs" first="files.nfs" then="files.ip"/>
      <rsc_order id="files.smb-after-disk" first="files.disk" then="files.smb"/>
      <rsc_order id="files.smb-after-ip" first="files.ip" then="files.smb"/>
      <rsc_order id="files.print-after-disk" first="files.disk" then="files.print"/>
      <rsc_order id="files.print-after-ip" first="files.ip" then="files.print"/>
      <rsc_order id="files.name-after-ip" first="files.ip" then="files.name"/>
      <rsc_colocation id="queue-apart-from-files" rsc="queue" with-rsc="files" score="-500" influence="false"/>
      <rsc_colocation id="sql.ip.gate.with" rsc="sql.ip.gate" with-rsc="sql.ip" score="INFINITY" influence="false"/>
      <rsc_order id="sql.ip.gate.after.sql.ip" first="sql.ip" then="sql.ip.gate"/>
      <rsc_order id="sql.ip.gate.after.sql.disk" first="sql.disk" then="sql.ip.gate" kind="Optional"/>
      <rsc_order id="sql.ip.gate.after.sql.db" first="sql.db" then="sql.ip.gate" kind="Optional"/>
      <rsc_colocation id="files.ip.gate.with" rsc="files.ip.gate" with-rsc="files.ip" score="INFINITY" influence="false"/>
      <rsc_order id="files.ip.gate.after.files.ip" first="files.ip" then="files.ip.gate"/>
      <rsc_order id="files.ip.gate.after.files.disk" first="files.disk" then="files.ip.gate" kind="Optional"/>
      <rsc_order id="files.ip.gate.after.files.nfs" first="files.nfs" then="files.ip.gate" kind="Optional"/>
      <rsc_order id="files.ip.gate.after.files.smb" first="files.smb" then="files.ip.gate" kind="Optional"/>
      <rsc_order id="files.ip.gate.after.files.print" first="files.print" then="files.ip.gate" kind="Optional"/>
      <rsc_order id="files.ip.gate.after.files.name" first="files.name" then="files.ip.gate" kind="Optional"/>
      <rsc_colocation id="queue.ip.gate.with" rsc="queue.ip.gate" with-rsc="queue.ip" score="INFINITY" influence="false"/>
      <rsc_order id="queue.ip.gate.after.queue.ip" first="queue.ip" then="queue.ip.gate"/>
      <rsc_order id="queue.ip.gate.after.queue.disk" first="queue.disk" then="queue.ip.gate" kind="Optional"/>
      <rsc_order id="queue.ip.gate.after.queue.broker" first="queue.broker" then="queue.ip.gate" kind="Optional"/>
      <rsc_order id="queue.ip.gate.after.queue.report" first="queue.report" then="queue.ip.gate" kind="Optional"/>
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
