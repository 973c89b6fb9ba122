<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="0" num_updates="0">
  <configuration>
    <crm_config>
      <cluster_property_set id="bulkhead-options">
        <nvpair id="bulkhead-options-bulkhead-revision" name="bulkhead-revision" value="3"/>
        <nvpair id="bulkhead-options-bulkhead-objects" name="bulkhead-objects" value="files files-prefers-db-1 files-prefers-db-2 files.ip-after-nfs files.name-after-ip files.nfs-after-disk files.print-after-disk files.print-after-ip files.smb-after-disk files.smb-after-ip"/>
        <nvpair id="bulkhead-options-bulkhead-digest" name="bulkhead-digest" value="eea5b0c46e949d8a"/>
      </cluster_property_set>
    </crm_config>
    <nodes/>
    <resources>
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
          <nvpair id="files-meta-resource-stickiness" name="resource-stickiness" value="10000"/>
          <nvpair id="files-meta-priority" name="priority" value="3000"/>
          <nvpair id="files-meta-ordered" name="ordered" value="false"/>
        </meta_attributes>
        <primitive id="disk" class="ocf" provider="bulkhead" type="filesystem">
          <instance_attributes id="disk-params">
            <nvpair id="disk-params-device" name="device" value="/dev/sdc1"/>
            <nvpair id="disk-params-directory" name="directory" value="/srv/files"/>
            <nvpair id="disk-params-fstype" name="fstype" value="xfs"/>
            <nvpair id="disk-params-options" name="options" value="noatime"/>
          </instance_attributes>
          <meta_attributes id="disk-meta">
            <nvpair id="disk-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="disk-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="disk-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="disk-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="disk-monitor-2" name="monitor" interval="2s" timeout="40s"/>
            <op id="disk-monitor-120" name="monitor" interval="120s" timeout="40s">
              <instance_attributes id="disk-monitor-120-params">
                <nvpair id="disk-monitor-120-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
        <primitive id="nfs" class="ocf" provider="bulkhead" type="nfs-share">
          <instance_attributes id="nfs-params">
            <nvpair id="nfs-params-directory" name="directory" value="/srv/files/nfs"/>
            <nvpair id="nfs-params-clientspec" name="clientspec" value="10.77.0.0/24"/>
            <nvpair id="nfs-params-options" name="options" value="rw,sync"/>
            <nvpair id="nfs-params-fsid" name="fsid" value="7"/>
          </instance_attributes>
          <meta_attributes id="nfs-meta">
            <nvpair id="nfs-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="nfs-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="nfs-start-0" name="start" interval="0s" timeout="120s"/>
            <op id="nfs-stop-0" name="stop" interval="0s" timeout="120s"/>
            <op id="nfs-monitor-10" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
          <instance_attributes id="ip-params">
            <nvpair id="ip-params-ip" name="ip" value="fd77::50"/>
            <nvpair id="ip-params-cidr_netmask" name="cidr_netmask" value="64"/>
            <nvpair id="ip-params-nic" name="nic" value="eth0"/>
          </instance_attributes>
          <meta_attributes id="ip-meta">
            <nvpair id="ip-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="ip-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="ip-start-0" name="start" interval="0s" timeout="20s"/>
            <op id="ip-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="ip-monitor-1" name="monitor" interval="1s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="smb" class="ocf" provider="heartbeat" type="smb-share">
          <instance_attributes id="smb-params">
            <nvpair id="smb-params-share" name="share" value="docs"/>
            <nvpair id="smb-params-path" name="path" value="/srv/files/docs"/>
            <nvpair id="smb-params-read_only" name="read_only" value="yes"/>
            <nvpair id="smb-params-outfile" name="outfile" value="/etc/samba/conf.d/files.smb.inc"/>
          </instance_attributes>
          <meta_attributes id="smb-meta">
            <nvpair id="smb-meta-migration-threshold" name="migration-threshold" value="4"/>
            <nvpair id="smb-meta-failure-timeout" name="failure-timeout" value="900s"/>
          </meta_attributes>
          <operations>
            <op id="smb-start-0" name="start" interval="0s" timeout="20s"/>
            <op id="smb-stop-0" name="stop" interval="0s" timeout="20s"/>
            <op id="smb-monitor-10" name="monitor" interval="10s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="print" class="ocf" provider="bulkhead" type="print-spooler">
          <instance_attributes id="print-params">
            <nvpair id="print-params-spool_directory" name="spool_directory" value="/srv/files/spool"/>
          </instance_attributes>
          <meta_attributes id="print-meta">
            <nvpair id="print-meta-migration-threshold" name="migration-threshold" value="4"/>
          </meta_attributes>
          <operations>
            <op id="print-start-0" name="start" interval="0s" timeout="60s"/>
            <op id="print-stop-0" name="stop" interval="0s" timeout="60s"/>
            <op id="print-monitor-5" name="monitor" interval="5s" timeout="20s"/>
          </operations>
        </primitive>
        <primitive id="name" class="ocf" provider="bulkhead" type="network-name">
          <instance_attributes id="name-params">
            <nvpair id="name-params-host_name" name="host_name" value="files.example.com"/>
            <nvpair id="name-params-ip" name="ip" value="fd77::50"/>
            <nvpair id="name-params-update" name="update" value="dns"/>
            <nvpair id="name-params-ttl" name="ttl" value="60"/>
            <nvpair id="name-params-server" name="server" value="10.77.0.53"/>
            <nvpair id="name-params-key_file" name="key_file" value="/etc/dns.key"/>
          </instance_attributes>
          <meta_attributes id="name-meta">
            <nvpair id="name-meta-migration-threshold" name="migration-threshold" value="3"/>
            <nvpair id="name-meta-failure-timeout" name="failure-timeout" value="600s"/>
            <nvpair id="name-meta-critical" name="critical" value="false"/>
          </meta_attributes>
          <operations>
            <op id="name-start-0" name="start" interval="0s" timeout="30s"/>
            <op id="name-stop-0" name="stop" interval="0s" timeout="30s"/>
            <op id="name-monitor-10" name="monitor" interval="10s" timeout="20s"/>
            <op id="name-monitor-60" name="monitor" interval="60s" timeout="20s">
              <instance_attributes id="name-monitor-60-params">
                <nvpair id="name-monitor-60-params-OCF_CHECK_LEVEL" name="OCF_CHECK_LEVEL" value="10"/>
              </instance_attributes>
            </op>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="files-prefers-db-2" rsc="files" node="db-2" score="100"/>
      <rsc_location id="files-prefers-db-1" rsc="files" node="db-1" score="50"/>
      <rsc_order id="files.nfs-after-disk" first="disk" then="nfs"/>
      <rsc_order id="files.ip-after-nfs" first="nfs" then="ip"/>
      <rsc_order id="files.smb-after-disk" first="disk" then="smb"/>
      <rsc_order id="files.smb-after-ip" first="ip" then="smb"/>
      <rsc_order id="files.print-after-disk" first="disk" then="print"/>
      <rsc_order id="files.print-after-ip" first="ip" then="print"/>
      <rsc_order id="files.name-after-ip" first="ip" then="name"/>
    </constraints>
    <rsc_defaults/>
  </configuration>
  <status/>
</cib>
